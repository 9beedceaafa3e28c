package io.halcyon.sql.evaluate;

import io.halcyon.core.key.Hashes;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.CollatedText;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.LetterCase;
import io.halcyon.sql.value.LongVector;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Vector;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A grouping or join key. Keys are equal if their values are not distinct in SQL; integer width is
/// ignored. Immutable.
public final class GroupKey {
  /// Null for the common key of a single integer, so that a hash lookup follows no extra reference.
  private final @Nullable Object @Nullable [] values;

  /// The integer, or else the hash code.
  private final long number;

  GroupKey(@Nullable Object @Nullable [] values, long number) {
    this.values = values;
    this.number = number;
  }

  public static GroupKey of(List<SqlType> types, @Nullable Object[] values) {
    @Nullable Object[] normalized = new @Nullable Object[values.length];
    for (int i = 0; i < values.length; i++) {
      normalized[i] = normalized(types.get(i), values[i]);
    }
    return normalized.length == 1 && normalized[0] instanceof Long integer
        ? new GroupKey(null, integer)
        : new GroupKey(normalized, Hashes.of(normalized));
  }

  /// Returns the key of one row of some columns.
  public static GroupKey of(List<SqlType> types, List<Vector> columns, int row) {
    if (columns.size() == 1) {
      Vector only = columns.getFirst();
      if (only instanceof IntVector integers && !integers.isNull(row)) {
        return new GroupKey(null, integers.values()[row]);
      }
      if (only instanceof LongVector integers && !integers.isNull(row)) {
        return new GroupKey(null, integers.values()[row]);
      }
    }
    return of(types, values(columns, row));
  }

  /// Returns one row of some columns.
  static @Nullable Object[] values(List<Vector> columns, int row) {
    @Nullable Object[] values = new @Nullable Object[columns.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = columns.get(i).get(row);
    }
    return values;
  }

  /// Normalizes a value so that Java equality matches SQL equality.
  static @Nullable Object normalized(SqlType type, @Nullable Object value) {
    if (value instanceof Integer number) {
      return number.longValue();
    }
    if (value instanceof Double number) {
      return number == 0 ? (Double) 0.0 : number;
    }
    if (value instanceof String text && type.isNondeterministic()) {
      return new Bytes(CollatedText.key(type, text));
    }
    if (value instanceof String text && type.oid() == Types.BPCHAR_OID) {
      return Order.withoutPadding(text);
    }
    if (value instanceof String text && type.equals(Types.CITEXT)) {
      return LetterCase.lower(text);
    }
    if (value instanceof SqlArray(SqlType element, int[] lengths, int[] lowerBounds, var elements)
        && (hasLookalikes(element) || type.isNondeterministic())) {
      SqlType collated = element.collated(type.collation());
      @Nullable Object[] same = elements.clone();
      Arrays.setAll(same, i -> normalized(collated, elements[i]));
      return new SqlArray(element, lengths, lowerBounds, same);
    }
    if (value instanceof Row row) {
      return of(row.types(), row.values());
    }
    return value;
  }

  /// Returns whether a type has values that are equal in SQL but not in Java.
  private static boolean hasLookalikes(SqlType type) {
    return type.physicalType() == PhysicalType.DOUBLE
        || type.isRow()
        || type.equals(Types.CITEXT)
        || type.equals(Types.BPCHAR);
  }

  boolean isInteger() {
    return values == null;
  }

  /// Returns the one part of a key that {@link #isInteger}, or else a hash of its parts.
  long code() {
    return number;
  }

  /// Returns a normalized part of a key that is not one integer.
  @Nullable Object part(int index) {
    return Objects.requireNonNull(values)[index];
  }

  /// Returns whether a part is NULL.
  public boolean hasNull() {
    return values != null && Arrays.asList(values).contains(null);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof GroupKey key
        && number == key.number
        && Arrays.equals(values, key.values);
  }

  @Override
  public int hashCode() {
    return Hashes.of(number);
  }
}
