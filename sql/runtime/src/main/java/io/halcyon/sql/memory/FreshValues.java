package io.halcyon.sql.memory;

import org.jspecify.annotations.Nullable;

/// Adds up the values that are made for one column, and tells of them as they become many bytes.
/// Not thread-safe.
public final class FreshValues {
  /// Less is not worth telling of.
  private static final int UNTOLD_BYTES_MAX = 256 << 10;

  private final ValueRoom room;
  private @Nullable Object last;
  private long untold;

  public FreshValues(ValueRoom room) {
    this.room = room;
  }

  /// Counts a value, unless it is the very one before, or one of those that it was made of.
  @SuppressWarnings("ReferenceEquality") // what is shared takes no more room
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
