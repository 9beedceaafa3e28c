package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.List;

/// The result of a {@link Program}.
///
/// @param succeeded false if a `require` step failed, in which case nothing was applied
/// @param refusal the message of the failed `require` step; otherwise empty
/// @param results one result for each executed step, in execution order. The results of a branch's
///   steps follow the result of the branch
/// @param timestamp the timestamp at which the program committed or a `require` step failed
public record ProgramResult(
    boolean succeeded, String refusal, List<StepResult> results, HlcTimestamp timestamp) {
  public ProgramResult {
    results = List.copyOf(results);
  }

  /// The result of one step: {@link ActionResult} for an action, {@link Held} for a branch or a
  /// `require` step.
  public sealed interface StepResult permits ActionResult, Held {}

  /// The result of a branch or a `require` step.
  ///
  /// @param held whether all its conditions held
  public record Held(boolean held) implements StepResult {}

  /// Returns the result of an action step.
  ///
  /// @param index the zero-based index among the executed steps
  /// @throws IllegalArgumentException if that step was a branch or a `require` step
  public ActionResult action(int index) {
    if (results.get(index) instanceof ActionResult result) {
      return result;
    }
    throw new IllegalArgumentException("step " + index + " is a decision");
  }
}
