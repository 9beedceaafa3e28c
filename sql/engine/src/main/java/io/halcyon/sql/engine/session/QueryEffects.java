package io.halcyon.sql.engine.session;

import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.function.Function;
import java.util.HashSet;
import java.util.Set;

/// Decides whether a query that calls volatile functions has an effect besides its result.
final class QueryEffects {
  /// The volatile built-in functions that change nothing.
  private static final Set<String> HARMLESS =
      Set.of(
          "clock_timestamp",
          "gen_random_uuid",
          "pg_sleep",
          "pg_sleep_for",
          "pg_sleep_until",
          "random",
          "timeofday");

  private QueryEffects() {}

  /// Every user-defined function counts as an effect, because even a stable one may notify.
  static boolean hasNone(PreparedStatement statement) {
    if (!(statement.bound() instanceof PreparedStatement.OfQuery(var query, var changes))
        || !(statement.statement() instanceof Query)
        || !changes.isEmpty()
        || statement.locksRows()
        || !UserCalls.in(query).isEmpty()) {
      return false;
    }
    Set<String> called = new HashSet<>();
    UserCalls.visit(
        query,
        expression -> {
          if (expression instanceof BoundExpression.Call call
              && call.function().volatility() == Function.Volatility.VOLATILE) {
            called.add(call.function().builtInName());
          }
        });
    return HARMLESS.containsAll(called);
  }
}
