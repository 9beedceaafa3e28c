package io.halcyon.sql.context;

import io.halcyon.sql.context.SessionContext.DateOrder;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Supplier;

/// The settings as a running statement sees them. A function that it calls may change them for the
/// rest of the statement.
public interface CurrentSettings {
  /// Returns the setting `TimeZone`.
  ZoneId zone();

  /// Returns the field order for parsing all-numeric dates.
  DateOrder dateOrder();

  /// Returns the setting: above 0, floats are printed in their shortest exact form.
  int extraFloatDigits();

  /// Returns `current_user`.
  String user();

  /// Returns `session_user`.
  String sessionUser();

  /// Returns the search path for names that are values, such as the argument of `to_regclass`.
  List<String> searchPath();

  /// Continues the statement, as a fetch from its cursor does.
  default <R> R resume(Supplier<R> work) {
    return work.get();
  }

  /// The settings of work that has no session.
  record Fixed(
      ZoneId zone, DateOrder dateOrder, int extraFloatDigits, String user, List<String> searchPath)
      implements CurrentSettings {
    public Fixed {
      searchPath = List.copyOf(searchPath);
    }

    @Override
    public String sessionUser() {
      return user;
    }
  }
}
