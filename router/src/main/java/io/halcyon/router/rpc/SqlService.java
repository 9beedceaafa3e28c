package io.halcyon.router.rpc;

import io.grpc.stub.StreamObserver;
import io.halcyon.proto.v1.SqlGrpc;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.router.sql.SqlSessions;

/// The public SQL service. Its methods run on event loops and never block; each session blocks on
/// its own thread.
final class SqlService extends SqlGrpc.SqlImplBase {
  private final SqlSessions sessions;

  SqlService(SqlSessions sessions) {
    this.sessions = sessions;
  }

  @Override
  public StreamObserver<SqlRequest> session(StreamObserver<SqlResponse> observer) {
    return SqlSessionCall.start(sessions, observer);
  }
}
