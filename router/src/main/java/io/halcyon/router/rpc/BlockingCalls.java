package io.halcyon.router.rpc;

import com.google.protobuf.MessageLite;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.txn.kv.KeyCounts;
import io.halcyon.router.txn.kv.KvTransactions;
import io.halcyon.router.txn.kv.KvTransactions.Requester;
import io.halcyon.rpc.CallGuard;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.trace.CurrentSpan;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.monitor.TenantUsage;
import io.halcyon.sql.statement.CurrentTenant;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Authorizes blocking calls and serves each on a virtual thread. Thread-safe.
final class BlockingCalls {
  private static final int REQUEST_BYTES = 64;

  private final KvTransactions transactions;
  private final Access access;

  BlockingCalls(KvTransactions transactions, Access access) {
    this.transactions = transactions;
    this.access = access;
  }

  /// Serves a call with one response.
  ///
  /// @param uses supplies the key accesses to authorize; may throw for an invalid request
  <Q extends MessageLite, R> void unary(
      Q request,
      Supplier<List<KeyAccess>> uses,
      BiFunction<Q, Requester, R> work,
      StreamObserver<R> observer) {
    int bytes = REQUEST_BYTES + request.getSerializedSize();
    run(
        uses,
        (requester, usage) -> {
          long began = transactions.nowNanos();
          R response;
          try {
            response = transactions.admitted(bytes, () -> work.apply(request, requester));
          } finally {
            usage.worked(transactions.nowNanos() - began);
          }
          KeyCounts.charge(usage, request, response);
          observer.onNext(response);
        },
        observer);
  }

  /// Serves a call that sends its own responses and may wait for a long time. The limits on
  /// transactions and watches bound the number of such calls. Its time is not charged to its
  /// tenant.
  void run(Supplier<List<KeyAccess>> uses, Consumer<Requester> work, StreamObserver<?> observer) {
    run(uses, (requester, _) -> work.accept(requester), observer);
  }

  private void run(
      Supplier<List<KeyAccess>> uses,
      BiConsumer<Requester, TenantUsage> work,
      StreamObserver<?> observer) {
    if (observer instanceof ServerCallStreamObserver<?> call) {
      // With a handler set, answering a call that the client has cancelled does not throw.
      call.setOnCancelHandler(() -> {});
    }
    KeyGuard guard;
    try {
      guard = guard();
    } catch (HalcyonException e) {
      observer.onError(Failures.exception(e.failure()));
      return;
    }
    TenantUsage usage = guard.usage();
    usage.statementBegan();
    Consumer<Failure> fail =
        failure -> {
          usage.statementFailed();
          observer.onError(Failures.exception(failure));
        };
    try {
      Failure early = guard.checkRateLimit();
      if (early != null) {
        fail.accept(early);
        return;
      }
      List<KeyAccess> needed = uses.get();
      Requester requester = new Requester(guard.role(), UnaryCalls.deadlineMillis());
      TraceSpan span = TracedCalls.span();
      Runnable serve =
          () -> {
            CurrentSpan.set(span);
            try (var _ = CurrentTenant.enter(guard.tenant())) {
              serve(() -> work.accept(requester, usage), observer, fail);
            }
          };
      guard.authorize(() -> needed, () -> CallGuard.startThread("halcyon-kv", serve), fail);
    } catch (HalcyonException e) {
      fail.accept(e.failure());
    }
  }

  /// Returns the guard of the call that is being served.
  KeyGuard guard() {
    return access.guard(AuthInterceptor.caller());
  }

  private static void serve(Runnable work, StreamObserver<?> observer, Consumer<Failure> fail) {
    try {
      work.run();
      observer.onCompleted();
    } catch (HalcyonException e) {
      fail.accept(e.failure());
    }
  }
}
