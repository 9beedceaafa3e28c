/// Replica placement: decides which nodes host each shard, and moves replicas between nodes while
/// the shard serves. Depends on the cluster state and on the requests that nodes send each other.
@NullMarked
package io.halcyon.node.placement;

import org.jspecify.annotations.NullMarked;
