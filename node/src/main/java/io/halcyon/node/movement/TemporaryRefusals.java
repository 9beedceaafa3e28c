package io.halcyon.node.movement;

import io.halcyon.core.failure.Failure;
import java.util.Optional;

/// Refusals of a ring change whose cause ends by itself, so that the caller may wait for that.
public final class TemporaryRefusals {
  private static final String ADVICE = "; wait for that to finish";

  private TemporaryRefusals() {}

  static String because(String cause) {
    return cause + ADVICE;
  }

  /// Returns the cause of a temporary refusal; empty for any other failure.
  public static Optional<String> cause(Failure failure) {
    int end = failure.message().indexOf(ADVICE);
    return failure instanceof Failure.Invalid && end >= 0
        ? Optional.of(failure.message().substring(0, end))
        : Optional.empty();
  }
}
