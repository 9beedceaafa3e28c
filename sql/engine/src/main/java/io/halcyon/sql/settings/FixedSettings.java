package io.halcyon.sql.settings;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.RecordedSetting;
import io.halcyon.sql.context.FixedIdentity;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionSettings;
import io.halcyon.sql.context.SessionlessServices;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The settings under which an index or a partition key is computed: the recorded ones, and the
/// defaults of all others. Immutable.
///
/// @param recorded null if it predates recorded settings
public record FixedSettings(@Nullable List<RecordedSetting> recorded) implements ReadOnlySettings {
  public static final FixedSettings DEFAULTS = new FixedSettings(null);

  public static final String ZONE = "timezone";
  public static final String DATE_STYLE = "datestyle";
  public static final String FLOAT_DIGITS = "extra_float_digits";

  private List<RecordedSetting> all() {
    return recorded == null ? List.of() : recorded;
  }

  public boolean has(String name) {
    return Lists.any(all(), each -> each.name().equalsIgnoreCase(name));
  }

  /// Returns a recorded value; null for any other setting, whose reader applies its default.
  @Override
  public @Nullable String find(String name) {
    for (RecordedSetting each : all()) {
      if (each.name().equalsIgnoreCase(name)) {
        return each.value();
      }
    }
    return null;
  }

  /// Returns the recorded values by name.
  public Map<String, String> values() {
    Map<String, String> values = new HashMap<>();
    for (RecordedSetting each : all()) {
      if (each.value() != null) {
        values.put(each.name(), each.value());
      }
    }
    return values;
  }

  /// Returns the recorded values that act differently from the defaults.
  public Map<String, String> unusual() {
    Map<String, String> values = values();
    values.keySet().removeIf(name -> actsLike(DEFAULTS, name));
    return values;
  }

  /// Returns whether a setting has the same effect in a session as here.
  public boolean actsLike(SessionSettings session, String name) {
    return Objects.equals(effect(this, name), effect(session, name));
  }

  private static @Nullable String effect(SessionSettings settings, String name) {
    String given = settings.find(name);
    String value = given == null ? SettingValues.defaultOf(name) : given;
    if (value == null) {
      return null;
    }
    // Drivers set both, to values that only look different from the defaults.
    return switch (name) {
      case ZONE -> value.equals("Etc/UTC") ? "UTC" : value;
      case FLOAT_DIGITS -> Integer.toString(Math.min(1, Integer.parseInt(value)));
      default -> value;
    };
  }

  /// Returns a context that has these settings and nothing else of a session.
  public SessionContext context() {
    SessionContext usual = SessionContext.FOR_TEXTS;
    String zone = find(ZONE);
    String style = find(DATE_STYLE);
    String digits = find(FLOAT_DIGITS);
    return new SessionContext(
        zone == null ? usual.zone() : ZoneSetting.zone(zone),
        usual.times(),
        style == null ? usual.dateOrder() : DateStyleSetting.order(style),
        digits == null ? usual.extraFloatDigits() : Integer.parseInt(digits),
        usual.user(),
        usual.database(),
        usual.searchPath(),
        usual.random(),
        new SessionlessServices(FixedIdentity.UNAUTHENTICATED, this));
  }
}
