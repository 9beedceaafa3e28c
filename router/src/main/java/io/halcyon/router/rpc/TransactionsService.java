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
import io.halcyon.router.siblings.ClusterTransactions;
import io.halcyon.router.transact.OneShots;
import io.halcyon.router.transact.SessionSink;
import io.halcyon.router.transact.TransactionDesk;
import io.halcyon.router.transact.TransactionSession;
import io.halcyon.router.transact.Transactions;
import io.halcyon.rpc.ClientAddress;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.trace.TraceSpan;
import java.util.function.LongFunction;

/// The public service of transactions. Runs on event loops; never blocks.
final class TransactionsService extends TransactionsGrpc.TransactionsImplBase {
  private final Transactions transactions;
  private final OneShots oneShots;
  private final TransactionDesk desk;
  private final ClusterTransactions everywhere;
  private final Access access;
  private final BlockingCalls blocking;
  private final KeyOperations operations;

  TransactionsService(
      Transactions transactions,
      OneShots oneShots,
      TransactionDesk desk,
      ClusterTransactions everywhere,
      Access access,
      BlockingCalls blocking,
      KeyOperations operations) {
    this.blocking = blocking;
    this.operations = operations;
    this.everywhere = everywhere;
    this.transactions = transactions;
    this.oneShots = oneShots;
    this.desk = desk;
    this.access = access;
  }

  private KeyGuard guard() {
    return access.guard(Doorkeeper.caller());
  }

  @Override
  public void execute(OneShotRequest request, StreamObserver<OneShotResponse> observer) {
    if (request.getLease() != 0 || request.hasFence()) {
      blocking.unary(request, () -> KeyOperations.uses(request), operations::execute, observer);
      return;
    }
    // Assigned before the cancel handler can run, because the callbacks of one call are serialized.
    OneShots.Running[] running = {() -> {}};
    TraceSpan span = TracedCalls.span();
    if (observer instanceof ServerCallStreamObserver<OneShotResponse> call) {
      call.setOnCancelHandler(() -> running[0].cancel());
    }
    running[0] =
        oneShots.execute(
            request,
            UnaryCalls.deadlineMillis(),
            ClientAddress.current(),
            guard(),
            new OneShots.Reply() {
              @Override
              public TraceSpan span() {
                return span;
              }

              @Override
              public void answered(OneShotResponse response) {
                observer.onNext(response);
                observer.onCompleted();
              }

              @Override
              public void failed(Failure failure) {
                observer.onError(Failures.exception(failure));
              }
            });
  }

  @Override
  public void status(TxnStatusRequest request, StreamObserver<TxnStatusResponse> observer) {
    desk.status(request, UnaryCalls.deadlineMillis(), guard(), reply(observer));
  }

  @Override
  public void listTransactions(
      ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> observer) {
    apart(observer, _ -> everywhere.list(request));
  }

  @Override
  public void getTransaction(
      GetTransactionRequest request, StreamObserver<GetTransactionResponse> observer) {
    apart(observer, millis -> everywhere.get(request, millis));
  }

  @Override
  public void abortTransaction(
      AbortTransactionRequest request, StreamObserver<AbortTransactionResponse> observer) {
    apart(observer, millis -> everywhere.abort(request, millis));
  }

  /// Computes the response on a new virtual thread. `answer` receives the milliseconds until the
  /// client's deadline.
  private static <R> void apart(StreamObserver<R> observer, LongFunction<R> answer) {
    long millis = UnaryCalls.deadlineMillis();
    TransactionDesk.Reply<R> reply = reply(observer);
    Thread.ofVirtual()
        .name("halcyon-transactions-admin")
        .start(() -> {
          try {
            reply.answered(answer.apply(millis));
          } catch (HalcyonException e) {
            reply.failed(e.failure());
          }
        });
  }

  private static <R> TransactionDesk.Reply<R> reply(StreamObserver<R> observer) {
    if (observer instanceof ServerCallStreamObserver<R> call) {
      // With a handler set, answering a call that the client has cancelled does not throw.
      call.setOnCancelHandler(() -> {});
    }
    return new TransactionDesk.Reply<>() {
      @Override
      public void answered(R response) {
        observer.onNext(response);
        observer.onCompleted();
      }

      @Override
      public void failed(Failure failure) {
        observer.onError(Failures.exception(failure));
      }
    };
  }

  @Override
  public StreamObserver<TxnRequest> session(StreamObserver<TxnResponse> observer) {
    if (!(observer instanceof ServerCallStreamObserver<TxnResponse> call)) {
      observer.onError(Failures.exception(new Failure.Internal("not a server call")));
      return new Deaf();
    }
    TransactionSession session;
    try {
      session = transactions.open(new CallSink(call), ClientAddress.current(), guard(), operations);
    } catch (HalcyonException e) {
      observer.onError(Failures.exception(e.failure()));
      return new Deaf();
    }
    call.disableAutoRequest();
    call.setOnCancelHandler(session::broken);
    // Each response allows one more request, so this bounds the number of buffered requests.
    call.request(transactions.pipelinedMax());
    return new Ear(session);
  }

  /// Passes a client's requests to its session.
  private record Ear(TransactionSession session) implements StreamObserver<TxnRequest> {
    @Override
    public void onNext(TxnRequest request) {
      session.received(TracedCalls.withParent(request));
    }

    @Override
    public void onError(Throwable thrown) {
      session.broken();
    }

    @Override
    public void onCompleted() {
      session.halfClosed();
    }
  }

  /// Ignores the requests of a call that has been rejected.
  private record Deaf() implements StreamObserver<TxnRequest> {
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
    public void more() {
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
