package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Query.SetOperator;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// The operands of a chain of set operations with the same operator and column types. They form a
/// balanced tree, so thousands of operands are only a dozen levels deep. Not thread-safe.
final class SetOperands {
  private final Query.SetOperation first;
  private final List<BoundQuery> operands = new ArrayList<>();
  private List<OutputColumn> columns;
  // The number of operands up to and including that of the last operation without ALL.
  private int distinctCount;

  SetOperands(Query.SetOperation first, BoundQuery left, List<OutputColumn> columns) {
    this.first = first;
    this.columns = columns;
    operands.add(left);
  }

  /// Returns whether the next operation, with the result columns `common`, continues the chain.
  boolean accepts(Query.SetOperation next, List<OutputColumn> common) {
    return next.continues(first)
        && Lists.map(common, OutputColumn::type).equals(Lists.map(columns, OutputColumn::type))
        && IntStream.range(0, common.size())
            .allMatch(i -> common.get(i).type().collatesLike(columns.get(i).type()));
  }

  void add(Query.SetOperation next, BoundQuery right, List<OutputColumn> common) {
    operands.add(right);
    columns = common;
    distinctCount = next.all() ? distinctCount : operands.size();
  }

  /// Returns a query with the columns of the result so far.
  BoundQuery shape() {
    return new BoundQuery.Rows(columns, List.of());
  }

  BoundQuery result() {
    return switch (first.operator()) {
      case UNION -> {
        // An operation without ALL removes duplicates from all preceding operands.
        List<BoundQuery> rest = new ArrayList<>(operands.subList(distinctCount, operands.size()));
        if (distinctCount > 0) {
          BoundQuery before = appended(operands.subList(0, distinctCount - 1));
          rest.addFirst(pair(SetOperator.UNION, false, before, operands.get(distinctCount - 1)));
        }
        yield appended(rest);
      }
      case INTERSECT -> balanced(SetOperator.INTERSECT, first.all(), operands);
      case EXCEPT ->
          pair(
              SetOperator.EXCEPT,
              first.all(),
              operands.getFirst(),
              appended(operands.subList(1, operands.size())));
    };
  }

  private BoundQuery appended(List<BoundQuery> queries) {
    return balanced(SetOperator.UNION, true, queries);
  }

  private BoundQuery balanced(SetOperator operator, boolean all, List<BoundQuery> queries) {
    int half = (queries.size() + 1) / 2;
    return queries.size() == 1
        ? queries.getFirst()
        : pair(
            operator,
            all,
            balanced(operator, all, queries.subList(0, half)),
            balanced(operator, all, queries.subList(half, queries.size())));
  }

  private BoundQuery pair(SetOperator operator, boolean all, BoundQuery left, BoundQuery right) {
    return new BoundQuery.SetOperation(operator, all, left, right, columns);
  }
}
