package io.halcyon.router.sql;

import com.google.protobuf.CodedOutputStream;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.proto.v1.SqlExecute;
import io.halcyon.proto.v1.SqlExecuteRequest;
import io.halcyon.proto.v1.SqlParameter;
import io.halcyon.proto.v1.SqlParameterRow;
import io.halcyon.proto.v1.SqlStatement;
import io.halcyon.proto.v1.SqlValue;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// Converts the request of a unary call to the forms that sessions and transactions take.
/// Stateless.
final class CallRequests {
  private CallRequests() {}

  /// Returns the statements in order. Consecutive executions of one text with parameters form one
  /// batch, which the engine may combine.
  ///
  /// @throws SqlError 22023 if the request has both parameters and a batch
  static List<SqlExecute> statements(SqlExecuteRequest request) {
    if (request.getBatchCount() == 0) {
      return List.of(execute(request.getSql(), request.getParametersList()).build());
    }
    if (request.getParametersCount() > 0) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "a request with a batch has its parameters in the statements of the batch");
    }
    List<SqlExecute.Builder> series = new ArrayList<>();
    for (SqlStatement statement : request.getBatchList()) {
      String sql = statement.getSql().isEmpty() ? request.getSql() : statement.getSql();
      List<SqlValue> values = statement.getParametersList();
      if (!series.isEmpty() && !values.isEmpty() && series.getLast().getSql().equals(sql)) {
        series
            .getLast()
            .addMoreExecutions(SqlParameterRow.newBuilder().addAllParameters(parameters(values)));
      } else {
        series.add(execute(sql, values));
      }
    }
    return series.stream().map(SqlExecute.Builder::build).toList();
  }

  private static SqlExecute.Builder execute(String sql, List<SqlValue> values) {
    return SqlExecute.newBuilder().setSql(sql).addAllParameters(parameters(values));
  }

  private static List<SqlParameter> parameters(List<SqlValue> values) {
    return values.stream().map(CallRequests::parameter).toList();
  }

  private static SqlParameter parameter(SqlValue value) {
    SqlParameter.Builder parameter = SqlParameter.newBuilder().setType(value.getType());
    return switch (value.getKindCase()) {
      case INTEGER -> parameter.setText(Long.toString(value.getInteger())).build();
      case REAL -> parameter.setText(text(value.getReal())).build();
      case BOOLEAN -> parameter.setText(Boolean.toString(value.getBoolean())).build();
      case TEXT -> parameter.setText(value.getText()).build();
      case BINARY ->
          parameter
              .setType(value.getType() == 0 ? Types.BYTEA.oid() : value.getType())
              .setBytes(value.getBinary())
              .build();
      case KIND_NOT_SET -> parameter.build();
    };
  }

  /// A whole number has no fraction, because some languages have no other type for integers.
  private static String text(double real) {
    long whole = (long) real;
    return Double.compare(real, (double) whole) == 0 && Math.abs(real) < 1e15
        ? Long.toString(whole)
        : Double.toString(real);
  }

  /// @throws SqlError 22023 if the id has no creation time
  static RequestId id(SqlExecuteRequest request) {
    var id = request.getRequestId();
    if (id.getCreatedMillis() <= 0) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "a request id must say when the request was created (created_millis)");
    }
    return new RequestId(id.getSession(), id.getSequence(), id.getCreatedMillis());
  }

  /// Covers the whole request. Clients may encode its settings in any order.
  static RequestFingerprint fingerprint(SqlExecuteRequest request, long role) {
    byte[] content = new byte[request.getSerializedSize()];
    CodedOutputStream sorted = CodedOutputStream.newInstance(content);
    sorted.useDeterministicSerialization();
    try {
      request.writeTo(sorted);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return RequestFingerprint.of(role, RequestFingerprint.Kind.SQL, content);
  }
}
