package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.CommonTable;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import java.util.IdentityHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Limits the size of a statement after expansion. Views, `BETWEEN`, `IN` and common table
/// expressions duplicate their operands, so a few nested lines can expand to billions of parts.
///
/// A part is an expression or a column of a relation. For one statement; not thread-safe.
final class ExpansionLimit {
  /// The limit on allocated parts, in addition to one for each character of the text.
  private static final long REPEATED_MAX = 250_000;

  /// The absolute limit on allocated parts: two for each token that a statement may have.
  private static final long ALLOCATED_MAX = Runtime.getRuntime().maxMemory() / 512;

  /// The limit on shared parts. They cost only time, but a traversal of them cannot be cancelled.
  private static final long SHARED_MAX = 2_000_000;

  private static final Position NOWHERE = new Position(0);

  private final IdentityHashMap<CommonTable.Definition, Long> tables = new IdentityHashMap<>();
  final NestingDepth depth = new NestingDepth();
  private int characters;
  private long allocated;
  private long shared;

  /// Returns the number of parts so far.
  long parts() {
    return allocated + shared;
  }

  /// Counts parts that are allocated for a position in the text.
  ///
  /// @throws SqlError 54001 if the limit is exceeded
  void countAllocated(long parts, Position at) {
    characters = Math.max(characters, at.offset());
    allocated += parts;
    require(allocated <= Math.min(REPEATED_MAX + characters, ALLOCATED_MAX));
  }

  /// Counts the parts of an expression that replaces a name, including its subqueries.
  ///
  /// @throws SqlError 54001 if the limit is exceeded
  BoundExpression countCopy(BoundExpression expression) {
    if (expression instanceof BoundExpression.Subquery subquery) {
      countCopy(subquery.query());
    }
    for (BoundExpression child : BoundTrees.children(expression)) {
      countAllocated(1, NOWHERE);
      var _ = countCopy(child);
    }
    return expression;
  }

  /// Counts the parts of a query that is duplicated.
  void countCopy(BoundQuery query) {
    countAllocated(1, NOWHERE);
    for (BoundExpression expression : QueryParts.expressions(query)) {
      countAllocated(1, NOWHERE);
      var _ = countCopy(expression);
    }
    QueryParts.inputs(query).forEach(input -> countCopy(input.query()));
  }

  /// Binds a common table expression (CTE). The CTEs that it reads are counted wherever it is read.
  CommonTable.Definition define(@Nullable Boolean materialized, Supplier<BoundQuery> binding) {
    long sharedBefore = shared;
    long before = parts();
    CommonTable.Definition table = new CommonTable.Definition(binding.get(), materialized);
    tables.put(table, parts() - before);
    shared = sharedBefore;
    return table;
  }

  /// @throws SqlError 54001 if this table's parts exceed the limit
  void read(CommonTable.Definition table) {
    shared += tables.getOrDefault(table, 0L);
    require(shared <= SHARED_MAX + allocated);
  }

  private static void require(boolean fits) {
    if (!fits) {
      throw new SqlError(SqlState.STATEMENT_TOO_COMPLEX, "statement is too complex")
          .withDetail(
              "The statement is too large after expanding its views, WITH queries, BETWEEN and "
                  + "IN.")
          .withHint("Store repeatedly used results in a temporary table.");
    }
  }
}
