package io.halcyon.sql.bind;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tells whether a change looks at its own table. Stateless.
public final class OwnRows {
  private OwnRows() {}

  /// Returns whether a query within what a change sets or returns reads the table that is changed.
  public static boolean areReadBy(BoundChange change) {
    List<@Nullable BoundExpression> made = new ArrayList<>(change.returning().expressions());
    switch (change) {
      case BoundChange.Insert insert -> {
        made.addAll(insert.values());
        if (insert.conflict() != null && insert.conflict().update() != null) {
          made.addAll(insert.conflict().update().assignments().values());
          made.add(insert.conflict().update().where());
        }
      }
      case BoundChange.Update update -> made.addAll(update.assignments().values());
      case BoundChange.Delete _, BoundChange.Merge _ -> {}
    }
    long table = change.target().relation().id();
    return made.stream().anyMatch(each -> each != null && reads(each, table));
  }

  /// Returns whether the rows that a change goes by come from the table that is changed.
  public static boolean areSourceOf(BoundChange change) {
    return reads(change.source(), change.target().relation().id());
  }

  private static boolean reads(BoundExpression expression, long table) {
    return expression instanceof BoundExpression.Subquery subquery
        ? reads(subquery.query(), table)
        : BoundTrees.children(expression).stream().anyMatch(child -> reads(child, table));
  }

  private static boolean reads(BoundQuery query, long table) {
    return (query instanceof BoundQuery.Scan scan && scan.relation().id() == table)
        || QueryParts.expressions(query).stream().anyMatch(each -> reads(each, table))
        || QueryParts.inputs(query).stream().anyMatch(input -> reads(input.query(), table));
  }
}
