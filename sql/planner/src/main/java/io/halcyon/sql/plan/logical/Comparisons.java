package io.halcyon.sql.plan.logical;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.Column;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Order;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Recognizes and builds comparisons. Stateless.

public final class Comparisons {
  public static final Set<SqlType> TIMES = Set.of(Types.DATE, Types.TIMESTAMP, Types.TIMESTAMPTZ);
  private static final Set<String> COMPARISONS = Set.of("=", "<", "<=", ">", ">=");
  private static final Set<SqlType> CANONICAL =
      Set.of(Types.TEXT, Types.VARCHAR, Types.BOOL, Types.UUID, Types.BYTEA);

  private Comparisons() {}

  public static boolean isColumn(BoundExpression subject) {
    return subject instanceof BoundExpression.Column
        || (subject instanceof BoundExpression.Relabel relabel && isColumn(relabel.operand()));
  }

  /// Returns the index of the input column that an expression references, ignoring relabelling, or
  /// -1 if it is not such a reference.
  public static int columnIndex(BoundExpression expression) {
    return switch (expression) {
      case Column column when column.levelsUp() == 0 -> column.index();
      case BoundExpression.Relabel relabel -> columnIndex(relabel.operand());
      default -> -1;
    };
  }

  /// Returns the operator symbol of a comparison function, or null for any other function.
  public static @Nullable String symbol(Function function) {
    Operator operator = Operators.ofFunction(function.id());
    return operator != null && COMPARISONS.contains(operator.symbol()) ? operator.symbol() : null;
  }

  /// Adds a comparison to `all` if an operator exists for exactly these operand types.
  public static void compare(
      BoundExpression left, String symbol, BoundExpression right, List<BoundExpression> all) {
    Operator operator = Operators.exact(symbol, left.type(), right.type());
    Function function = operator == null ? null : Functions.find(operator.function());
    if (function != null) {
      all.add(new Call(left.at(), function, Types.BOOL, -1, List.of(left, right), false));
    }
  }

  /// Returns the function of the operator's commutator, or null if there is none.
  public static @Nullable Function swapped(Function function) {
    Operator operator = Operators.ofFunction(function.id());
    Operator swapped = operator == null ? null : Operators.find(operator.commutator());
    return swapped == null ? null : Functions.find(swapped.function());
  }

  /// Returns the call of a binary predicate.
  public static Call call(Function function, BoundExpression first, BoundExpression second) {
    return new Call(first.at(), function, Types.BOOL, -1, List.of(first, second), false);
  }

  /// Returns whether values of two types can be keys of one hash table.
  public static boolean hashable(SqlType left, SqlType right) {
    return (left.equals(right) && left.equatesLike(right))
        || (left.isInteger() && right.isInteger());
  }

  /// Returns whether equal values of a type are indistinguishable. Numeric 1.0 and 1.00, for
  /// example, are equal but distinguishable.
  public static boolean equalMeansIdentical(SqlType type) {
    return type.isInteger()
        || TIMES.contains(type)
        || (CANONICAL.contains(type) && !type.isNondeterministic());
  }

  /// Returns the predicate if it is a transitive equality of two columns, otherwise null.
  public static @Nullable Call columnEquality(BoundExpression predicate) {
    return predicate instanceof Call call
            && Operators.isEquality(call.function().id())
            && BoundTrees.allChildren(call, each -> columnIndex(each) >= 0 && keepsEquality(each))
            && hashable(call.arguments().getFirst().type(), call.arguments().getLast().type())
        ? call
        : null;
  }

  /// Returns whether a possibly relabelled column has the equality semantics of its own type.
  public static boolean keepsEquality(BoundExpression column) {
    return column instanceof BoundExpression.Relabel relabel
        ? relabel.type().equals(Types.TEXT)
            && !relabel.changesCollation()
            && relabel.operand() instanceof Column own
            && own.type().equals(Types.VARCHAR)
        : Order.exists(column.type());
  }

  /// Returns whether an expression reads a column with a nondeterministic collation, and can
  /// therefore differ between the rows of one group.
  public static boolean readsNondeterministic(BoundExpression expression) {
    return expression instanceof Column
        ? expression.type().isNondeterministic()
        : BoundTrees.anyChild(expression, Comparisons::readsNondeterministic);
  }

  /// Returns the input column that a sort key references, in any collation, or null if the key is
  /// not a column.
  public static @Nullable Column sortedColumn(BoundExpression key) {
    return switch (key) {
      case Column column when column.levelsUp() == 0 -> column;
      case BoundExpression.Relabel relabel
          when relabel.changesCollation() && relabel.type().equals(relabel.operand().type()) ->
          sortedColumn(relabel.operand());
      default -> null;
    };
  }
}
