package io.halcyon.client;

import java.util.List;

/// A serializable transaction over any keys, sent in one request. The router executes its steps,
/// and retries them after a conflict.
///
/// ```java
/// client.execute(
///     Program.of(
///         ProgramStep.require("not enough", ProgramCondition.numberAtLeast("alice", 10)),
///         Write.increment("alice", -10),
///         Write.increment("bob", 10)));
/// ```
///
/// Each step sees the effects of earlier steps. Immutable.
///
/// @param steps 1 to 1,000 steps, including those in branches. Branches nest at most 8 deep
/// @param label shown to operators; at most 128 characters
public record Program(List<ProgramStep> steps, String label) {
  public Program {
    steps = List.copyOf(steps);
    TransactionOptions.requireLabel(label);
  }

  public static Program of(ProgramStep... steps) {
    return new Program(List.of(steps), "");
  }

  public static Program of(List<? extends ProgramStep> steps) {
    return new Program(List.copyOf(steps), "");
  }

  public Program label(String shown) {
    return new Program(steps, shown);
  }

  /// Returns whether any step may write. Such a program needs a request ID to be idempotent.
  boolean writes() {
    return writes(steps);
  }

  private static boolean writes(List<ProgramStep> steps) {
    return steps.stream()
        .anyMatch(step ->
            step instanceof Write
                || (step instanceof ProgramStep.Branch branch
                    && (writes(branch.thenSteps()) || writes(branch.otherwiseSteps()))));
  }
}
