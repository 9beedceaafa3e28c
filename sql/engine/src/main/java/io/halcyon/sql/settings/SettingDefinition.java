package io.halcyon.sql.settings;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.SettingUnits;
import io.halcyon.sql.type.CatalogResource;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A setting as PostgreSQL 15 defines it, from `settings.tsv`.
///
/// @param initial PostgreSQL's default, in the setting's unit
/// @param unit empty if it has none
/// @param context when it can be changed, as in `pg_settings`
/// @param type `bool`, `integer`, `real`, `enum` or `string`
/// @param min empty unless it is a number
public record SettingDefinition(
    String name,
    String initial,
    String unit,
    String category,
    String context,
    String type,
    String min,
    String max,
    List<String> choices) {
  private static final Map<String, SettingDefinition> BY_NAME = load();

  public SettingDefinition {
    choices = List.copyOf(choices);
  }

  private static Map<String, SettingDefinition> load() {
    Map<String, SettingDefinition> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String[] row : CatalogResource.rows("settings")) {
      List<String> choices = row[8].isEmpty() ? List.of() : List.of(row[8].split(","));
      all.put(
          row[0],
          new SettingDefinition(
              row[0], row[1], row[2], row[3], row[4], row[5], row[6], row[7], choices));
    }
    return Collections.unmodifiableMap(all);
  }

  /// Returns the definition for a case-insensitive name, or null if there is none.
  public static @Nullable SettingDefinition find(String name) {
    return BY_NAME.get(name);
  }

  static Collection<SettingDefinition> all() {
    return BY_NAME.values();
  }

  /// @throws SqlError 55P02 unless a running session may change it
  void requireSettable() {
    String reason =
        switch (context) {
          case "user", "superuser" -> null;
          case "postmaster" -> "cannot be changed without restarting the server";
          case "sighup" -> "cannot be changed now";
          case "internal" -> "cannot be changed";
          default -> "cannot be set after connection start";
        };
    if (reason != null) {
      throw new SqlError(
          SqlState.CANT_CHANGE_RUNTIME_PARAM, "parameter \"%s\" %s".formatted(name, reason));
    }
  }

  /// Returns a value in the form that `pg_settings` shows.
  ///
  /// @throws SqlError 22023 if it is not of the setting's type and range
  String parse(String text) {
    return switch (type) {
      case "bool" -> SettingValues.parseBoolean(name, text);
      case "integer", "real" -> number(text);
      case "enum" -> choice(text);
      default -> text;
    };
  }

  private String choice(String text) {
    String word =
        switch (text.toLowerCase(Locale.ROOT)) {
          case "true", "yes", "1" -> "on";
          case "false", "no", "0" -> "off";
          case "debug" -> "debug2";
          default -> text;
        };
    return SettingValues.oneOf(
        name, choices.contains(word) ? word : text, choices.toArray(String[]::new));
  }

  private String number(String text) {
    BigDecimal exact = SettingUnits.parse(text, unit);
    if (exact == null) {
      throw SettingValues.invalid(name, text);
    }
    BigDecimal value = type.equals("integer") ? exact.setScale(0, RoundingMode.HALF_EVEN) : exact;
    String plain = value.stripTrailingZeros().toPlainString();
    if (value.compareTo(new BigDecimal(min)) < 0 || value.compareTo(new BigDecimal(max)) > 0) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "%s is outside the valid range for parameter \"%s\" (%s .. %s)"
              .formatted((plain + " " + unit).strip(), name, min, max));
    }
    return plain;
  }
}
