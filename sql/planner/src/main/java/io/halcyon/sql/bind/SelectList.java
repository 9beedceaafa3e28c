package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The output columns of a `SELECT` or `RETURNING`, followed by hidden columns that only the sort
/// needs. Not thread-safe.
final class SelectList {
  private final List<OutputColumn> columns = new ArrayList<>();
  private final List<BoundExpression> expressions = new ArrayList<>();
  private final List<Expression> written = new ArrayList<>();
  private boolean separate;

  /// Binds the items and expands each `*`.
  static SelectList of(List<Query.Item> items, ExpressionBinder binder, Scope scope) {
    SelectList list = new SelectList();
    for (Query.Item item : items) {
      for (Scope.Named column : columnsOf(item, binder, scope)) {
        list.add(column.name(), column.expression());
        list.written.add(item.expression());
      }
      Limits.requireSelectList(list.size(), item.at());
    }
    return list;
  }

  private static List<Scope.Named> columnsOf(
      Query.Item item, ExpressionBinder binder, Scope scope) {
    Expression.ColumnRef star =
        item.expression() instanceof Expression.ColumnRef reference && reference.star()
            ? reference
            : null;
    if (star != null && star.parts().isEmpty() && scope.isEmpty()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR, "SELECT * with no tables specified is not valid", star.at());
    }
    List<Scope.Named> columns = binder.expanded(item.expression());
    if (columns != null) {
      return columns;
    }
    if (star != null) {
      throw scope.noItem(star.parts().getLast(), star.at());
    }
    BoundExpression value = binder.bind(item.expression());
    return List.of(new Scope.Named(ColumnNames.of(item), value, ""));
  }

  /// Treats equal columns as distinct from now on, because grouping sets may give them different
  /// values.
  void separateEqualColumns() {
    separate = true;
  }

  /// Returns the item of the select list that gives a column.
  Expression written(int index) {
    return written.get(index);
  }

  int size() {
    return columns.size();
  }

  List<OutputColumn> columns() {
    return List.copyOf(columns);
  }

  List<BoundExpression> expressions() {
    return List.copyOf(expressions);
  }

  private void add(String name, BoundExpression expression) {
    columns.add(new OutputColumn(name, expression.type(), expression.modifier()));
    expressions.add(expression);
  }

  /// Replaces an untyped literal with its typed version, if the literal is a column of the list.
  void retype(BoundExpression literal, BoundExpression typed) {
    int index = indexOf(literal);
    if (index >= 0) {
      set(index, typed);
    }
  }

  private void set(int index, BoundExpression typed) {
    expressions.set(index, typed);
    columns.set(index, new OutputColumn(columns.get(index).name(), typed.type(), typed.modifier()));
  }

  /// Assigns a type to each column whose type is still unknown.
  void resolveUnknowns(SelectBinder.Unknowns unknowns) {
    for (int i = 0; i < expressions.size(); i++) {
      if (expressions.get(i).type().equals(Types.UNKNOWN)) {
        set(i, unknowns.typed(i, expressions.get(i)));
      }
    }
  }

  /// Returns the column index of an expression, or -1 if it is not in the list.
  @SuppressWarnings("ReferenceEquality") // two columns of random() are equal, but not the same
  int indexOf(BoundExpression expression) {
    for (int i = 0; i < expressions.size(); i++) {
      if (expressions.get(i) == expression) {
        return !separate && DeterminismAnalyzer.isDeterministic(expression)
            ? expressions.indexOf(expression)
            : i;
      }
    }
    return expressions.indexOf(expression);
  }

  /// Returns the column index of an expression, adding the column if it is missing.
  int place(BoundExpression expression) {
    if (indexOf(expression) < 0) {
      add("", expression);
    }
    return indexOf(expression);
  }

  /// Returns the column that a clause's key references by label or position, or null if the key is
  /// an expression.
  @Nullable BoundExpression find(Expression key, Clause clause) {
    if (!(key instanceof Expression.ColumnRef(Position at, List<String> parts, boolean star))) {
      int index = position(key, clause, size());
      return index < 0 ? null : expressions.get(index);
    }
    BoundExpression found = null;
    for (int i = 0; i < columns.size() && !star && parts.size() == 1; i++) {
      if (columns.get(i).name().equals(parts.getFirst())) {
        if (found != null && !found.equals(expressions.get(i))) {
          throw ambiguous(clause, parts.getFirst(), at);
        }
        found = found == null ? expressions.get(i) : found;
      }
    }
    return found;
  }

  /// Returns the column index for a positional key, or -1 if the key is not a constant.
  ///
  /// @throws SqlError if the key is a constant other than a position from 1 to `width`
  static int position(Expression key, Clause clause, int width) {
    if (key instanceof Expression.IntegerLiteral(Position at, int number)) {
      if (number < 1 || number > width) {
        throw new SqlError(
            SqlState.INVALID_COLUMN_REFERENCE,
            "%s position %d is not in select list".formatted(clause.words(), number),
            at);
      }
      return number - 1;
    }
    if (key instanceof Expression.Constant && !(key instanceof Expression.TypedLiteral)) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR, "non-integer constant in " + clause.words(), key.at());
    }
    return -1;
  }

  static SqlError ambiguous(Clause clause, String label, Position at) {
    return new SqlError(
        SqlState.AMBIGUOUS_COLUMN, "%s \"%s\" is ambiguous".formatted(clause.words(), label), at);
  }
}
