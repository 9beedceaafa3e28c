package io.halcyon.sql.encoding;

import io.halcyon.core.key.IntervalKey;
import io.halcyon.core.key.KeyType;
import io.halcyon.core.key.KeyType.Scalar;
import io.halcyon.core.key.NumericKey;
import io.halcyon.core.key.TimeTzKey;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.BitString;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.CollatedText;
import io.halcyon.sql.value.Cube;
import io.halcyon.sql.value.DenseVector;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.LetterCase;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.Point;
import io.halcyon.sql.value.Ranges;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.TimeWithZone;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts SQL values to key columns and back. Stateless.
///
/// A key column is *exact* if decoding returns the original value. For an inexact one, which loses
/// for example a numeric's scale or the padding of a `char(n)`, the value is also stored outside
/// the key.
public final class KeyColumns {
  private KeyColumns() {}

  /// Returns the key column type for a SQL type.
  ///
  /// @throws SqlError if the type has no key encoding
  public static KeyType keyType(SqlType type) {
    if (type.isArray()) {
      return new KeyType.ArrayOf(scalar(Types.elementOf(type)));
    }
    return scalar(type);
  }

  private static Scalar scalar(SqlType type) {
    if (type.kind() == SqlType.Kind.ENUM) {
      return Scalar.FLOAT8;
    }
    // A container has a key encoding if its members have.
    type.members().forEach(KeyTypes::require);
    if (type.isRanges() || type.isComposite() || type.hasLinguisticOrder()) {
      return Scalar.BYTEA;
    }
    return switch (type.name()) {
      case "bool" -> Scalar.BOOL;
      case "int2", "int4", "date" -> Scalar.INT4;
      case "int8", "xid8", "time", "timestamp", "timestamptz", "money" -> Scalar.INT8;
      case "float4", "float8" -> Scalar.FLOAT8;
      case "numeric" -> Scalar.NUMERIC;
      case "text", "varchar", "bpchar", "name", "char", "citext" -> Scalar.TEXT;
      case "bytea", "inet", "cidr", "jsonb", "hstore", "vector" -> Scalar.BYTEA;
      case "macaddr", "macaddr8", "bit", "varbit", "point" -> Scalar.BYTEA;
      case "uuid" -> Scalar.UUID;
      case "ltree" -> Scalar.TEXT;
      case "cube" -> Scalar.BYTEA;
      case "timetz" -> Scalar.TIMETZ;
      case "interval" -> Scalar.INTERVAL;
      case "oid", "regclass", "regtype", "regproc", "regnamespace", "regrole", "regconfig" ->
          Scalar.INT8;
      default -> throw SqlError.unsupported("type " + type + " as a column of a key or index");
    };
  }

  static boolean exact(SqlType type) {
    return !type.isArray()
        && scalar(type).exact()
        && !type.isRanges()
        && !type.isComposite()
        && !type.equals(Types.VECTOR)
        && !type.hasLinguisticOrder()
        && !type.equals(Types.JSONB)
        && !type.equals(Types.HSTORE)
        && !type.equals(Types.BIT)
        && !type.equals(Types.VARBIT)
        && !type.equals(Types.POINT)
        && !type.equals(Types.BPCHAR)
        && !type.equals(Types.CUBE)
        && !type.equals(Types.CITEXT);
  }

  /// Returns the key's form of a value.
  public static Object toKey(SqlType type, Object value) {
    if (type.isArray()) {
      SqlArray array = (SqlArray) value;
      if (array.dimensions() > 1) {
        throw SqlError.unsupported("an array of several dimensions as a column of a key or index");
      }
      SqlType element = Types.elementOf(type);
      List<@Nullable Object> items = new ArrayList<>(array.size());
      for (Object item : array.elements()) {
        items.add(item == null ? null : toKey(element, item));
      }
      return items;
    }
    return switch (value) {
      case Numeric numeric -> numericKey(numeric);
      case DenseVector vector -> vector.toKey();
      case BitString bits -> bits.toKey();
      case Point point -> point.toKey();
      case Bytes(byte[] bytes) -> bytes;
      case Ranges ranges -> RangeKeys.of(type, ranges);
      case Row row -> CompositeKeys.of(type, row);
      case Cube cube -> cube.toKey();
      case Json json -> JsonKeys.of(json);
      case TimeWithZone(long micros, int zoneSeconds) -> new TimeTzKey(micros, zoneSeconds);
      case Interval(int months, int days, long micros) -> new IntervalKey(months, days, micros);
      case String text when type.hasLinguisticOrder() -> collatedKey(type, text);
      case String text when type.equals(Types.BPCHAR) -> text.stripTrailing();
      case String text when type.equals(Types.CITEXT) -> LetterCase.lower(text);
      default -> value;
    };
  }

  /// One index must never mix keys from two ICU releases.
  private static byte[] collatedKey(SqlType type, String text) {
    type.requireCurrentKeys("Rebuild the table's indexes with REINDEX TABLE.");
    return CollatedText.key(type, text);
  }

  private static NumericKey numericKey(Numeric numeric) {
    if (numeric.isFinite()) {
      return NumericKey.of(numeric.decimal());
    }
    if (numeric.isNan()) {
      return NumericKey.Special.NAN;
    }
    return numeric.signum() > 0
        ? NumericKey.Special.POSITIVE_INFINITY
        : NumericKey.Special.NEGATIVE_INFINITY;
  }

  /// Returns the value of an exact column decoded from a key. For a numeric, it returns an equal
  /// value.
  static Object fromKey(Object key) {
    return switch (key) {
      case byte[] bytes -> new Bytes(bytes);
      case TimeTzKey(long micros, int zoneWestSeconds) -> new TimeWithZone(micros, zoneWestSeconds);
      case NumericKey.Finite(var number) -> Numeric.of(number);
      case NumericKey.Special.NAN -> Numeric.NAN;
      case NumericKey.Special.POSITIVE_INFINITY -> Numeric.INFINITY;
      case NumericKey.Special.NEGATIVE_INFINITY -> Numeric.MINUS_INFINITY;
      default -> key;
    };
  }
}
