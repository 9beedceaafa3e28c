package io.halcyon.sql.engine.prepare;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.bound.BoundExpression.Subquery.SubqueryKind;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.CorrelationRewriter;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.SampleFunctions;
import io.halcyon.sql.plan.rule.DecorrelateByKeys;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Turns a query of one value into one that returns that value for each of many rows of parameters,
/// in their order. The query becomes a correlated subquery, whose lookups share their requests
/// (docs/internals/sql-execution.md#functions).
public final class BatchedQuery {
  private static final Position NOWHERE = new Position(0);
  private static final Set<String> UNAVOIDABLE_CLASSES =
      Set.of("08", "25", "40", "55", "57", "58", "72", "XX");

  private final Batch parameters;
  // The parameters that differ between the rows, after the row number.
  private final List<Integer> varying = new ArrayList<>();
  private final List<OutputColumn> columns = new ArrayList<>();
  private final List<Vector> values = new ArrayList<>();

  private BatchedQuery(Batch parameters) {
    this.parameters = parameters;
    var numbers = new VectorBuilder(Types.INT4.physicalType(), parameters.size());
    for (int row = 0; row < parameters.size(); row++) {
      numbers.add(row);
    }
    columns.add(new OutputColumn("", Types.INT4, -1));
    values.add(numbers.build());
  }

  /// Returns the statement, which takes the first row as its parameters. Returns null unless the
  /// parameters that differ are only compared for equality: no other plan is sure to be as good as
  /// that of each single call.
  public static @Nullable PreparedStatement of(PreparedStatement statement, Batch parameters) {
    if (statement.isTableless()
        || !statement.isPureQuery()
        || !(statement.bound() instanceof PreparedStatement.OfQuery(var query, _))) {
      return null;
    }
    // A sample is drawn once for a statement, and each call must draw its own.
    if (Lists.any(UserCalls.expressionsOf(query), BatchedQuery::drawsSample)) {
      return null;
    }
    BoundQuery batched = new BatchedQuery(parameters).forAllRows(query);
    return batched == null
        ? null
        : statement.bound(new PreparedStatement.OfQuery(batched, List.of()));
  }

  private static boolean drawsSample(BoundExpression node) {
    return switch (node) {
      case BoundExpression.Call call when call.function().equals(SampleFunctions.RANDOM_SEED) ->
          true;
      case Subquery subquery ->
          Lists.any(UserCalls.expressionsOf(subquery.query()), BatchedQuery::drawsSample);
      default -> BoundTrees.anyChild(node, BatchedQuery::drawsSample);
    };
  }

  /// Returns whether single calls may avoid an error of the statement, or raise it for another row.
  /// That excludes conflicts, cancellation and failures of the cluster.
  public static boolean mayBeAvoidable(SqlError error) {
    return !UNAVOIDABLE_CLASSES.contains(error.sqlState().substring(0, 2));
  }

  private @Nullable BoundQuery forAllRows(BoundQuery query) {
    OutputColumn result = query.columns().getFirst();
    BoundExpression one =
        SimpleExpression.withoutIdleLimit(query)
                    instanceof BoundQuery.Project(BoundQuery.SingleRow _, _, var list)
                && !BoundTrees.returnsSet(list.getFirst())
            ? list.getFirst()
            : new Subquery(NOWHERE, result.type(), result.modifier(), SubqueryKind.SCALAR, query);
    BoundExpression value = CorrelationRewriter.correlate(one, this::column);
    if (value == null || !readsByKeys(value)) {
      return null;
    }
    var number = new BoundExpression.Column(NOWHERE, Types.INT4, -1, 0, 0, "", "");
    var rows =
        new BoundQuery.Project(
            new BoundQuery.TransitionTable(
                "", columns, List.of(new Batch(parameters.size(), values))),
            List.of(result, columns.getFirst()),
            List.of(value, number));
    var order = new SortKey(BoundTrees.shift(number, 1), false, false);
    return new BoundQuery.Sort(rows, List.of(order), List.of(result));
  }

  private @Nullable BoundExpression column(BoundExpression expression, int levels) {
    if (!(expression
            instanceof BoundExpression.Parameter(var at, var type, int modifier, int number))
        || isUniform(parameters.columns().get(number - 1))) {
      return null;
    }
    if (!varying.contains(number)) {
      varying.add(number);
      columns.add(new OutputColumn("", type, modifier));
      values.add(parameters.columns().get(number - 1));
    }
    return new BoundExpression.Column(
        at, type, modifier, levels, 1 + varying.indexOf(number), "", "");
  }

  /// Equal values of other types may still differ, as `1 day` and `24 hours` do.
  @SuppressWarnings("ReferenceEquality")
  private boolean isUniform(Vector column) {
    Object first = column.get(0);
    boolean plain =
        first instanceof Long
            || first instanceof Integer
            || first instanceof Short
            || first instanceof Boolean
            || first instanceof String;
    for (int row = 1; row < parameters.size(); row++) {
      Object value = column.get(row);
      if (value != first && !(plain && value != null && value.equals(first))) {
        return false;
      }
    }
    return true;
  }

  private static boolean readsByKeys(BoundExpression node) {
    return node instanceof Subquery subquery
        ? !OuterReferences.in(subquery.query())
            || DecorrelateByKeys.of(subquery.query(), subquery.kind() == SubqueryKind.EXISTS)
                != null
        : BoundTrees.allChildren(node, BatchedQuery::readsByKeys);
  }
}
