package io.halcyon.sql.evaluate;

import io.halcyon.core.key.Hashes;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.LongVector;
import io.halcyon.sql.value.Nulls;
import io.halcyon.sql.value.ObjectVector;
import io.halcyon.sql.value.Vector;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The {@link GroupKey}s of a batch in columnar form. They are hashed a column at a time, and a
/// {@link KeyHashTable} finds them without an object for each row. Immutable.
public final class GroupKeys {
  private final int size;

  // Each has integers, or normalized objects.
  private final Vector[] columns;

  private final long @Nullable [] nulls;

  /// Empty if every key is one integer.
  private final long[] hashes;

  /// @param values one column for each type
  public GroupKeys(List<SqlType> types, List<Vector> values, int size) {
    this.size = size;
    this.columns = new Vector[values.size()];
    long[] anyNull = null;
    for (int i = 0; i < columns.length; i++) {
      columns[i] = normalized(types.get(i), values.get(i), size);
      anyNull = Nulls.either(anyNull, columns[i].nulls());
    }
    this.nulls = anyNull;
    this.hashes = new long[integers() != null && nulls == null ? 0 : size];
    for (Vector column : columns) {
      hash(column, hashes);
    }
  }

  private static Vector normalized(SqlType type, Vector column, int size) {
    boolean isNormal =
        switch (column) {
          case IntVector _, LongVector _ -> true;
          default ->
              type.oid() == Types.NUMERIC_OID
                  || ((type.oid() == Types.TEXT.oid() || type.oid() == Types.VARCHAR_OID)
                      && !type.isNondeterministic());
        };
    if (isNormal) {
      return column;
    }
    @Nullable Object[] values = new @Nullable Object[size];
    for (int row = 0; row < size; row++) {
      values[row] = GroupKey.normalized(type, column.get(row));
    }
    return new ObjectVector(values, size, column.nulls());
  }

  /// Computes what {@link Hashes#of(Object[])} does for the boxed values.
  private static void hash(Vector column, long[] hashes) {
    if (column instanceof IntVector(int[] values, _, var nulls) && nulls == null) {
      for (int row = 0; row < hashes.length; row++) {
        hashes[row] = Hashes.next(hashes[row], Long.hashCode(values[row]));
      }
    } else if (column instanceof LongVector(long[] values, _, var nulls) && nulls == null) {
      for (int row = 0; row < hashes.length; row++) {
        hashes[row] = Hashes.next(hashes[row], Long.hashCode(values[row]));
      }
    } else {
      for (int row = 0; row < hashes.length; row++) {
        hashes[row] = Hashes.next(hashes[row], Objects.hashCode(value(column, row)));
      }
    }
  }

  private static @Nullable Object value(Vector column, int row) {
    return column instanceof IntVector integers && !integers.isNull(row)
        ? (Object) (long) integers.values()[row]
        : column.get(row);
  }

  int size() {
    return size;
  }

  /// Returns the only column if it has integers; otherwise null.
  @Nullable Vector integers() {
    return columns.length == 1
            && (columns[0] instanceof IntVector || columns[0] instanceof LongVector)
        ? columns[0]
        : null;
  }

  boolean hasNull(int row) {
    return Nulls.isNull(nulls, row);
  }

  /// Returns whether a row's key {@linkplain GroupKey#isInteger is one integer}.
  boolean isInteger(int row) {
    return hashes.length == 0 || (integers() != null && !hasNull(row));
  }

  /// Returns the {@linkplain GroupKey#code code} of a row's key.
  long code(int row) {
    if (!isInteger(row)) {
      return Long.hashCode(hashes[row]);
    }
    return columns[0] instanceof IntVector narrow
        ? narrow.values()[row]
        : ((LongVector) columns[0]).values()[row];
  }

  /// Returns whether a row has a key that is not one integer.
  boolean matches(int row, GroupKey key) {
    for (int i = 0; i < columns.length; i++) {
      if (!matches(columns[i], row, key.part(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean matches(Vector column, int row, @Nullable Object part) {
    if (column instanceof IntVector narrow && part instanceof Long integer) {
      return narrow.values()[row] == integer && !narrow.isNull(row);
    }
    if (column instanceof LongVector wide && part instanceof Long integer) {
      return wide.values()[row] == integer && !wide.isNull(row);
    }
    return Objects.equals(column.get(row), part);
  }

  GroupKey key(int row) {
    if (isInteger(row)) {
      return new GroupKey(null, code(row));
    }
    @Nullable Object[] values = new @Nullable Object[columns.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = value(columns[i], row);
    }
    return new GroupKey(values, code(row));
  }
}
