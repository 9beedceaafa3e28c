package io.halcyon.sql.type;

import java.util.List;
import java.util.Objects;

/// The built-in range types, each with its subtype and its multirange type.
public enum RangeType {
  INT4("int4", "int4range", "int4multirange"),
  INT8("int8", "int8range", "int8multirange"),
  NUMERIC("numeric", "numrange", "nummultirange"),
  TIMESTAMP("timestamp", "tsrange", "tsmultirange"),
  TIMESTAMPTZ("timestamptz", "tstzrange", "tstzmultirange"),
  DATE("date", "daterange", "datemultirange");

  private static final List<RangeType> ALL = List.of(values());

  private final int subtype;
  private final int range;
  private final int multirange;

  RangeType(String subtype, String range, String multirange) {
    this.subtype = oid(subtype);
    this.range = oid(range);
    this.multirange = oid(multirange);
  }

  private static int oid(String name) {
    return Objects.requireNonNull(Types.find(name)).oid();
  }

  /// Returns the entry for a type that {@link SqlType#isRanges}.
  public static RangeType of(SqlType type) {
    for (RangeType each : ALL) {
      if (each.range == type.oid() || each.multirange == type.oid()) {
        return each;
      }
    }
    throw new IllegalArgumentException(type + " is no range");
  }

  /// Returns the type of the bounds.
  public SqlType subtype() {
    return Types.byOid(subtype);
  }

  public SqlType range() {
    return Types.byOid(range);
  }

  public SqlType multirange() {
    return Types.byOid(multirange);
  }
}
