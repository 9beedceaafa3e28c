package io.halcyon.sql.type;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The length, precision and scale of a type with a modifier, as `information_schema` reports them.
/// Each is null where it does not apply.
public record TypeLimits(int oid, int modifier) {
  private static final int TEXT_BYTES = 1 << 30;
  private static final int CHARACTER_BYTES = 4;
  private static final int SECOND_DIGITS = 6;

  public @Nullable Integer characters() {
    if (modifier < 0) {
      return null;
    }
    return switch (oid) {
      case Types.VARCHAR_OID, Types.BPCHAR_OID -> modifier - 4;
      case Types.BIT_OID, Types.VARBIT_OID -> modifier;
      default -> null;
    };
  }

  public @Nullable Integer octets() {
    if (oid != Types.VARCHAR_OID && oid != Types.BPCHAR_OID && oid != Types.TEXT.oid()) {
      return null;
    }
    Integer characters = characters();
    return characters == null ? TEXT_BYTES : characters * CHARACTER_BYTES;
  }

  public @Nullable Integer precision() {
    return switch (oid) {
      case Types.INT2_OID, Types.INT4_OID, Types.INT8_OID -> Byte.SIZE * Types.byOid(oid).length();
      case Types.FLOAT4_OID -> Float.PRECISION;
      case Types.FLOAT8_OID -> Double.PRECISION;
      case Types.NUMERIC_OID -> modifier < 0 ? null : NumericModifier.precision(modifier);
      default -> null;
    };
  }

  public @Nullable Integer radix() {
    if (oid == Types.NUMERIC_OID) {
      return 10;
    }
    return precision() == null ? null : 2;
  }

  public @Nullable Integer scale() {
    return switch (oid) {
      case Types.INT2_OID, Types.INT4_OID, Types.INT8_OID -> 0;
      case Types.NUMERIC_OID -> modifier < 0 ? null : NumericModifier.scale(modifier);
      default -> null;
    };
  }

  public @Nullable Integer datetimePrecision() {
    return switch (oid) {
      case Types.DATE_OID -> 0;
      case Types.TIME_OID, Types.TIMETZ_OID, Types.TIMESTAMP_OID, Types.TIMESTAMPTZ_OID ->
          modifier < 0 ? SECOND_DIGITS : modifier;
      case Types.INTERVAL_OID -> Math.min(SECOND_DIGITS, IntervalFields.precision(modifier));
      default -> null;
    };
  }

  /// Returns the fields of an interval, such as `DAY TO SECOND(3)`.
  public @Nullable String intervalType() {
    return oid != Types.INTERVAL_OID || IntervalFields.display(modifier).isEmpty()
        ? null
        : TypeNames.display(Types.INTERVAL, modifier)
            .substring("interval ".length())
            .toUpperCase(Locale.ROOT);
  }
}
