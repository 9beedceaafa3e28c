/// Leases, locks with fencing tokens, and the key-value calls that need a transaction of the
/// router: leased and fenced writes, previous values, range deletion. Shards know nothing of them:
/// all state is rows that `LeaseKeys` lays out. Start reading at `LeaseTable`.
@NullMarked
package io.halcyon.router.lease;

import org.jspecify.annotations.NullMarked;
