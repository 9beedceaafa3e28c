/// The router's view of the cluster: the ring, the replicas of each shard, and their last known
/// leaders. It holds no connection; callers supply complete cluster states. Start reading at {@link
/// io.halcyon.router.shardmap.ClusterView}.
@NullMarked
package io.halcyon.router.shardmap;

import org.jspecify.annotations.NullMarked;
