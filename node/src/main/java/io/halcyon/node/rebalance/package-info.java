/// Moves tokens between shards while both serve. {@link io.halcyon.node.rebalance.TokenMover}
/// drives the {@link io.halcyon.txn.movement.Movement} state machine at the system shard's leader,
/// and {@link io.halcyon.node.rebalance.TokenSteps} executes each step at the affected shards. Must
/// not depend on gRPC. Start with the package documentation of `io.halcyon.txn.movement`.
@NullMarked
package io.halcyon.node.rebalance;

import org.jspecify.annotations.NullMarked;
