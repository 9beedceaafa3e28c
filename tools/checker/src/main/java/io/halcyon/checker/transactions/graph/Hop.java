package io.halcyon.checker.transactions.graph;

/// One step of a cycle, from transaction to transaction.
///
/// @param edge the number that {@link Dependencies#add} returned; meaningless for a process-order
///   or real-time step
public record Hop(int from, int to, Relation relation, int edge) {}
