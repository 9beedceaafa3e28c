package io.halcyon.sql.bind;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the calls of functions that users have made. Stateless.
public final class UserCalls {
  private UserCalls() {}

  /// Returns the ids of those that a query calls.
  public static Set<Integer> in(BoundQuery query) {
    Set<Integer> ids = new HashSet<>();
    collect(query, ids);
    return ids;
  }

  /// Returns the ids of those that expressions call; nulls are passed over.
  public static Set<Integer> in(List<? extends @Nullable BoundExpression> expressions) {
    Set<Integer> ids = new HashSet<>();
    expressions.forEach(each -> collect(each, ids));
    return ids;
  }

  private static void collect(BoundQuery query, Set<Integer> ids) {
    QueryParts.expressions(query).forEach(each -> collect(each, ids));
    QueryParts.inputs(query).forEach(input -> collect(input.query(), ids));
  }

  private static void collect(@Nullable BoundExpression expression, Set<Integer> ids) {
    if (expression == null) {
      return;
    }
    if (expression instanceof BoundExpression.Call call && call.function().isOfUsers()) {
      ids.add(call.function().id());
    }
    if (expression instanceof BoundExpression.Subquery subquery) {
      collect(subquery.query(), ids);
    }
    BoundTrees.children(expression).forEach(child -> collect(child, ids));
  }
}
