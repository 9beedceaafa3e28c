package io.halcyon.router.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.proto.v1.SqlExecuteRequest;
import io.halcyon.proto.v1.SqlExecuteResponse;
import io.halcyon.proto.v1.SqlGrpc;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.router.sql.SqlCall;
import io.halcyon.router.sql.SqlSessions;
import io.halcyon.rpc.ClientAddress;
import io.halcyon.sql.context.ClientConnection;

/// The public SQL service. Its methods run on event loops and never block; each session and call
/// blocks on its own thread.
final class SqlService extends SqlGrpc.SqlImplBase {
  private final SqlSessions sessions;
  private final ResponsePacker.Timer timer;

  SqlService(SqlSessions sessions) {
    this.sessions = sessions;
    this.timer = new ResponsePacker.Timer(sessions.timers());
  }

  @Override
  public void execute(SqlExecuteRequest request, StreamObserver<SqlExecuteResponse> observer) {
    Runnable cancel =
        sessions.call(
            request,
            AuthInterceptor.caller(),
            new ClientConnection(ClientAddress.remote(), ClientAddress.local()),
            TracedCalls.parent(),
            outcome -> respond(outcome, observer));
    if (observer instanceof ServerCallStreamObserver<SqlExecuteResponse> call) {
      // gRPC also calls it when the deadline passes.
      call.setOnCancelHandler(cancel);
    }
  }

  private static void respond(
      SqlCall.Outcome outcome, StreamObserver<SqlExecuteResponse> observer) {
    switch (outcome) {
      case SqlCall.Outcome.Succeeded(var response) -> {
        observer.onNext(response);
        observer.onCompleted();
      }
      case SqlCall.Outcome.Failed(var error, var partial) ->
          observer.onError(SqlStatuses.exception(error, partial));
    }
  }

  @Override
  public StreamObserver<SqlRequest> session(StreamObserver<SqlResponse> observer) {
    return SqlSessionCall.start(sessions, timer, observer);
  }
}
