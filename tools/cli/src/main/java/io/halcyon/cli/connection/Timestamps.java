package io.halcyon.cli.connection;

import io.halcyon.core.hlc.HlcTimestamp;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;

/// Parses timestamps given on the command line.
public final class Timestamps {
  private Timestamps() {}

  /// Parses `1764000000000.3`, `2026-01-31T12:00:00Z`, or the packed number that server messages
  /// and the gRPC API use.
  ///
  /// @throws IllegalArgumentException with a user-facing message if the text has none of these
  ///   forms
  public static HlcTimestamp read(String typed) {
    try {
      if (typed.contains("T")) {
        Instant instant = OffsetDateTime.parse(typed).toInstant();
        return HlcTimestamp.ofMillis(instant.toEpochMilli());
      }
      int dot = typed.indexOf('.');
      long millis = Long.parseLong(dot < 0 ? typed : typed.substring(0, dot));
      if (millis > HlcTimestamp.millisOf(HlcTimestamp.MAX_PACKED) && dot < 0) {
        return new HlcTimestamp(millis);
      }
      int counter = dot < 0 ? 0 : Integer.parseInt(typed.substring(dot + 1));
      if (counter < 0 || counter > 0xFFFF) {
        throw new NumberFormatException("counter out of range");
      }
      return new HlcTimestamp(HlcTimestamp.packMillis(millis) | counter);
    } catch (DateTimeParseException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "not a timestamp: " + typed + " (write 1764000000000.3 or 2026-01-31T12:00:00Z)", e);
    }
  }
}
