package io.halcyon.sql.table.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Type compatibility and value conversion between referencing and referenced columns. The types
/// must be the same, or belong to one family whose values compare equal across types. Stateless.
public final class ForeignKeyTypes {
  private static final List<Set<SqlType>> FAMILIES =
      List.of(Set.of(Types.INT2, Types.INT4, Types.INT8), Set.of(Types.TEXT, Types.VARCHAR));

  private ForeignKeyTypes() {}

  public static boolean areCompatible(SqlType one, SqlType other) {
    return one.equatesLike(other)
        && (one.equals(other)
            || FAMILIES.stream()
                .anyMatch(family -> family.contains(one) && family.contains(other)));
  }

  /// Converts a value to the type of the column on the other side; null if that type cannot
  /// represent it.
  public static @Nullable Object convert(SqlType type, Object value) {
    return switch (value) {
      case Integer number when type.equals(Types.INT8) -> number.longValue();
      case Long number when type.equals(Types.INT4) || type.equals(Types.INT2) ->
          number == number.intValue() ? inRange(type, number.intValue()) : null;
      case Integer number when type.equals(Types.INT2) -> inRange(type, number);
      default -> value;
    };
  }

  /// Converts a value for assignment to the column on the other side.
  ///
  /// @throws SqlError if the value does not fit
  static @Nullable Object convertForAssignment(
      ColumnDescriptor column, @Nullable Object value, EvaluationContext context) {
    if (value == null) {
      return null;
    }
    SqlType type = column.sqlType();
    Object converted = convert(type, value);
    if (converted == null) {
      throw new SqlError(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, type + " out of range");
    }
    BoundExpression given = new BoundExpression.Constant(new Position(0), type, -1, converted);
    return CompiledExpression.value(RowExpressions.fitted(given, type, column.modifier()), context);
  }

  private static @Nullable Integer inRange(SqlType type, int number) {
    return type.equals(Types.INT2) && number != (short) number ? null : (Integer) number;
  }
}
