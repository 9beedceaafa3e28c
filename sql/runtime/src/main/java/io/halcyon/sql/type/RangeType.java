package io.halcyon.sql.type;

import java.util.List;
import java.util.Objects;

/// A range type with its subtype and its multirange type.
///
/// @param subtype the type of the bounds
public record RangeType(SqlType subtype, SqlType range, SqlType multirange) {
  /// The distance from the OID of a user-defined range type to that of its multirange type.
  public static final int MULTIRANGE_OFFSET = 2;

  public static final RangeType INT4 = builtIn("int4", "int4");
  public static final RangeType INT8 = builtIn("int8", "int8");
  public static final RangeType DATE = builtIn("date", "date");

  public static final List<RangeType> BUILT_IN =
      List.of(
          INT4,
          INT8,
          builtIn("numeric", "num"),
          builtIn("timestamp", "ts"),
          builtIn("timestamptz", "tstz"),
          DATE);

  private static RangeType builtIn(String subtype, String prefix) {
    return new RangeType(named(subtype), named(prefix + "range"), named(prefix + "multirange"));
  }

  private static SqlType named(String name) {
    return Objects.requireNonNull(Types.find(name));
  }

  /// Returns the range type of a type that {@link SqlType#isRanges}.
  public static RangeType of(SqlType type) {
    if (type.details() instanceof TypeDetails.Bounds bounds) {
      return of(bounds);
    }
    for (RangeType each : BUILT_IN) {
      if (each.range.is(type) || each.multirange.is(type)) {
        return each;
      }
    }
    throw new IllegalArgumentException(type + " is no range");
  }

  /// Returns a user-defined range type.
  public static RangeType of(TypeDetails.Bounds bounds) {
    return new RangeType(
        bounds.subtype(),
        type(bounds.range(), bounds.rangeName(), SqlType.Kind.RANGE, bounds),
        type(
            bounds.range() + MULTIRANGE_OFFSET,
            bounds.multirangeName(),
            SqlType.Kind.MULTIRANGE,
            bounds));
  }

  private static SqlType type(int oid, String name, SqlType.Kind kind, TypeDetails.Bounds bounds) {
    return new SqlType(oid, name, name, -1, kind, 'R', false, 0, oid + 1, false, ',', bounds, null);
  }

  public boolean isUserDefined() {
    return range.details() != null;
  }
}
