package io.halcyon.sql.memory;

import org.jspecify.annotations.Nullable;

/// Sums the sizes of the values allocated for one column, and reports them whenever the sum passes
/// a threshold. Not thread-safe.
public final class FreshValues {
  /// Smaller amounts are not worth reporting.
  private static final int UNTOLD_BYTES_MAX = 256 << 10;

  private final ValueRoom room;
  private @Nullable Object last;
  private long untold;

  public FreshValues(ValueRoom room) {
    this.room = room;
  }

  /// Counts a value, unless it is the same object as the previous value or as one of its inputs.
  @SuppressWarnings("ReferenceEquality") // a shared object takes no more memory
  public void add(@Nullable Object value, @Nullable Object... madeOf) {
    boolean shared = value == last;
    for (Object argument : madeOf) {
      shared |= value == argument;
    }
    last = value;
    untold += shared ? 0 : Footprint.ofOne(value);
    if (untold > UNTOLD_BYTES_MAX) {
      room.made(untold);
      untold = 0;
    }
  }
}
