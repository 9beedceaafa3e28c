/// The system shard: the cluster state as a replicated record, and the operations of its leader.
@NullMarked
package io.halcyon.node.system;

import org.jspecify.annotations.NullMarked;
