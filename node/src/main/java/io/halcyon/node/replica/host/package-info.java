/// The replicas that a node hosts. {@link io.halcyon.node.replica.host.Replica} is the node's entry
/// point to one replica, {@link io.halcyon.node.replica.host.ReplicaParts} assembles its parts,
/// {@link io.halcyon.node.replica.host.EvaluationLoop} is the leader's evaluation loop, and {@link
/// io.halcyon.node.replica.host.ReplicaEvents} handles the log's events. The parts do not know this
/// package.
@NullMarked
package io.halcyon.node.replica.host;

import org.jspecify.annotations.NullMarked;
