/// Decides whether this node can stop without costing a shard its quorum.
///
/// Must not depend on what stops the node. Start reading at {@link io.halcyon.node.stop.StopGuard}.
@NullMarked
package io.halcyon.node.stop;

import org.jspecify.annotations.NullMarked;
