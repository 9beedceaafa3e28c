package io.halcyon.sql.table;

import io.halcyon.sql.ast.Position;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.RelationDescriptor;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Objects;

/// Conditions that nobody has written, for the searches that constraints make. Stateless.
final class ColumnConditions {
  private static final Position NOWHERE = new Position(0);

  private ColumnConditions() {}

  /// Returns the condition that a column has one of some values.
  static BoundExpression among(RelationDescriptor relation, int ordinal, Object[] values) {
    RelationDescriptor.Column column = relation.columns().get(ordinal);
    SqlType type = column.type();
    BoundExpression left =
        new BoundExpression.Column(NOWHERE, type, column.modifier(), 0, ordinal, "", column.name());
    Operator operator = Operators.exact("=", type, type);
    if (operator == null) {
      type = Types.TEXT;
      left = new BoundExpression.Relabel(NOWHERE, type, -1, left);
      operator = Operators.exact("=", type, type);
    }
    Function function =
        Objects.requireNonNull(
            Functions.find(Objects.requireNonNull(operator).function()), "equality");
    return BoundExpression.QuantifiedArray.among(left, function, type, values);
  }
}
