package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.CommonTable;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.util.IdentityHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Bounds the size that a statement has when all is written out. Views, `BETWEEN`, `IN` and the
/// tables of a `WITH` repeat what they stand for; nested, a few lines are billions of parts.
///
/// A part is an expression, or a column of a relation. For one statement; not thread-safe.
final class Expansion {
  /// Parts that take memory, beyond one for each character of the text.
  private static final long REPEATED_MAX = 250_000;

  /// However long the text is: two for each word that a statement may have.
  private static final long MADE_MAX = Runtime.getRuntime().maxMemory() / 512;

  /// Parts that are shared, and take only time: nothing cancels a walk over them.
  private static final long SHARED_MAX = 2_000_000;

  private static final Position NOWHERE = new Position(0);

  private final IdentityHashMap<CommonTable.Definition, Long> tables = new IdentityHashMap<>();
  final NestingDepth depth = new NestingDepth();
  private int characters;
  private long made;
  private long shared;

  /// Returns how many parts there are so far.
  long parts() {
    return made + shared;
  }

  /// Counts parts that are made of some place of the text.
  ///
  /// @throws SqlError 54001 if they are too many by now
  void make(long parts, Position at) {
    characters = Math.max(characters, at.offset());
    made += parts;
    require(made <= Math.min(REPEATED_MAX + characters, MADE_MAX));
  }

  /// Counts the parts of an expression that a name stands for, with those of its subqueries.
  ///
  /// @throws SqlError 54001 if they are too many by now
  BoundExpression copied(BoundExpression expression) {
    if (expression instanceof BoundExpression.Subquery subquery) {
      copied(subquery.query());
    }
    for (BoundExpression child : BoundTrees.children(expression)) {
      make(1, NOWHERE);
      var _ = copied(child);
    }
    return expression;
  }

  /// Counts the parts of a query that is written out once more.
  void copied(BoundQuery query) {
    make(1, NOWHERE);
    for (BoundExpression expression : QueryParts.expressions(query)) {
      make(1, NOWHERE);
      var _ = copied(expression);
    }
    QueryParts.inputs(query).forEach(input -> copied(input.query()));
  }

  /// Binds a table of a `WITH`; the tables that it reads count where it is read.
  CommonTable.Definition define(@Nullable Boolean materialized, Supplier<BoundQuery> binding) {
    long sharedBefore = shared;
    long before = parts();
    CommonTable.Definition table = new CommonTable.Definition(binding.get(), materialized);
    tables.put(table, parts() - before);
    shared = sharedBefore;
    return table;
  }

  /// @throws SqlError 54001 if the parts are too many with this table's
  void read(CommonTable.Definition table) {
    shared += tables.getOrDefault(table, 0L);
    require(shared <= SHARED_MAX + made);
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
