package io.halcyon.sql.settings;

import io.halcyon.sql.context.DateStyle;
import io.halcyon.sql.context.SessionSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings that can be read by name, but neither listed nor changed.
@FunctionalInterface
public interface ReadOnlySettings extends SessionSettings {
  @Override
  default String formatForShow(String name, String value) {
    return SettingValues.formatForShow(name, value);
  }

  @Override
  default DateStyle dateStyle() {
    return DateStyle.of(find(DateStyle.SETTING));
  }

  @Override
  default List<Setting> list() {
    return List.of();
  }

  @Override
  default String set(String name, @Nullable String value, boolean local) {
    return SessionSettings.NONE.set(name, value, local);
  }

  @Override
  default boolean reload() {
    return SessionSettings.NONE.reload();
  }
}
