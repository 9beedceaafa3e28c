package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.error.SqlError;
import java.util.IdentityHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Bounds how deep views and `WITH` queries nest. The parser bounds each of their texts, but they
/// refer to each other, and all that is done with a query recurses over it. For one statement; not
/// thread-safe.
final class NestingDepth {
  /// About what a stack of 1 MB allows for planning and execution, in nodes of a query.
  private static final int HEIGHT_MAX = 800;

  /// What these take of the stack, compared with other nodes.
  private static final int BINARY_HEIGHT = 2;

  private static final int SUBQUERY_HEIGHT = 4;

  /// About what a stack of 1 MB allows for binding.
  private static final int FRAMES_MAX = 4_000;

  /// The stack is measured only at every so many levels, because that takes time.
  private static final int LEVELS_UNMEASURED = 4;

  private final IdentityHashMap<BoundQuery, Integer> heights = Maps.fewByIdentity();
  private int levels;

  /// Binds a table's name, which may stand for a query with further names.
  ///
  /// @throws SqlError 54001 if these are nested too deeply
  BoundQuery relation(Supplier<BoundQuery> binding) {
    levels++;
    try {
      require(
          levels % LEVELS_UNMEASURED != 0
              || StackWalker.getInstance().walk(Stream::count) <= FRAMES_MAX);
      BoundQuery bound = binding.get();
      if (!(bound instanceof BoundQuery.Scan)) {
        int height = height(bound);
        require(height <= HEIGHT_MAX);
        heights.put(bound, height);
      }
      return bound;
    } finally {
      levels--;
    }
  }

  private int height(BoundQuery query) {
    Integer known = heights.get(query);
    if (known != null) {
      return known;
    }
    int below = 0;
    for (QueryParts.Input input : QueryParts.inputs(query)) {
      below = Math.max(below, height(input.query()));
    }
    for (BoundExpression expression : QueryParts.expressions(query)) {
      below = Math.max(below, heightOfSubqueries(expression));
    }
    return below
        + (query instanceof BoundQuery.Join || query instanceof BoundQuery.SetOperation
            ? BINARY_HEIGHT
            : 1);
  }

  /// Returns 0 for an expression without subqueries, whose depth the parser has bounded.
  private int heightOfSubqueries(BoundExpression expression) {
    if (expression instanceof BoundExpression.Subquery subquery) {
      return SUBQUERY_HEIGHT + height(subquery.query());
    }
    int below = 0;
    for (BoundExpression child : BoundTrees.children(expression)) {
      below = Math.max(below, heightOfSubqueries(child));
    }
    return below == 0 ? 0 : below + 1;
  }

  private static void require(boolean fits) {
    if (!fits) {
      throw SqlError.tooDeep()
          .withDetail("Views or WITH queries are nested too deeply.")
          .withHint("Store an intermediate result in a temporary table.");
    }
  }
}
