/// Brings a cluster back whose shards have lost the majority of their replicas for good, at the
/// price of what only those had (ADR-0038). Works on the directories of stopped nodes and knows no
/// network. Start at {@link io.halcyon.node.recovery.RecoveryPlan}.
@NullMarked
package io.halcyon.node.recovery;

import org.jspecify.annotations.NullMarked;
