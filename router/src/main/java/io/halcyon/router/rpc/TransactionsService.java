package io.halcyon.router.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.AbortTransactionRequest;
import io.halcyon.proto.v1.AbortTransactionResponse;
import io.halcyon.proto.v1.GetTransactionRequest;
import io.halcyon.proto.v1.GetTransactionResponse;
import io.halcyon.proto.v1.ListTransactionsRequest;
import io.halcyon.proto.v1.ListTransactionsResponse;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.TransactionsGrpc;
import io.halcyon.proto.v1.TxnRequest;
import io.halcyon.proto.v1.TxnResponse;
import io.halcyon.proto.v1.TxnStatusRequest;
import io.halcyon.proto.v1.TxnStatusResponse;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.lease.KeyOperations;
import io.halcyon.router.peers.ClusterTransactions;
import io.halcyon.router.txn.admin.TransactionAdmin;
import io.halcyon.router.txn.kv.ProgramExecutor;
import io.halcyon.router.txn.kv.SessionSink;
import io.halcyon.router.txn.kv.TransactionSession;
import io.halcyon.router.txn.kv.TransactionSessions;
import io.halcyon.rpc.CallGuard;
import io.halcyon.rpc.ClientAddress;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.trace.TraceSpan;
import java.util.function.LongFunction;

/// The public service of transactions. Runs on event loops; never blocks.
final class TransactionsService extends TransactionsGrpc.TransactionsImplBase {
  private final TransactionSessions sessions;
  private final ProgramExecutor programExecutor;
  private final TransactionAdmin transactionAdmin;
  private final ClusterTransactions clusterTransactions;
  private final Access access;
  private final BlockingCalls blocking;
  private final KeyOperations operations;

  TransactionsService(
      TransactionSessions sessions,
      ProgramExecutor programExecutor,
      TransactionAdmin transactionAdmin,
      ClusterTransactions clusterTransactions,
      Access access,
      BlockingCalls blocking,
      KeyOperations operations) {
    this.blocking = blocking;
    this.operations = operations;
    this.clusterTransactions = clusterTransactions;
    this.sessions = sessions;
    this.programExecutor = programExecutor;
    this.transactionAdmin = transactionAdmin;
    this.access = access;
  }

  private KeyGuard guard() {
    return access.guard(AuthInterceptor.caller());
  }

  @Override
  public void execute(OneShotRequest request, StreamObserver<OneShotResponse> observer) {
    if (request.getLease() != 0 || request.hasFence()) {
      blocking.unary(request, () -> KeyOperations.uses(request), operations::execute, observer);
      return;
    }
    // Assigned before the cancel handler can run, because the callbacks of one call are serialized.
    ProgramExecutor.Running[] running = {() -> {}};
    TraceSpan span = TracedCalls.span();
    if (observer instanceof ServerCallStreamObserver<OneShotResponse> call) {
      call.setOnCancelHandler(() -> running[0].cancel());
    }
    running[0] =
        programExecutor.execute(
            request,
            UnaryCalls.deadlineMillis(),
            ClientAddress.current(),
            guard(),
            new ProgramExecutor.Reply() {
              @Override
              public TraceSpan span() {
                return span;
              }

              @Override
              public void onResponse(OneShotResponse response) {
                observer.onNext(response);
                observer.onCompleted();
              }

              @Override
              public void onFailure(Failure failure) {
                observer.onError(Failures.exception(failure));
              }
            });
  }

  @Override
  public void status(TxnStatusRequest request, StreamObserver<TxnStatusResponse> observer) {
    transactionAdmin.status(request, UnaryCalls.deadlineMillis(), guard(), reply(observer));
  }

  @Override
  public void listTransactions(
      ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> observer) {
    runOnVirtualThread(observer, _ -> clusterTransactions.list(request));
  }

  @Override
  public void getTransaction(
      GetTransactionRequest request, StreamObserver<GetTransactionResponse> observer) {
    runOnVirtualThread(observer, millis -> clusterTransactions.get(request, millis));
  }

  @Override
  public void abortTransaction(
      AbortTransactionRequest request, StreamObserver<AbortTransactionResponse> observer) {
    runOnVirtualThread(observer, millis -> clusterTransactions.abort(request, millis));
  }

  /// Computes the response on a new virtual thread. `answer` receives the milliseconds until the
  /// client's deadline.
  private static <R> void runOnVirtualThread(StreamObserver<R> observer, LongFunction<R> answer) {
    long millis = UnaryCalls.deadlineMillis();
    TransactionAdmin.Reply<R> reply = reply(observer);
    CallGuard.startThread(
        "halcyon-transactions-admin",
        () -> {
          try {
            reply.onResponse(answer.apply(millis));
          } catch (HalcyonException e) {
            reply.onFailure(e.failure());
          }
        });
  }

  private static <R> TransactionAdmin.Reply<R> reply(StreamObserver<R> observer) {
    if (observer instanceof ServerCallStreamObserver<R> call) {
      // With a handler set, answering a call that the client has cancelled does not throw.
      call.setOnCancelHandler(() -> {});
    }
    return new TransactionAdmin.Reply<>() {
      @Override
      public void onResponse(R response) {
        observer.onNext(response);
        observer.onCompleted();
      }

      @Override
      public void onFailure(Failure failure) {
        observer.onError(Failures.exception(failure));
      }
    };
  }

  @Override
  public StreamObserver<TxnRequest> session(StreamObserver<TxnResponse> observer) {
    if (!(observer instanceof ServerCallStreamObserver<TxnResponse> call)) {
      observer.onError(Failures.exception(new Failure.Internal("not a server call")));
      return new IgnoringListener();
    }
    TransactionSession session;
    try {
      session = sessions.open(new CallSink(call), ClientAddress.current(), guard(), operations);
    } catch (HalcyonException e) {
      observer.onError(Failures.exception(e.failure()));
      return new IgnoringListener();
    }
    call.disableAutoRequest();
    call.setOnCancelHandler(session::onDisconnect);
    // Each response allows one more request, so this bounds the number of buffered requests.
    call.request(sessions.pipelinedMax());
    return new RequestListener(session);
  }

  /// Passes a client's requests to its session.
  private record RequestListener(TransactionSession session) implements StreamObserver<TxnRequest> {
    @Override
    public void onNext(TxnRequest request) {
      session.onRequest(TracedCalls.withParent(request));
    }

    @Override
    public void onError(Throwable thrown) {
      session.onDisconnect();
    }

    @Override
    public void onCompleted() {
      session.onHalfClose();
    }
  }

  /// Ignores the requests of a call that has been rejected.
  private record IgnoringListener() implements StreamObserver<TxnRequest> {
    @Override
    public void onNext(TxnRequest request) {}

    @Override
    public void onError(Throwable thrown) {}

    @Override
    public void onCompleted() {}
  }

  private record CallSink(ServerCallStreamObserver<TxnResponse> call) implements SessionSink {
    @Override
    public void send(TxnResponse response) {
      call.onNext(response);
    }

    @Override
    public void requestNext() {
      call.request(1);
    }

    @Override
    public void complete() {
      call.onCompleted();
    }

    @Override
    public void end(Failure failure) {
      call.onError(Failures.exception(failure));
    }
  }
}
