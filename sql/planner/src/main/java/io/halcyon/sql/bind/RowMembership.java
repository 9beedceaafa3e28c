package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Binds `(a, b) IN (SELECT …)` and other `ANY` or `ALL` comparisons of a row with a subquery. The
/// subquery's rows are first collected into an array. Stateless.
public final class RowMembership {
  private static final SqlType ROWS = Objects.requireNonNull(Types.arrayOf(Types.RECORD));
  private static final Function MEMBER =
      Function.internal(
          "in", "row_member", true, Function.Volatility.IMMUTABLE, List.of(Types.RECORD, ROWS));

  private static final Function QUANTIFIED =
      Function.internal(
          "any",
          "row_quantified",
          true,
          Function.Volatility.IMMUTABLE,
          List.of(Types.RECORD, ROWS, Types.TEXT, Types.BOOL));

  private RowMembership() {}

  /// @param symbol one of the six comparison operators
  /// @param query a query with one column per field
  static BoundExpression test(
      List<BoundExpression> fields,
      String symbol,
      boolean all,
      BoundQuery query,
      Coercion coercion,
      Position at) {
    List<BoundExpression> columns = RowFields.columnsOf(query, at);
    List<BoundExpression> left = new ArrayList<>();
    List<BoundExpression> right = new ArrayList<>();
    for (int i = 0; i < fields.size(); i++) {
      BoundExpression found = columns.get(i);
      List<BoundExpression> both = List.of(fields.get(i), found);
      SqlType common = coercion.commonType(both, "IN");
      left.add(coercion.toCommon(fields.get(i), common, "IN"));
      right.add(coercion.toCommon(found, common, "IN"));
    }
    BoundQuery rows = RowFields.asRows(query, right, at);
    BoundExpression array =
        new BoundExpression.Subquery(
            at, ROWS, -1, BoundExpression.Subquery.SubqueryKind.ARRAY, rows);
    BoundExpression row = RowFields.row(left, at);
    if (symbol.equals(all ? "<>" : "=")) {
      BoundExpression member =
          new BoundExpression.Call(at, MEMBER, Types.BOOL, -1, List.of(row, array), false);
      return all ? new BoundExpression.Not(at, member) : member;
    }
    List<BoundExpression> arguments =
        List.of(
            row,
            array,
            new BoundExpression.Constant(at, Types.TEXT, -1, symbol),
            new BoundExpression.Constant(at, Types.BOOL, -1, all));
    return new BoundExpression.Call(at, QUANTIFIED, Types.BOOL, -1, arguments, false);
  }

  /// Returns the implied predicate on the first field, `a IN (SELECT …)`, which can use an index.
  /// Returns null if the predicate is not a row membership test, or if its subquery must not run
  /// twice.
  public static BoundExpression.@Nullable QuantifiedArray ofFirstField(BoundExpression condition) {
    if (!(condition instanceof BoundExpression.Call(var at, var function, _, _, var operands, _)
        && function.equals(MEMBER)
        && operands.getFirst() instanceof BoundExpression.RowConstructor row
        && operands.getLast() instanceof BoundExpression.Subquery(_, _, _, var kind, var query)
        && query instanceof BoundQuery.Project(var input, _, var made)
        && made.getFirst() instanceof BoundExpression.RowConstructor found
        && DeterminismAnalyzer.isDeterministicUnderAnyPlan(input))) {
      return null;
    }
    SqlType type = row.fields().getFirst().type();
    SqlType array = type.isArray() ? null : Types.arrayOf(type);
    Operator equality = Operators.exact("=", type, type);
    Function equal = equality == null ? null : Functions.find(equality.function());
    if (array == null || equal == null) {
      return null;
    }
    BoundQuery firsts =
        new BoundQuery.Project(
            input, List.of(new OutputColumn("", type, -1)), List.of(found.fields().getFirst()));
    return new BoundExpression.QuantifiedArray(
        at,
        equal,
        false,
        row.fields().getFirst(),
        new BoundExpression.Subquery(at, array, -1, kind, firsts));
  }
}
