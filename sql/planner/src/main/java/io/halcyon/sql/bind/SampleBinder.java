package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.ColumnUse;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.SampleFunctions;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/// Binds `TABLESAMPLE` as a filter on a hash of each row's key. Rows lie in no blocks, so `SYSTEM`
/// selects single rows as `BERNOULLI` does.
///
/// @param scope the scope of the query, whose own columns the arguments cannot reference
record SampleBinder(BindContext context, QueryBinder queries, Scope scope) {
  private static final Function AT_MOST =
      Objects.requireNonNull(Functions.exact("int8le", List.of(Types.INT8, Types.INT8)));

  static SqlError notSampled(TableRef.Relation relation) {
    return new SqlError(
        SqlState.FEATURE_NOT_SUPPORTED,
        "TABLESAMPLE clause can only be applied to tables and materialized views",
        relation.at());
  }

  /// @param rows the rows of the table that its policies admit
  /// @param reads receives the key's columns if the sample reveals their values
  BoundQuery sampled(
      BoundQuery rows, RelationDescriptor table, TableRef.Sample sample, ColumnUse reads) {
    requireMethod(sample);
    Position at = sample.at();
    BoundExpression percent = argument(sample.arguments().getFirst(), Types.FLOAT4, "TABLESAMPLE");
    Expression repeatable = sample.seed();
    List<BoundExpression> hashed = new ArrayList<>();
    hashed.add(
        repeatable == null
            ? once(
                call(
                    SampleFunctions.RANDOM_SEED,
                    new BoundExpression.Constant(at, Types.INT8, -1, context.expansion.parts())))
            : call(SampleFunctions.SEED, argument(repeatable, Types.FLOAT8, "REPEATABLE")));
    for (int index : identity(table)) {
      RelationDescriptor.Column column = table.columns().get(index);
      hashed.add(
          new BoundExpression.Column(
              at, column.type(), column.modifier(), 0, index, table.name(), column.name()));
      if (repeatable != null && !column.hidden()) {
        reads.add(index);
      }
    }
    List<BoundExpression> compared =
        List.of(
            new BoundExpression.Call(
                at, SampleFunctions.HASH, Types.INT8, -1, List.copyOf(hashed), false),
            call(SampleFunctions.THRESHOLD, percent));
    return new BoundQuery.Filter(
        rows, new BoundExpression.Call(at, AT_MOST, Types.BOOL, -1, compared, false));
  }

  /// Returns the positions of the primary key or the hidden key. While a table changes from one to
  /// the other it may have neither, and all its columns serve.
  private static List<Integer> identity(RelationDescriptor table) {
    List<Integer> all = IntStream.range(0, table.columns().size()).boxed().toList();
    List<Integer> hidden =
        Lists.filter(
            all,
            i -> {
              RelationDescriptor.Column column = table.columns().get(i);
              return column.hidden() && column.notNull() && column.type().equals(Types.UUID);
            });
    return !table.key().isEmpty()
        ? table.key()
        : hidden.isEmpty() ? Lists.filter(all, i -> !table.columns().get(i).hidden()) : hidden;
  }

  private static void requireMethod(TableRef.Sample sample) {
    String method = String.join(".", sample.method().parts());
    if (!method.matches("(pg_catalog\\.)?(bernoulli|system)")) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT,
          "tablesample method %s does not exist".formatted(method),
          sample.method().at());
    }
    if (sample.arguments().size() != 1) {
      throw new SqlError(
          SqlState.INVALID_TABLESAMPLE_ARGUMENT,
          "tablesample method %s requires 1 argument, not %d"
              .formatted(method, sample.arguments().size()),
          sample.method().at());
    }
  }

  private BoundExpression argument(Expression written, SqlType type, String construct) {
    ExpressionBinder expressions =
        new ExpressionBinder(context, new Scope(scope.outer()), Clause.FROM_FUNCTION, queries);
    BoundExpression value = context.coercion.assignable(expressions.bind(written), type, construct);
    if (DeterminismAnalyzer.isDeterministic(value)) {
      return value;
    }
    if (BoundTrees.hasColumns(value)) {
      throw SqlError.unsupported(
          "a volatile argument of TABLESAMPLE that refers to an outer query", written.at());
    }
    return once(value);
  }

  private static BoundExpression call(Function function, BoundExpression argument) {
    return new BoundExpression.Call(
        argument.at(), function, Types.INT8, -1, List.of(argument), false);
  }

  /// Returns a subquery, so that all rows see the same value.
  private static BoundExpression once(BoundExpression value) {
    BoundQuery row =
        new BoundQuery.Project(
            new BoundQuery.SingleRow(),
            List.of(new OutputColumn("", value.type(), -1)),
            List.of(value));
    return new BoundExpression.Subquery(
        value.at(), value.type(), -1, BoundExpression.Subquery.SubqueryKind.SCALAR, row);
  }
}
