package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.SortItem;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Order;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Builds sort keys from the items of an `ORDER BY`.
final class SortKeys {
  /// These operators order text by code point, regardless of collation.
  private static final Set<String> PATTERN_OPERATORS = Set.of("~<~", "~>~");

  private SortKeys() {}

  /// Checks that an expression's values can be compared for equality, as grouping requires.
  ///
  /// @throws SqlError if they cannot
  static void requireEquality(BoundExpression expression) {
    Collations.requireDeterminate(expression.type(), expression.at());
    if (!Order.exists(expression.type())) {
      throw new SqlError(
          SqlState.UNDEFINED_FUNCTION,
          "could not identify an equality operator for type " + expression.type(),
          BoundTrees.start(expression));
    }
  }

  static SortKey of(SortItem item, BoundExpression expression, BindContext context) {
    BoundExpression key =
        expression.type().equals(Types.UNKNOWN)
            ? context.coercion.implicit(expression, Types.TEXT)
            : expression;
    OperatorName using = item.using();
    boolean descending =
        using == null
            ? item.direction() == SortItem.Direction.DESC
            : descends(using, key, item.at(), context);
    Collations.requireDeterminate(key.type(), key.at());
    if (!Order.exists(key.type())) {
      throw new SqlError(
              SqlState.UNDEFINED_FUNCTION,
              "could not identify an ordering operator for type " + key.type(),
              key.at())
          .withHint("Use an explicit ordering operator or modify the query.");
    }
    boolean nullsFirst =
        switch (item.nulls()) {
          case FIRST -> true;
          case LAST -> false;
          case DEFAULT -> descending;
        };
    return new SortKey(
        using != null && PATTERN_OPERATORS.contains(using.symbol())
            ? BoundExpression.Relabel.collatingLike(Types.TEXT, key)
            : key,
        descending,
        nullsFirst);
  }

  /// Sorts rows by keys that are their columns, or their columns in another collation.
  ///
  /// @param shown the first columns of the rows, which are the result
  static BoundQuery sort(BoundQuery rows, List<SortKey> keys, List<OutputColumn> shown) {
    if (!Lists.any(keys, key -> key.expression() instanceof BoundExpression.Relabel)) {
      return new BoundQuery.Sort(rows, keys, shown);
    }
    List<OutputColumn> columns = new ArrayList<>(rows.columns());
    List<BoundExpression> values = new ArrayList<>(SortedSelect.references(rows));
    List<SortKey> byColumns = new ArrayList<>();
    for (SortKey key : keys) {
      BoundExpression value = key.expression();
      BoundExpression column =
          new BoundExpression.Column(
              value.at(), value.type(), value.modifier(), 0, values.size(), "", "");
      byColumns.add(new SortKey(column, key.descending(), key.nullsFirst()));
      columns.add(new OutputColumn("", value.type(), value.modifier()));
      values.add(value);
    }
    return new BoundQuery.Sort(
        new BoundQuery.Project(rows, List.copyOf(columns), List.copyOf(values)),
        List.copyOf(byColumns),
        shown);
  }

  private static boolean descends(
      OperatorName operator, BoundExpression key, Position at, BindContext context) {
    String symbol = operator.symbol();
    boolean usual = symbol.equals("<") || symbol.equals(">");
    if (!usual || !context.coercion.custom.operators(operator.schema(), symbol, false).isEmpty()) {
      int chosen = context.operators.resolve(operator, List.of(key, key), at).operator().id();
      if (chosen >= CatalogSnapshot.FIRST_USER_ID
          || !(usual || PATTERN_OPERATORS.contains(symbol))) {
        throw new SqlError(
                SqlState.WRONG_OBJECT_TYPE,
                "operator " + symbol + " is not a valid ordering operator",
                at)
            .withHint(
                "Ordering operators must be \"<\" or \">\" members of btree operator families.");
      }
    }
    return symbol.contains(">");
  }
}
