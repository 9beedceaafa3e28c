/// One shard replica. {@link io.halcyon.node.replica.Replica} assembles its parts and is the node's
/// entry point, {@link io.halcyon.node.replica.Proposer} is the leader's evaluation loop, and
/// {@link io.halcyon.node.replica.ReplicaEvents} handles the log's events. Start reading at
/// `Replica`.
///
/// The parts are in the subpackages. Each uses only those before it in this list, and none knows
/// this package:
///
/// - `command`: writes and their evaluation
/// - `state`: the replica's role, data and term
/// - `write`: the path from the write queue to the log
/// - `txn`: the host of the transaction participant
/// - `mode`: the leader's two modes
/// - `ownership`: ownership changes and lock handovers
/// - `read`: reads at leaders and followers
/// - `maintenance`: background work
@NullMarked
package io.halcyon.node.replica;

import org.jspecify.annotations.NullMarked;
