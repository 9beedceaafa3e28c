/// The state that a replica's parts share: its role, its applied data, a leader's state for one
/// term, and the executor that owns the evaluation. Serves no request itself. Start reading at
/// {@link io.halcyon.node.replica.state.ReplicaRole} and {@link
/// io.halcyon.node.replica.state.ReplicaData}.
@NullMarked
package io.halcyon.node.replica.state;

import org.jspecify.annotations.NullMarked;
