/// One shard replica: admission control, reads under C1, C2 and C4, evaluation of writes, and group
/// commit. Start reading at {@link io.halcyon.node.replica.Replica}.
@NullMarked
package io.halcyon.node.replica;

import org.jspecify.annotations.NullMarked;
