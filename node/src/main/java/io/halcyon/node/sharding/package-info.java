/// Decides when shards split, merge and exchange tokens, and records why. Must not know how a split
/// or a token move is carried out. Start with {@link io.halcyon.node.sharding.ShardingPolicy},
/// which {@link io.halcyon.node.sharding.AutoSharder} runs at the system shard's leader, and with
/// {@link io.halcyon.node.sharding.BalancePlan}.
@NullMarked
package io.halcyon.node.sharding;

import org.jspecify.annotations.NullMarked;
