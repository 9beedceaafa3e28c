package io.halcyon.sql.table.key;

import io.halcyon.sql.catalog.RecordedSetting;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionSettings;
import io.halcyon.sql.settings.FixedSettings;
import io.halcyon.sql.settings.SettingValues;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings that may change the values of some expressions. Names are in lower case. Immutable.
///
/// @param implied those that built-in functions and casts read
/// @param named those that `current_setting` reads
/// @param rivalSchemas those that have another function of a name that a quoted body calls
public record SettingDependence(Set<String> implied, Set<String> named, Set<String> rivalSchemas) {
  public SettingDependence {
    implied = Set.copyOf(implied);
    named = Set.copyOf(named);
    rivalSchemas = Set.copyOf(rivalSchemas);
  }

  boolean isEmpty() {
    return implied.isEmpty() && named.isEmpty() && rivalSchemas.isEmpty();
  }

  /// Returns the values of the settings in a session, by name.
  public List<RecordedSetting> valuesIn(SessionContext session) {
    return Stream.concat(implied.stream(), named.stream())
        .distinct()
        .sorted()
        .map(name -> recorded(name, session.services().settings().find(name)))
        .toList();
  }

  /// Nothing would keep a user's text search configuration from changing, so the key gets the
  /// default.
  private static RecordedSetting recorded(String name, @Nullable String value) {
    return new RecordedSetting(
        name, value != null && SettingValues.namesUserConfiguration(name, value) ? null : value);
  }

  /// Returns whether the expressions have the same values in a session as under fixed settings.
  boolean agree(FixedSettings fixed, SessionContext session) {
    SessionSettings own = session.services().settings();
    return implied.stream().allMatch(name -> fixed.actsLike(own, name))
        && named.stream().allMatch(name -> Objects.equals(fixed.find(name), own.find(name)))
        && Collections.disjoint(rivalSchemas, session.searchPath());
  }
}
