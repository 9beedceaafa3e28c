package io.halcyon.cluster.interleaving;

import java.util.List;

/// The result of a run.
///
/// @param trace each message, fault, statement and result, with its time
public record Outcome(List<String> violations, List<String> trace) {}
