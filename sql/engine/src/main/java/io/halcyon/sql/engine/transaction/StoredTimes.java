package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.OutOfLineValues;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Numeric;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Tells entries that cannot hold a point in time from those that may. Stateless.
final class StoredTimes {
  /// The seconds since 1970 have been more than this since 2001.
  private static final double EPOCH_MIN = 1e9;

  private static final Pattern YEAR = Pattern.compile("\\d{4}");

  private StoredTimes() {}

  static boolean mayBeIn(DrawnColumns index, byte[] key, byte[] value) {
    EntryLayout entries = index.entries();
    if (entries.index().inverted()
        || entries.index().vector() != null
        || OutOfLineValues.hasOutOfLineValues(value)) {
      return true;
    }
    for (int ordinal = 0; ordinal < entries.table().columns().size(); ordinal++) {
      SqlType type = entries.table().columns().get(ordinal).sqlType();
      if (entries.holds(ordinal) && mayBeTime(type, index.read(ordinal, key, value))) {
        return true;
      }
    }
    return false;
  }

  private static boolean mayBeTime(SqlType type, @Nullable Object value) {
    return switch (type.category()) {
      case 'B', 'E' -> false;
      case 'D' -> value != null;
      case 'N' ->
          switch (value) {
            case null -> false;
            case Number number -> Math.abs(number.doubleValue()) >= EPOCH_MIN;
            case Numeric number -> Math.abs(number.doubleValue()) >= EPOCH_MIN;
            default -> true;
          };
      case 'S' -> value instanceof String text ? YEAR.matcher(text).find() : value != null;
      default -> !type.equals(Types.UUID);
    };
  }
}
