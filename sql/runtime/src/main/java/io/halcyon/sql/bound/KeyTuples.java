package io.halcyon.sql.bound;

import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A list of composite keys, of which several arrays hold one column each. The elements at one
/// position belong together. In `a = ANY (x) AND b = ANY (y)` over such arrays, an operator above
/// discards the other combinations, so a scan need not read them.
///
/// @param source identifies the list
/// @param expected the estimated number of keys; 0 if unknown
public record KeyTuples(Object source, int expected) {
  private static final Function COLUMN =
      Function.internal(
          "fields",
          "row_fields",
          true,
          Function.Volatility.IMMUTABLE,
          List.of(Objects.requireNonNull(Types.arrayOf(Types.RECORD)), Types.INT4));

  /// Returns the array of one field of each row of an array.
  public static BoundExpression column(BoundExpression rows, int field, SqlType arrayType) {
    BoundExpression index = new BoundExpression.Constant(rows.at(), Types.INT4, -1, field);
    return new Call(rows.at(), COLUMN, arrayType, -1, List.of(rows, index), false);
  }

  /// Returns the array of rows from which {@link #column} made an array; null for other arrays.
  public static @Nullable BoundExpression rowsOf(@Nullable BoundExpression array) {
    return array instanceof Call call && call.function().equals(COLUMN)
        ? call.arguments().getFirst()
        : null;
  }

  /// Returns the list of which a comparison's array is a column; null if there is none.
  public static @Nullable KeyTuples of(Comparison comparison) {
    if (comparison.value() instanceof BoundExpression.RuntimeValue keys) {
      return keys.tuples();
    }
    BoundExpression rows = rowsOf(comparison.value());
    return rows == null ? null : new KeyTuples(rows, 0);
  }
}
