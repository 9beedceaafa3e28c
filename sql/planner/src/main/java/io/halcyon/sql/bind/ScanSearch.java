package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.QueryParts;
import java.util.List;
import java.util.function.Predicate;

/// Searches for table scans, including those in subqueries. Stateless.
public final class ScanSearch {
  private ScanSearch() {}

  public static boolean any(BoundDml dml, Predicate<BoundQuery.Scan> wanted) {
    return any(dml.source(), wanted) || any(dml.computed(), wanted);
  }

  /// Does not search data-modifying CTEs.
  public static boolean any(BoundQuery query, Predicate<BoundQuery.Scan> wanted) {
    return (query instanceof BoundQuery.Scan scan && wanted.test(scan))
        || any(QueryParts.expressions(query), wanted)
        || Lists.any(QueryParts.inputs(query), input -> any(input.query(), wanted));
  }

  static boolean any(List<BoundExpression> expressions, Predicate<BoundQuery.Scan> wanted) {
    return Lists.any(expressions, each -> any(each, wanted));
  }

  private static boolean any(BoundExpression expression, Predicate<BoundQuery.Scan> wanted) {
    return expression instanceof BoundExpression.Subquery subquery
        ? any(subquery.query(), wanted)
        : BoundTrees.anyChild(expression, child -> any(child, wanted));
  }
}
