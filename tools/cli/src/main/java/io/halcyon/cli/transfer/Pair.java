package io.halcyon.cli.transfer;

import io.halcyon.cli.input.InvalidInputException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/// A key-value pair that is being imported or exported.
///
/// @param expiresAt null if the key does not expire
public record Pair(byte[] key, byte[] value, @Nullable Instant expiresAt) {
  /// The name of the field or column with the expiry.
  static final String EXPIRES_AT = "expiresAt";

  public Pair(byte[] key, byte[] value) {
    this(key, value, null);
  }

  /// Parses the expiry of the record at a line; returns null for an empty text.
  static @Nullable Instant expiry(String text, long line) throws InvalidInputException {
    try {
      return text.isEmpty() ? null : Instant.parse(text);
    } catch (DateTimeParseException _) {
      throw new InvalidInputException(
          line, EXPIRES_AT + " is not a time such as 2030-01-31T12:00:00Z");
    }
  }

  int bytes() {
    return key.length + value.length;
  }
}
