/// Deltas between cluster states, so that a change costs bytes in proportion to what it changes.
/// Knows nothing of what the fields mean. Start at {@link io.halcyon.rpc.state.ClusterDeltas}.
@NullMarked
package io.halcyon.rpc.state;

import org.jspecify.annotations.NullMarked;
