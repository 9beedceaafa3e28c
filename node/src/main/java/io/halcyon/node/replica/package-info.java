/// One shard replica. This package holds only its settings, which testkit programs use. Start
/// reading at {@link io.halcyon.node.replica.host.Replica}.
///
/// Each subpackage uses only those before it in this list:
///
/// - `command`: writes and their evaluation
/// - `state`: the replica's role, data and term
/// - `write`: the path from the write queue to the log
/// - `txn`: the host of the transaction participant
/// - `mode`: the leader's two modes
/// - `ownership`: ownership changes and lock handovers
/// - `read`: reads at leaders and followers
/// - `maintenance`: background work
/// - `host`: the replicas that a node hosts, assembled from these parts
@NullMarked
package io.halcyon.node.replica;

import org.jspecify.annotations.NullMarked;
