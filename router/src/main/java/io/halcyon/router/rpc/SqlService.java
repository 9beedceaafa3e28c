package io.halcyon.router.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.SqlGrpc;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.sql.Outlet;
import io.halcyon.router.sql.SqlConversation;
import io.halcyon.router.sql.SqlSessions;
import io.halcyon.rpc.Failures;

/// The public SQL service. Its methods run on event loops and never block; each session blocks on
/// its own thread.
final class SqlService extends SqlGrpc.SqlImplBase {
  private final SqlSessions sessions;

  SqlService(SqlSessions sessions) {
    this.sessions = sessions;
  }

  @Override
  public StreamObserver<SqlRequest> session(StreamObserver<SqlResponse> observer) {
    if (!(observer instanceof ServerCallStreamObserver<SqlResponse> call)) {
      observer.onError(Failures.exception(new Failure.Internal("not a server call")));
      return new Ear(null);
    }
    PatientCall<SqlResponse> back = new PatientCall<>(call);
    call.disableAutoRequest();
    call.setOnReadyHandler(back::wake);
    SqlConversation[] opened = {null};
    call.setOnCancelHandler(() -> {
      back.gone();
      if (opened[0] != null) {
        opened[0].broken();
      }
    });
    try {
      opened[0] = sessions.open(new CallOutlet(call, back), Doorkeeper.caller());
    } catch (HalcyonException e) {
      observer.onError(Failures.exception(e.failure()));
      return new Ear(null);
    }
    call.request(SqlConversation.PIPELINED_MAX);
    return new Ear(opened[0]);
  }

  /// Passes a client's requests to its session. The session is null if the call has been rejected.
  private record Ear(@org.jspecify.annotations.Nullable SqlConversation session)
      implements StreamObserver<SqlRequest> {
    @Override
    public void onNext(SqlRequest request) {
      if (session != null) {
        session.received(TracedCalls.withParent(request));
      }
    }

    @Override
    public void onError(Throwable thrown) {
      if (session != null) {
        session.broken();
      }
    }

    @Override
    public void onCompleted() {
      if (session != null) {
        session.halfClosed();
      }
    }
  }

  private record CallOutlet(
      ServerCallStreamObserver<SqlResponse> call, PatientCall<SqlResponse> back) implements Outlet {
    @Override
    public void send(SqlResponse response) {
      back.send(response, OpenSession.shareOfThread());
    }

    @Override
    public void takeOneMore() {
      call.request(1);
    }

    @Override
    public void giveUp() {
      back.gone();
    }

    @Override
    public void complete() {
      back.complete();
    }

    @Override
    public void fail(Failure failure) {
      back.fail(failure);
    }
  }
}
