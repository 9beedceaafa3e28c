package io.halcyon.sql.table.dml;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Objects;

/// Builds the predicates for the lookups that constraints perform. Stateless.
final class ColumnConditions {
  private static final Position NOWHERE = new Position(0);

  private ColumnConditions() {}

  /// Returns the predicate `column = ANY (values)`.
  static BoundExpression equalsAny(RelationDescriptor relation, int ordinal, Object[] values) {
    RelationDescriptor.Column column = relation.columns().get(ordinal);
    SqlType type = column.type();
    BoundExpression left =
        new BoundExpression.Column(NOWHERE, type, column.modifier(), 0, ordinal, "", column.name());
    SqlType declared = declared(type);
    Operator equality =
        Objects.requireNonNull(Operators.exact("=", declared, declared), type.name());
    Function function = Objects.requireNonNull(Functions.find(equality.function()));
    return BoundExpression.QuantifiedArray.among(left, function, type, values);
  }

  /// Returns the declared operand type of the `=` operator for a key column's type.
  private static SqlType declared(SqlType type) {
    return switch (type.kind()) {
      case ENUM -> Types.ANYENUM;
      case RANGE -> Types.ANYRANGE;
      case MULTIRANGE -> Types.ANYMULTIRANGE;
      case COMPOSITE -> Types.RECORD;
      case BASE, DOMAIN, PSEUDO -> {
        if (type.isArray()) {
          yield Types.ANYARRAY;
        }
        if (Types.namesObjects(type)) {
          yield Types.OID;
        }
        yield type.equals(Types.VARCHAR) ? Types.TEXT : type.equals(Types.CIDR) ? Types.INET : type;
      }
    };
  }
}
