/// The publishing side of logical replication: slots, the commands of the replication protocol, and
/// the streams of changes (docs/internals/logical-decoding.md). No sockets. Start reading at {@link
/// io.halcyon.router.replication.WalSender}.
@NullMarked
package io.halcyon.router.replication;

import org.jspecify.annotations.NullMarked;
