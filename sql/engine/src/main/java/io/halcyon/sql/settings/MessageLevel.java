package io.halcyon.sql.settings;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The values of `client_min_messages`, from most to least verbose.
enum MessageLevel {
  DEBUG5,
  DEBUG4,
  DEBUG3,
  DEBUG2,
  DEBUG1,
  LOG,
  INFO,
  NOTICE,
  WARNING,
  ERROR;

  /// Returns the level that a setting's value names; null if there is none.
  static @Nullable MessageLevel ofSetting(String text) {
    return text.equalsIgnoreCase("debug")
        ? DEBUG2
        : Arrays.stream(values())
            .filter(level -> level.name().equalsIgnoreCase(text))
            .findFirst()
            .orElse(null);
  }

  String setting() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns whether a client with this level receives a message of the given severity. `INFO` is
  /// always sent.
  boolean admits(String severity) {
    MessageLevel level = severity.equals("DEBUG") ? DEBUG1 : valueOf(severity);
    return level == INFO || level.compareTo(this) >= 0;
  }
}
