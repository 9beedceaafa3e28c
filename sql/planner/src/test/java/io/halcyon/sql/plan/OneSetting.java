package io.halcyon.sql.plan;

import io.halcyon.sql.context.DateStyle;
import io.halcyon.sql.context.SessionSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings of a planning test: one value, which cannot be changed.
record OneSetting(String name, String value) implements SessionSettings {
  @Override
  public DateStyle dateStyle() {
    return DateStyle.of(find(DateStyle.SETTING));
  }

  @Override
  public @Nullable String find(String wanted) {
    return wanted.equals(name) ? value : null;
  }

  @Override
  public String formatForShow(String wanted, String text) {
    return text;
  }

  @Override
  public List<Setting> list() {
    return List.of(new Setting(name, value, value, true, null));
  }

  @Override
  public String set(String wanted, @Nullable String text, boolean local) {
    return SessionSettings.NONE.set(wanted, text, local);
  }

  @Override
  public boolean reload() {
    return SessionSettings.NONE.reload();
  }
}
