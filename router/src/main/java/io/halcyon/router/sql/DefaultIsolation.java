package io.halcyon.router.sql;

import java.util.Locale;

/// The isolation level of SQL transactions for which nothing else chooses one.
public enum DefaultIsolation {
  SERIALIZABLE,
  REPEATABLE_READ,
  READ_COMMITTED;

  /// Parses a level in any case, with a space, a dash or an underscore between its words.
  ///
  /// @throws IllegalArgumentException if the text is no such level
  public static DefaultIsolation parse(String text) {
    String words = text.toLowerCase(Locale.ROOT).replaceAll("[-_]", " ");
    for (DefaultIsolation level : values()) {
      if (level.sqlName().equals(words)) {
        return level;
      }
    }
    throw new IllegalArgumentException("not one of serializable, repeatable-read, read-committed");
  }

  /// Returns the level as `SHOW default_transaction_isolation` does.
  public String sqlName() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
