/// Recovers a cluster whose shards have permanently lost their quorum, at the price of the writes
/// that only the lost replicas had (docs/internals/raft-and-ratis.md#lost-quorum). Works on the
/// directories of stopped nodes and uses no network. Start at {@link
/// io.halcyon.node.recovery.RecoveryPlan}.
@NullMarked
package io.halcyon.node.recovery;

import org.jspecify.annotations.NullMarked;
