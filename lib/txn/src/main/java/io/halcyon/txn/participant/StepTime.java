package io.halcyon.txn.participant;

/// The clock readings that the host passes with an input.
///
/// @param hlc the node's HLC, which is above every timestamp that it has merged
/// @param monotonicMillis the node's monotonic clock; only differences are meaningful
public record StepTime(long hlc, long monotonicMillis) {}
