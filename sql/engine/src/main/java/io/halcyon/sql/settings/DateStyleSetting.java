package io.halcyon.sql.settings;

import io.halcyon.sql.context.DateStyle;
import io.halcyon.sql.context.SessionContext.DateOrder;
import io.halcyon.sql.error.SqlError;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/// Parses the setting `DateStyle`, whose value may name an output style, a field order or both.
final class DateStyleSetting {
  private DateStyleSetting() {}

  /// Returns the canonical form of a value.
  ///
  /// @param before the canonical value that supplies what `text` does not name
  /// @throws SqlError 22023 if the value is invalid
  static String canonical(String text, String before) {
    Set<DateStyle> styles = EnumSet.noneOf(DateStyle.class);
    Set<DateOrder> orders = EnumSet.noneOf(DateOrder.class);
    for (String word : text.split(",")) {
      String plain = word.strip().toUpperCase(Locale.ROOT);
      switch (plain) {
        case "ISO", "SQL", "POSTGRES", "GERMAN" -> styles.add(DateStyle.valueOf(plain));
        case "POSTGRESQL" -> styles.add(DateStyle.POSTGRES);
        case "MDY", "US", "NONEURO", "NONEUROPEAN" -> orders.add(DateOrder.MDY);
        case "DMY", "EURO", "EUROPEAN" -> orders.add(DateOrder.DMY);
        case "YMD" -> orders.add(DateOrder.YMD);
        default -> throw SettingValues.invalid(DateStyle.SETTING, text);
      }
    }
    if (styles.size() > 1 || orders.size() > 1) {
      throw SettingValues.invalid(DateStyle.SETTING, text)
          .withDetail("Conflicting \"datestyle\" specifications.");
    }
    DateOrder implied = styles.contains(DateStyle.GERMAN) ? DateOrder.DMY : order(before);
    return styles.stream()
        .findAny()
        .orElse(DateStyle.of(before))
        .with(orders.stream().findAny().orElse(implied));
  }

  static DateOrder order(String canonical) {
    return DateOrder.valueOf(canonical.substring(canonical.indexOf(' ') + 1));
  }

  /// Refuses a stored setting with an output style other than `ISO`, with which a router of 0.4.0
  /// could start no session.
  static void requireStorable(String name, String canonical) {
    if (name.equalsIgnoreCase(DateStyle.SETTING) && DateStyle.of(canonical) != DateStyle.ISO) {
      throw SqlError.unsupported("storing a DateStyle other than ISO")
          .withHint("Use SET, or a parameter of the connection.");
    }
  }
}
