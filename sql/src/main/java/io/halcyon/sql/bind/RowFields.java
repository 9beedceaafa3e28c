package io.halcyon.sql.bind;

import io.halcyon.sql.ast.Position;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.TypeDetails.Field;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows as values, and their fields. Stateless.
final class RowFields {
  private static final Function FIELD =
      Function.internal(
          "field",
          "record_field",
          true,
          Function.Volatility.IMMUTABLE,
          List.of(Types.RECORD, Types.INT4));

  private RowFields() {}

  /// Returns a row, or NULL if all that is known of it is: so it is where an outer join has found
  /// none.
  ///
  /// @param known its fields, and the columns that are hidden
  static BoundExpression nullIfMissing(BoundExpression row, BoundExpression known) {
    Position at = row.at();
    BoundExpression none = new BoundExpression.Constant(at, row.type(), -1, null);
    return new BoundExpression.Case(
        at,
        row.type(),
        -1,
        null,
        Coercion.SLOT,
        List.of(new BoundExpression.When(new BoundExpression.IsNull(at, known, false), none)),
        row);
  }

  /// Returns what makes the fields of a row; null if nothing here does.
  static BoundExpression.@Nullable RowConstructor constructor(BoundExpression row) {
    return switch (row) {
      case BoundExpression.RowConstructor made -> made;
      case BoundExpression.Case branches
          when branches.otherwise() instanceof BoundExpression.RowConstructor made
              && branches.whens().getFirst().condition() instanceof BoundExpression.IsNull test
              && test.operand() instanceof BoundExpression.RowConstructor known
              && known.fields().containsAll(made.fields())
              && branches.equals(nullIfMissing(made, known)) ->
          made;
      default -> null;
    };
  }

  /// Takes a field out of a row: a call of a function that SQL cannot name.
  ///
  /// @param index of the field, counted from 0
  static BoundExpression select(BoundExpression row, Field field, int index) {
    BoundExpression at = new BoundExpression.Constant(row.at(), Types.INT4, -1, index);
    return new BoundExpression.Call(row.at(), FIELD, field.type(), -1, List.of(row, at), false);
  }
}
