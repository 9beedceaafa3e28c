package io.halcyon.sql.context;

import org.jspecify.annotations.Nullable;

/// The first part of the setting `DateStyle`, which selects the output format.
public enum DateStyle {
  /// `1997-12-17 07:37:16-08`
  ISO("ISO"),
  /// `12/17/1997 07:37:16 PST`
  SQL("SQL"),
  /// `Wed Dec 17 07:37:16 1997 PST`
  POSTGRES("Postgres"),
  /// `17.12.1997 07:37:16 PST`
  GERMAN("German");

  public static final String SETTING = "DateStyle";

  private final String spelling;

  DateStyle(String spelling) {
    this.spelling = spelling;
  }

  /// @param setting in its canonical form; null outside a session
  public static DateStyle of(@Nullable String setting) {
    for (DateStyle style : values()) {
      if (setting != null && setting.startsWith(style.spelling)) {
        return style;
      }
    }
    return ISO;
  }

  /// Returns the canonical form of the setting.
  public String with(SessionContext.DateOrder order) {
    return spelling + ", " + order;
  }
}
