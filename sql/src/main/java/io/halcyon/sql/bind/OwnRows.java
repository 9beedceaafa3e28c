package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;

/// Tells whether a change looks at its own table. Stateless.
public final class OwnRows {
  private OwnRows() {}

  /// Returns whether a query within what a change sets or returns reads the table that is changed.
  public static boolean areReadBy(BoundChange change) {
    long table = change.target().relation().id();
    return Lists.any(change.computed(), each -> reads(each, table));
  }

  /// Returns whether the rows that a change goes by come from the table that is changed.
  public static boolean areSourceOf(BoundChange change) {
    return reads(change.source(), change.target().relation().id());
  }

  private static boolean reads(BoundExpression expression, long table) {
    return expression instanceof BoundExpression.Subquery subquery
        ? reads(subquery.query(), table)
        : BoundTrees.anyChild(expression, child -> reads(child, table));
  }

  private static boolean reads(BoundQuery query, long table) {
    return (query instanceof BoundQuery.Scan scan && scan.relation().id() == table)
        || QueryParts.expressions(query).stream().anyMatch(each -> reads(each, table))
        || QueryParts.inputs(query).stream().anyMatch(input -> reads(input.query(), table));
  }
}
