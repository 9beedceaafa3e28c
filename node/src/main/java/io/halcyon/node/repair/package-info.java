/// Detects damaged replicas, and rebuilds them from the other replicas. Contains both the damaged
/// node's side and the leader's side.
@NullMarked
package io.halcyon.node.repair;

import org.jspecify.annotations.NullMarked;
