package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.List;

/// The result of a conditional operation.
///
/// @param succeeded whether all conditions held, so that the `then` branch ran
/// @param results one result for each action of the branch that ran, in order
public record ConditionalResult(
    boolean succeeded, List<ActionResult> results, HlcTimestamp timestamp) {
  public ConditionalResult {
    results = List.copyOf(results);
  }
}
