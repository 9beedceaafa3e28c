package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.lexer.IdName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The syntax with which stored SQL does without `USING` and the aliases of joins. Stateless.
final class JoinForms {
  private static final Position AT = ExplicitForms.GENERATED;

  private JoinForms() {}

  /// Adds the comparison of two columns to a condition.
  static Expression condition(
      @Nullable Expression before, OperatorName equals, List<Expression> sides) {
    Expression equal = new Expression.Binary(AT, equals, sides.getFirst(), sides.getLast());
    if (before == null) {
      return equal;
    }
    List<Expression> all =
        new ArrayList<>(before instanceof Expression.And and ? and.operands() : List.of(before));
    all.add(equal);
    return new Expression.And(AT, all);
  }

  /// Returns the row of a join. Only a subquery can give the fields of a row their names.
  ///
  /// @param optional whether an outer join may lack the row
  static Expression row(List<Expression> columns, List<String> names, boolean optional) {
    Set<String> items = new LinkedHashSet<>();
    List<Query.Item> labelled = new ArrayList<>();
    for (Expression column : columns) {
      labelled.add(new Query.Item(AT, column, names.get(labelled.size())));
      addItems(column, items);
    }
    String alias = ExplicitItems.unused("joined", new HashSet<>(items));
    TableRef from =
        new TableRef.Subquery(
            AT,
            false,
            select(labelled, List.of()),
            new TableRef.Alias(alias, List.of(), List.of()));
    Expression row =
        new Expression.ScalarQuery(
            AT, select(List.of(new Query.Item(AT, wholeRow(alias), alias)), List.of(from)));
    if (!optional) {
      return row;
    }
    Expression found =
        new Expression.Binary(
            AT,
            OperatorName.of(">"),
            ImpliedOperators.builtIn(
                "num_nonnulls", Lists.map(List.copyOf(items), JoinForms::wholeRow)),
            new Expression.IntegerLiteral(AT, 0));
    return new Expression.Case(AT, null, List.of(new Expression.When(AT, found, row)), null);
  }

  private static void addItems(Expression column, Set<String> items) {
    switch (column) {
      case Expression.Cast cast -> addItems(cast.operand(), items);
      case Expression.SpecialCall merged ->
          merged.arguments().forEach(each -> addItems(each, items));
      default -> items.add(((Expression.ColumnRef) column).parts().getFirst());
    }
  }

  private static Expression wholeRow(String item) {
    return ExplicitForms.reference(List.of(item, IdName.WHOLE_ROW));
  }

  private static Query select(List<Query.Item> items, List<TableRef> from) {
    var select =
        new Query.Select(
            AT, Query.Distinct.NONE, items, null, from, null, null, null, null, List.of());
    return new Query(AT, null, select, List.of(), null, List.of());
  }
}
