/// The node process: hosts shard replicas, including the system shard's, evaluates writes at
/// leaders, and maintains the floor and the node's leases.
///
/// Does not depend on the router. Start reading at {@link io.halcyon.node.Node}, then {@link
/// io.halcyon.node.replica.host.Replica}.
@NullMarked
package io.halcyon.node;

import org.jspecify.annotations.NullMarked;
