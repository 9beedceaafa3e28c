package io.halcyon.core.failure;

/// Carries a {@link Failure} across an API boundary. Protocol code passes failures as values
/// instead.
public final class HalcyonException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Failure failure;

  public HalcyonException(Failure failure) {
    super(failure.message());
    this.failure = failure;
  }

  public HalcyonException(Failure failure, Throwable cause) {
    super(failure.message(), cause);
    this.failure = failure;
  }

  private HalcyonException(Failure failure, boolean traced) {
    super(failure.message(), null, traced, traced);
    this.failure = failure;
  }

  /// Returns an immutable, reusable exception without a stack trace, for rejections that must be
  /// cheap.
  public static HalcyonException shared(Failure failure) {
    return new HalcyonException(failure, false);
  }

  public Failure failure() {
    return failure;
  }
}
