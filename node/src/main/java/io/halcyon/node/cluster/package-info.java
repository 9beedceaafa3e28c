/// What a node knows of its cluster, and the calls that it makes to other nodes. Depends on no
/// other package of the node. Start reading at {@link io.halcyon.node.cluster.ClusterView}.
@NullMarked
package io.halcyon.node.cluster;

import org.jspecify.annotations.NullMarked;
