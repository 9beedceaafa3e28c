/// Runs the transaction participant of module `txn` at a shard's leader: checks and queues its
/// calls, and performs its effects. Does not decide when the participant starts or stops. Start
/// reading at {@link io.halcyon.node.replica.txn.ParticipantHost}.
@NullMarked
package io.halcyon.node.replica.txn;

import org.jspecify.annotations.NullMarked;
