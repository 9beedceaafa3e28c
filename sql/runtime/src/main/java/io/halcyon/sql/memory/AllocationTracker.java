package io.halcyon.sql.memory;

import org.jspecify.annotations.Nullable;

/// Sums the sizes of the values allocated for one column, and reports them whenever the sum passes
/// a threshold. Not thread-safe.
public final class AllocationTracker {
  /// Smaller amounts are not worth reporting.
  private static final int UNREPORTED_BYTES_MAX = 256 << 10;

  private final ExpressionMemory expressionMemory;
  private @Nullable Object last;
  private long unreportedBytes;

  public AllocationTracker(ExpressionMemory expressionMemory) {
    this.expressionMemory = expressionMemory;
  }

  /// Counts a value, unless it is the same object as the previous value or as one of its inputs.
  @SuppressWarnings("ReferenceEquality") // a shared object takes no more memory
  public void add(@Nullable Object value, @Nullable Object... inputs) {
    boolean shared = value == last;
    for (Object argument : inputs) {
      shared |= value == argument;
    }
    last = value;
    unreportedBytes += shared ? 0 : SizeEstimator.ofValue(value);
    if (unreportedBytes > UNREPORTED_BYTES_MAX) {
      expressionMemory.onAllocated(unreportedBytes);
      unreportedBytes = 0;
    }
  }
}
