package io.halcyon.router.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.sql.GrpcSqlSession;
import io.halcyon.router.sql.SqlResponseSink;
import io.halcyon.router.sql.SqlSessions;
import io.halcyon.rpc.ClientAddress;
import io.halcyon.rpc.Failures;
import io.halcyon.sql.context.ClientConnection;

/// Connects a streaming call to its SQL session. Runs on event loops and never blocks.
final class SqlSessionCall {
  private SqlSessionCall() {}

  /// Opens the call's session, and returns the observer of its requests.
  static StreamObserver<SqlRequest> start(
      SqlSessions sessions, StreamObserver<SqlResponse> observer) {
    if (!(observer instanceof ServerCallStreamObserver<SqlResponse> call)) {
      observer.onError(Failures.exception(new Failure.Internal("not a server call")));
      return new RequestListener(null);
    }
    BlockingResponseStream<SqlResponse> responses = new BlockingResponseStream<>(call);
    call.disableAutoRequest();
    call.setOnReadyHandler(responses::wake);
    GrpcSqlSession[] opened = {null};
    call.setOnCancelHandler(() -> {
      responses.abandon();
      if (opened[0] != null) {
        opened[0].onDisconnect();
      }
    });
    try {
      opened[0] =
          sessions.open(
              new CallSink(call, responses),
              AuthInterceptor.caller(),
              new ClientConnection(ClientAddress.remote(), ClientAddress.local()));
    } catch (HalcyonException e) {
      observer.onError(Failures.exception(e.failure()));
      return new RequestListener(null);
    }
    call.request(GrpcSqlSession.PIPELINED_MAX);
    return new RequestListener(opened[0]);
  }

  /// Passes a client's requests to its session. The session is null if the call has been rejected.
  private record RequestListener(@org.jspecify.annotations.Nullable GrpcSqlSession session)
      implements StreamObserver<SqlRequest> {
    @Override
    public void onNext(SqlRequest request) {
      if (session != null) {
        session.onRequest(TracedCalls.withParent(request));
      }
    }

    @Override
    public void onError(Throwable thrown) {
      if (session != null) {
        session.onDisconnect();
      }
    }

    @Override
    public void onCompleted() {
      if (session != null) {
        session.onHalfClose();
      }
    }
  }

  private record CallSink(
      ServerCallStreamObserver<SqlResponse> call, BlockingResponseStream<SqlResponse> responses)
      implements SqlResponseSink {
    @Override
    public void send(SqlResponse response) {
      responses.send(response, OpenSession.reservationOfThread());
    }

    @Override
    public void requestNext() {
      call.request(1);
    }

    @Override
    public void abandon() {
      responses.abandon();
    }

    @Override
    public void complete() {
      responses.complete();
    }

    @Override
    public void fail(Failure failure) {
      responses.fail(failure);
    }
  }
}
