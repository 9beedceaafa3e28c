package io.halcyon.sql.bind;

import io.halcyon.sql.ast.Position;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// `(a, b) IN (SELECT …)`: whether a row is among those of a query, which are first made an array.
/// Stateless.
final class RowMembership {
  private static final SqlType ROWS = Objects.requireNonNull(Types.arrayOf(Types.RECORD));
  private static final Function MEMBER =
      Function.internal(
          "in", "row_member", true, Function.Volatility.IMMUTABLE, List.of(Types.RECORD, ROWS));

  private RowMembership() {}

  static BoundExpression test(
      List<BoundExpression> fields, BoundQuery query, Coercion coercion, Position at) {
    RowFields.requireWidth(query, fields.size(), at);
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
    return new BoundExpression.Call(
        at, MEMBER, Types.BOOL, -1, List.of(RowFields.row(left, at), array), false);
  }
}
