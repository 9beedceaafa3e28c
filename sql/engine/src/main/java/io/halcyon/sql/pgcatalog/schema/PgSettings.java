package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.context.SessionSettings;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.settings.SettingDefinition;
import io.halcyon.sql.settings.SettingDescriptions;
import io.halcyon.sql.settings.SettingValues;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `pg_settings`. Stateless.
final class PgSettings {
  private PgSettings() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of(
            "pg_catalog.pg_settings",
            (_, session, rows) ->
                session.services().settings().list().forEach(each -> add(rows, each))));
  }

  private static void add(SystemRows rows, SessionSettings.Setting setting) {
    // As in PostgreSQL, custom settings are not listed.
    if (setting.name().contains(".") && SettingValues.defaultOf(setting.name()) == null) {
      return;
    }
    String value = setting.value();
    String builtIn = Objects.requireNonNullElse(SettingValues.defaultOf(setting.name()), value);
    String origin = value.equals(builtIn) ? "default" : "client";
    var _ =
        rows.next()
            .set("name", setting.name())
            .set("setting", value)
            .set("short_desc", SettingDescriptions.of(setting.name()))
            .set(
                "source",
                Objects.requireNonNullElse(
                    setting.source(), value.equals(setting.initial()) ? origin : "session"))
            .set("boot_val", builtIn)
            .set("reset_val", setting.initial())
            .set("pending_restart", false);
    SettingDefinition known = SettingDefinition.find(setting.name());
    if (known == null) {
      var _ =
          rows.set("category", "Customized Options")
              .set("context", setting.fixed() ? "internal" : "user")
              .set("vartype", typeOf(builtIn));
    } else {
      var _ =
          rows.set("unit", nullIfEmpty(known.unit()))
              .set("category", known.category())
              .set("context", known.context())
              .set("vartype", known.type())
              .set("min_val", nullIfEmpty(known.min()))
              .set("max_val", nullIfEmpty(known.max()))
              .set(
                  "enumvals",
                  known.choices().isEmpty() ? null : SqlArray.of(Types.TEXT, known.choices()));
    }
  }

  private static String typeOf(String value) {
    if (value.matches("-?[\\d.]+")) {
      return value.contains(".") ? "real" : "integer";
    }
    return value.matches("on|off") ? "bool" : "string";
  }

  private static @Nullable String nullIfEmpty(String text) {
    return text.isEmpty() ? null : text;
  }
}
