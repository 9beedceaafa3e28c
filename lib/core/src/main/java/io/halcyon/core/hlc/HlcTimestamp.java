package io.halcyon.core.hlc;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;

/// A hybrid logical clock (HLC) timestamp: `milliseconds since 1970 (48 bits) | counter (16 bits)`.
///
/// Hot paths use the packed `long` directly. Packed values are non-negative, so they compare as
/// signed longs.
public record HlcTimestamp(long packed) implements Comparable<HlcTimestamp> {
  public static final HlcTimestamp ZERO = new HlcTimestamp(0);
  public static final long MAX_PACKED = Long.MAX_VALUE;
  private static final int COUNTER_BITS = 16;

  public HlcTimestamp {
    if (packed < 0) {
      throw new IllegalArgumentException("timestamp must not be negative: " + packed);
    }
  }

  /// Returns the first timestamp of a millisecond.
  public static HlcTimestamp ofMillis(long millis) {
    return new HlcTimestamp(packMillis(millis));
  }

  /// Packs the first timestamp of a millisecond.
  public static long packMillis(long millis) {
    return millis << COUNTER_BITS;
  }

  /// Returns the milliseconds of a packed timestamp.
  public static long millisOf(long packed) {
    return packed >>> COUNTER_BITS;
  }

  public long millis() {
    return millisOf(packed);
  }

  public int counter() {
    return (int) (packed & 0xFFFF);
  }

  @Override
  public int compareTo(HlcTimestamp other) {
    return Long.compare(packed, other.packed);
  }

  @Override
  public String toString() {
    return millis() + "." + counter();
  }

  /// Parses `1764000000000.3`, `2026-01-31T12:00:00Z`, or the packed number that server messages
  /// and the gRPC API use.
  ///
  /// @throws IllegalArgumentException with a user-facing message if the text has none of these
  ///   forms
  public static HlcTimestamp parse(String typed) {
    try {
      if (typed.contains("T")) {
        Instant instant = OffsetDateTime.parse(typed).toInstant();
        return ofMillis(instant.toEpochMilli());
      }
      int dot = typed.indexOf('.');
      long millis = Long.parseLong(dot < 0 ? typed : typed.substring(0, dot));
      if (millis > millisOf(MAX_PACKED) && dot < 0) {
        return new HlcTimestamp(millis);
      }
      int counter = dot < 0 ? 0 : Integer.parseInt(typed.substring(dot + 1));
      if (counter < 0 || counter > 0xFFFF) {
        throw new NumberFormatException("counter out of range");
      }
      return new HlcTimestamp(packMillis(millis) | counter);
    } catch (DateTimeParseException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "not a timestamp: " + typed + " (write 1764000000000.3 or 2026-01-31T12:00:00Z)", e);
    }
  }
}
