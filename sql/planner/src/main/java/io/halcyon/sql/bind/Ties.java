package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundWindow;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds `FETCH FIRST n ROWS WITH TIES` as the rows whose rank is at most `n`.
record Ties(BindContext context) {
  /// @param input the sorted rows
  BoundQuery first(BoundQuery input, BoundExpression count, @Nullable BoundExpression offset) {
    Position at = count.at();
    if (!(input instanceof BoundQuery.Sort(BoundQuery rows, List<SortKey> keys, var shown))) {
      throw SqlError.unsupported("WITH TIES after DISTINCT ON", at);
    }
    if (count instanceof BoundExpression.Constant constant && constant.value() == null) {
      throw new SqlError(
          SqlState.INVALID_ROW_COUNT_IN_LIMIT,
          "row count cannot be null in FETCH FIRST ... WITH TIES clause");
    }
    List<OutputColumn> columns = new ArrayList<>(rows.columns());
    columns.add(new OutputColumn("rank", Types.INT8, -1));
    BoundExpression rank =
        new BoundExpression.Column(at, Types.INT8, -1, 0, columns.size() - 1, "", "rank");
    BoundExpression zero = new BoundExpression.Constant(at, Types.INT8, -1, 0L);
    BoundExpression place =
        offset == null
            ? rank
            : operator(
                rank, "-", new BoundExpression.Coalesce(at, Types.INT8, -1, List.of(offset, zero)));
    BoundQuery ranked = new BoundQuery.Windows(rows, List.copyOf(columns), List.of(rank(keys, at)));
    BoundQuery kept =
        new BoundQuery.Sort(
            new BoundQuery.Filter(ranked, operator(place, "<=", count)), keys, shown);
    // A count of zero has no ties, and a negative count must raise the error of `LIMIT`.
    BoundExpression.When some =
        new BoundExpression.When(
            operator(count, ">", zero), new BoundExpression.Constant(at, Types.INT8, -1, null));
    return new BoundQuery.Limit(
        kept,
        new BoundExpression.Case(at, Types.INT8, -1, null, Coercion.SLOT, List.of(some), count),
        offset);
  }

  private BoundExpression.WindowCall rank(List<SortKey> keys, Position at) {
    Function rank =
        context.catalog.functions(List.of("pg_catalog", "rank")).stream()
            .filter(function -> function.kind() == Function.Kind.WINDOW)
            .findFirst()
            .orElseThrow();
    return new BoundExpression.WindowCall(
        at,
        rank,
        Types.INT8,
        -1,
        List.of(),
        null,
        new BoundWindow(List.of(), keys, BoundWindow.Frame.DEFAULT));
  }

  private BoundExpression operator(BoundExpression left, String symbol, BoundExpression right) {
    return context.operators.call(OperatorName.of(symbol), left, right, left.at());
  }
}
