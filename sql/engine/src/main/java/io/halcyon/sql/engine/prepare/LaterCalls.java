package io.halcyon.sql.engine.prepare;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.UserCalls;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the users' functions that a query may call after it has returned its first row. An
/// uncorrelated function in `FROM` or subquery runs once, so it is left out if every row needs it.
final class LaterCalls {
  private final Set<Integer> found = new HashSet<>();

  private LaterCalls() {}

  static Set<Integer> in(BoundQuery query) {
    LaterCalls calls = new LaterCalls();
    calls.add(query);
    return calls.found;
  }

  private void add(BoundQuery query) {
    switch (query) {
      case BoundQuery.Project project -> {
        add(project.input());
        project.expressions().forEach(this::add);
      }
      case BoundQuery.Filter filter -> {
        add(filter.input());
        addCondition(filter.condition());
      }
      case BoundQuery.Join join when join.kind() == BoundQuery.Join.Kind.INNER -> {
        add(join.left());
        if (join.lateral()) {
          found.addAll(UserCalls.in(join.right()));
        } else {
          add(join.right());
        }
        addCondition(join.condition());
      }
      case BoundQuery.FunctionScan _ -> {}
      default -> found.addAll(UserCalls.in(query));
    }
  }

  private void addCondition(@Nullable BoundExpression condition) {
    if (condition instanceof BoundExpression.And and) {
      and.operands().forEach(this::addCondition);
    } else if (condition != null) {
      add(condition);
    }
  }

  private void add(BoundExpression expression) {
    switch (expression) {
      case BoundExpression.Subquery subquery when !OuterReferences.in(subquery.query()) -> {}
      case BoundExpression.Call call when !call.function().isOfUsers() ->
          BoundTrees.children(call).forEach(this::add);
      default -> found.addAll(UserCalls.in(List.of(expression)));
    }
  }
}
