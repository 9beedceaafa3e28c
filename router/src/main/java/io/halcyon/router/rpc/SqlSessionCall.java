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
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Connects a streaming call to its SQL session. Requests arrive on the call's event loop, which
/// never blocks; the session's thread sends the responses.
final class SqlSessionCall implements StreamObserver<SqlRequest>, SqlResponseSink {
  /// Asking for requests wakes the event loop, so it is done for several at once. A power of two.
  private static final int REQUESTS_AT_ONCE = 8;

  private final ServerCallStreamObserver<SqlResponse> call;
  private final BlockingResponseStream<SqlResponse> responses;
  private final ResponsePacker packer;
  private final AtomicInteger taken = new AtomicInteger();
  private volatile boolean packs;

  /// Null if the call has been rejected. Owned by the event loop.
  private @Nullable GrpcSqlSession session;

  private SqlSessionCall(ServerCallStreamObserver<SqlResponse> call, ResponsePacker.Timer timer) {
    this.call = call;
    this.responses = new BlockingResponseStream<>(call);
    this.packer = new ResponsePacker(call::onNext, timer);
  }

  /// Opens the call's session, and returns the observer of its requests.
  static StreamObserver<SqlRequest> start(
      SqlSessions sessions, ResponsePacker.Timer timer, StreamObserver<SqlResponse> observer) {
    SqlSessionCall started =
        new SqlSessionCall((ServerCallStreamObserver<SqlResponse>) observer, timer);
    started.open(sessions);
    return started;
  }

  private void open(SqlSessions sessions) {
    call.disableAutoRequest();
    call.setOnReadyHandler(responses::wake);
    call.setOnCancelHandler(() -> {
      responses.abandon();
      disconnect();
    });
    try {
      session =
          sessions.open(
              this,
              AuthInterceptor.caller(),
              new ClientConnection(ClientAddress.remote(), ClientAddress.local()));
    } catch (HalcyonException e) {
      call.onError(Failures.exception(e.failure()));
      return;
    }
    call.request(GrpcSqlSession.PIPELINED_MAX + REQUESTS_AT_ONCE - 1);
  }

  @Override
  public void onNext(SqlRequest request) {
    if (request.getOpen().getPackResponses()) {
      packs = true;
    }
    if (session != null) {
      session.onRequest(TracedCalls.withParent(request));
    }
  }

  @Override
  public void onError(Throwable thrown) {
    disconnect();
  }

  private void disconnect() {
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

  @Override
  public void send(SqlResponse response) {
    responses.awaitReady(OpenSession.reservationOfThread());
    if (packs) {
      packer.add(response);
    } else {
      call.onNext(response);
    }
  }

  @Override
  public void requestNext() {
    if (taken.incrementAndGet() % REQUESTS_AT_ONCE == 0) {
      call.request(REQUESTS_AT_ONCE);
    }
  }

  @Override
  public void abandon() {
    responses.abandon();
  }

  @Override
  public void complete() {
    packer.flush();
    responses.complete();
  }

  @Override
  public void fail(Failure failure) {
    packer.flush();
    responses.fail(failure);
  }
}
