package io.halcyon.txn.participant;

/// The clock readings that the host passes with an input.
///
/// @param hlc the node's HLC, which is above every timestamp that it has merged
/// @param monotonicMillis the node's monotonic clock; only differences are meaningful
/// @param graceMillis extra time for silent coordinators, whose heartbeats a node that lacks CPU
///   may have been too slow to see
public record StepTime(long hlc, long monotonicMillis, long graceMillis) {
  public StepTime(long hlc, long monotonicMillis) {
    this(hlc, monotonicMillis, 0);
  }
}
