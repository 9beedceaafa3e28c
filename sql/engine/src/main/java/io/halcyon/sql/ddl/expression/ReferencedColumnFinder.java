package io.halcyon.sql.ddl.expression;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Finds the columns of a table that an expression references.
public final class ReferencedColumnFinder {
  private final TableDescriptor table;
  private final Catalog catalog;

  /// @param catalog resolves the type names in the expression
  public ReferencedColumnFinder(TableDescriptor table, Catalog catalog) {
    this.table = table;
    this.catalog = catalog;
  }

  /// Returns the names of the referenced columns, in order of first appearance.
  public List<String> find(Expression expression) {
    return names(overRows().bind(expression));
  }

  /// Like {@link #find}, for an expression that must be boolean.
  public List<String> findInCondition(Expression condition) {
    return names(overRows().condition(condition));
  }

  private RowExpressions overRows() {
    RelationDescriptor relation = table.relation("public");
    SessionContext session =
        new SessionContext(
            ZoneOffset.UTC,
            0,
            0,
            SessionContext.DateOrder.MDY,
            1,
            "",
            "",
            List.of(),
            Randomness.seeded(1));
    return RowExpressions.over(catalog, session.with(AnyRelationServices.INSTANCE), relation);
  }

  public static List<String> names(BoundExpression bound) {
    Set<String> found = new LinkedHashSet<>();
    collect(bound, found);
    return new ArrayList<>(found);
  }

  private static void collect(BoundExpression expression, Set<String> found) {
    if (expression instanceof BoundExpression.Column column) {
      found.add(column.name());
    }
    BoundTrees.children(expression).forEach(child -> collect(child, found));
  }
}
