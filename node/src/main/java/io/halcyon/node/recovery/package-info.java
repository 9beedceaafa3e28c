/// Brings a cluster back whose shards have lost the majority of their replicas for good, at the
/// price of what only those had (docs/internals/raft-and-ratis.md#lost-quorum). Works on the
/// directories of stopped nodes and knows no network. Start at {@link
/// io.halcyon.node.recovery.RecoveryPlan}.
@NullMarked
package io.halcyon.node.recovery;

import org.jspecify.annotations.NullMarked;
