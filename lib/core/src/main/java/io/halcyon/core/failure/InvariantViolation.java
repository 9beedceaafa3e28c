package io.halcyon.core.failure;

/// Signals a violated invariant. The replica that throws it must stop and preserve its state for
/// diagnosis.
public final class InvariantViolation extends Error {
  private static final long serialVersionUID = 1L;

  public InvariantViolation(String message) {
    super(message);
  }
}
