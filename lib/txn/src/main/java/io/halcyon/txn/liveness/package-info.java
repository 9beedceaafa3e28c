/// Rule C3: liveness leases, on the holder's side and the system shard's side.
///
/// This package does not depend on Raft, networks or threads. Start with {@link
/// io.halcyon.txn.liveness.LeaseHolder}.
@NullMarked
package io.halcyon.txn.liveness;

import org.jspecify.annotations.NullMarked;
