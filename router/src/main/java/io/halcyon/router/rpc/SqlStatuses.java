package io.halcyon.router.rpc;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.v1.SqlErrorDetail;

/// Converts the SQL error of a unary call to a gRPC status with trailers. Stateless.
///
/// Proxies such as Istio retry `UNAVAILABLE` and `CANCELLED` by default. A call gets neither if it
/// may have committed, or if it has been stopped.
final class SqlStatuses {
  private static final Metadata.Key<String> SQLSTATE =
      Metadata.Key.of("halcyon-sqlstate", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<SqlErrorDetail> DETAIL =
      Metadata.Key.of(
          "halcyon-sql-error-bin",
          ProtoUtils.metadataMarshaller(SqlErrorDetail.getDefaultInstance()));

  private SqlStatuses() {}

  /// @param partial whether a part of the statement may have committed
  static StatusRuntimeException exception(SqlErrorDetail error, boolean partial) {
    Metadata trailers = new Metadata();
    trailers.put(SQLSTATE, error.getCode());
    trailers.put(DETAIL, error);
    String place = error.getStatement() == 0 ? "" : "statement " + error.getStatement() + ": ";
    String description = error.getCode() + ": " + place + error.getMessage();
    boolean interrupted = error.getCode().startsWith("57");
    return (partial && interrupted ? Status.Code.UNKNOWN : code(error.getCode()))
        .toStatus()
        .withDescription(description)
        .asRuntimeException(trailers);
  }

  private static Status.Code code(String sqlState) {
    return switch (sqlState) {
      case SqlState.UNIQUE_VIOLATION -> Status.Code.ALREADY_EXISTS;
      case SqlState.INSUFFICIENT_PRIVILEGE -> Status.Code.PERMISSION_DENIED;
      case SqlState.STATEMENT_COMPLETION_UNKNOWN -> Status.Code.UNKNOWN;
      case SqlState.LOCK_NOT_AVAILABLE, SqlState.ADMIN_SHUTDOWN -> Status.Code.ABORTED;
      case SqlState.QUERY_CANCELED -> Status.Code.DEADLINE_EXCEEDED;
      case SqlState.PROTOCOL_VIOLATION -> Status.Code.INVALID_ARGUMENT;
      default ->
          switch (sqlState.substring(0, 2)) {
            case "0A" -> Status.Code.UNIMPLEMENTED;
            case "22", "42" -> Status.Code.INVALID_ARGUMENT;
            case "28" -> Status.Code.UNAUTHENTICATED;
            case "3D" -> Status.Code.NOT_FOUND;
            case "40" -> Status.Code.ABORTED;
            case "53" -> Status.Code.RESOURCE_EXHAUSTED;
            case "57" -> Status.Code.UNAVAILABLE;
            case "58", "XX" -> Status.Code.INTERNAL;
            default -> Status.Code.FAILED_PRECONDITION;
          };
    };
  }
}
