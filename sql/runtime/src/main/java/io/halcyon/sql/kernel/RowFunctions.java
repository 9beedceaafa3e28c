package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The internal functions to which the binder lowers field selections and row comparisons with
/// subqueries. SQL cannot name them.
final class RowFunctions {
  private RowFunctions() {}

  static void define(KernelTable table) {
    table.twoIn(
        "row_xmin",
        (Long oid, Bytes row, SessionContext session) ->
            session.services().transaction().rowVersion(oid, row, false));
    table.twoIn(
        "row_xmax",
        (Long oid, Bytes row, SessionContext session) ->
            session.services().transaction().rowVersion(oid, row, true));
    table.any("catalog_xmin", (_, session) -> session.services().transaction().catalogVersion());
    table.typed(
        "record_field",
        types ->
            (a, _) ->
                field(
                    (Row) Objects.requireNonNull(a[0]),
                    (Integer) Objects.requireNonNull(a[1]),
                    types.result()));
    table.typed("row_member", _ -> RowSet.membership());
    table.typed("row_fields", types -> fields(Types.elementOf(types.result())));
    table.four("row_quantified", RowFunctions::quantified);
  }

  /// A row may have been created before its type was altered.
  private static @Nullable Object field(Row row, int index, SqlType wanted) {
    SqlType type = index < row.types().size() ? row.types().get(index) : Types.VOID;
    if (!type.equals(wanted) && !type.equals(Types.UNKNOWN)) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "field %d of a row is not of type %s".formatted(index + 1, wanted));
    }
    return row.values()[index];
  }

  private static @Nullable Boolean quantified(
      Row row, SqlArray others, String symbol, Boolean all) {
    boolean unknown = false;
    for (Object other : others.elements()) {
      Boolean holds = compared(row, symbol, (Row) Objects.requireNonNull(other));
      if (holds == null) {
        unknown = true;
      } else if (!holds.equals(all)) {
        return holds;
      }
    }
    return unknown ? null : all;
  }

  /// The first unequal fields decide. An earlier NULL makes an ordering comparison unknown, but not
  /// `=` or `<>`.
  private static @Nullable Boolean compared(Row left, String symbol, Row right) {
    boolean ordering = !symbol.equals("=") && !symbol.equals("<>");
    boolean unknown = false;
    for (int i = 0; i < left.values().length && !(unknown && ordering); i++) {
      Object a = left.values()[i];
      Object b = right.values()[i];
      unknown |= a == null || b == null;
      int order = a == null || b == null ? 0 : Order.of(left.types().get(i)).compare(a, b);
      if (order != 0) {
        return symbol.contains(order < 0 ? "<" : ">");
      }
    }
    return unknown ? null : symbol.contains("=");
  }

  /// Returns a function that collects one field of an array's rows. It keeps its last result,
  /// because a subquery's array is the same for all rows.
  @SuppressWarnings("ReferenceEquality") // comparing arrays would cost as much as collecting
  private static RowFunction fields(SqlType type) {
    @Nullable Object[] last = new @Nullable Object[2];
    return (arguments, _) -> {
      if (last[0] != arguments[0]) {
        SqlArray rows = (SqlArray) Objects.requireNonNull(arguments[0]);
        int index = (Integer) Objects.requireNonNull(arguments[1]);
        @Nullable Object[] values = new @Nullable Object[rows.size()];
        for (int i = 0; i < values.length; i++) {
          values[i] = rows.elements()[i] instanceof Row row ? row.values()[index] : null;
        }
        last[0] = rows;
        last[1] = SqlArray.of(type, values);
      }
      return last[1];
    };
  }
}
