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

/// Limits the nesting depth of views and CTEs. The parser limits the depth of each definition, but
/// definitions reference each other, and every later phase recurses over the whole query. One
/// instance per statement; not thread-safe.
final class NestingDepth {
  /// The approximate tree height, in query nodes, that a 1 MB stack allows for planning and
  /// execution.
  private static final int HEIGHT_MAX = 800;

  /// The stack usage of these node kinds, relative to other nodes.
  private static final int BINARY_HEIGHT = 2;

  private static final int SUBQUERY_HEIGHT = 4;

  /// The approximate number of frames that a 1 MB stack allows for binding.
  private static final int FRAMES_MAX = 4_000;

  /// The interval, in levels, at which the stack depth is measured. Measuring is slow.
  private static final int LEVELS_UNMEASURED = 4;

  private final IdentityHashMap<BoundQuery, Integer> heights = Maps.fewByIdentity();
  private int levels;

  /// Binds a relation name, which may expand to a query that references further relations.
  ///
  /// @throws SqlError 54001 if the nesting is too deep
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
