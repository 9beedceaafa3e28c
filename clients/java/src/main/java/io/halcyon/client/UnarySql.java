package io.halcyon.client;

import com.google.protobuf.ByteString;
import io.halcyon.client.rpc.UnaryMethod;
import io.halcyon.proto.v1.SqlExecuteRequest;
import io.halcyon.proto.v1.SqlExecuteResponse;
import io.halcyon.proto.v1.SqlParameter;
import io.halcyon.proto.v1.SqlParameterRow;
import io.halcyon.proto.v1.SqlRows;
import io.halcyon.proto.v1.SqlValue;
import io.halcyon.proto.v1.SqlValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs SQL with a request id, as unary calls that need no session. Thread-safe.
record UnarySql(Session session, SqlOptions options, Duration timeout) {
  CompletableFuture<List<SqlRow>> query(SqlRequestId id, String sql, @Nullable Object[] values) {
    return start(statement(id, sql, values), response -> rows(response.getResults(0)));
  }

  CompletableFuture<Long> update(SqlRequestId id, String sql, @Nullable Object[] values) {
    return start(statement(id, sql, values), response -> response.getResults(0).getRowCount());
  }

  CompletableFuture<long[]> batch(SqlRequestId id, String sql, List<? extends List<?>> values) {
    if (values.isEmpty()) {
      return CompletableFuture.completedFuture(new long[0]);
    }
    SqlExecuteRequest.Builder request = request(id, sql);
    for (SqlParameterRow row : new SqlBatch(values).rows()) {
      request
          .addBatchBuilder()
          .addAllParameters(row.getParametersList().stream().map(UnarySql::value).toList());
    }
    return start(
        request,
        response ->
            response.getResultsList().stream().mapToLong(each -> each.getRowCount()).toArray());
  }

  private SqlExecuteRequest.Builder statement(
      SqlRequestId id, String sql, @Nullable Object[] values) {
    SqlExecuteRequest.Builder request = request(id, sql);
    for (Object each : values) {
      request.addParameters(value(SqlParameters.of(each)));
    }
    return request;
  }

  private SqlExecuteRequest.Builder request(SqlRequestId id, String sql) {
    options.requireValidText();
    return SqlExecuteRequest.newBuilder()
        .setRequestId(Messages.requestId(id.id()))
        .setSql(Text.forSql(sql, "the statement"))
        .setUser(options.user())
        .setDatabase(options.database())
        .putAllSettings(options.settings());
  }

  private static SqlValue value(SqlParameter parameter) {
    SqlValue.Builder value = SqlValue.newBuilder().setType(parameter.getType());
    return switch (parameter.getValueCase()) {
      case TEXT -> value.setText(parameter.getText()).build();
      case BYTES -> value.setBinary(parameter.getBytes()).build();
      case VALUE_NOT_SET -> value.build();
    };
  }

  private <T> CompletableFuture<T> start(
      SqlExecuteRequest.Builder request, Function<SqlExecuteResponse, T> decoder) {
    SqlExecuteRequest message = request.build();
    SqlParameters.requireSendable(message);
    // A statement may take any time, so one attempt may use the whole timeout.
    var call = new UnaryCall<>(UnaryMethod.SQL, message, UnaryCall.Kind.BULK_WRITE, decoder);
    return session
        .observers()
        .start(CallObservers.Kind.SQL, () -> session.submitUnary(call, timeout));
  }

  private static List<SqlRow> rows(io.halcyon.proto.v1.SqlResult result) {
    SqlRows.Builder batch = SqlRows.newBuilder().setCount(result.getRowsCount());
    for (int i = 0; i < result.getColumnsCount(); i++) {
      int column = i;
      batch.addColumns(
          column(result.getRowsList().stream().map(row -> row.getValues(column)).toList()));
    }
    SqlRows built = batch.build();
    List<SqlColumn> columns = result.getColumnsList().stream().map(SqlColumn::of).toList();
    List<SqlRow> rows = new ArrayList<>();
    for (int row = 0; row < built.getCount(); row++) {
      rows.add(new SqlRow(columns, built, row));
    }
    return rows;
  }

  /// Returns values in the columnar form of a session's results, which [SqlRow] reads.
  private static SqlValues column(List<SqlValue> values) {
    BitSet nulls = new BitSet();
    for (int row = 0; row < values.size(); row++) {
      nulls.set(row, values.get(row).getKindCase() == SqlValue.KindCase.KIND_NOT_SET);
    }
    SqlValues.Builder column =
        SqlValues.newBuilder().setNulls(ByteString.copyFrom(nulls.toByteArray()));
    int present = nulls.nextClearBit(0);
    SqlValue sample = present < values.size() ? values.get(present) : SqlValue.getDefaultInstance();
    for (SqlValue value : values) {
      switch (sample.getKindCase()) {
        case INTEGER -> column.getIntegersBuilder().addValues(value.getInteger());
        case REAL -> column.getDoublesBuilder().addValues(value.getReal());
        case BOOLEAN -> column.getBooleansBuilder().addValues(value.getBoolean());
        case BINARY -> column.getBlobsBuilder().addValues(value.getBinary());
        case TEXT, KIND_NOT_SET -> column.getTextsBuilder().addValues(value.getText());
      }
    }
    return column.build();
  }
}
