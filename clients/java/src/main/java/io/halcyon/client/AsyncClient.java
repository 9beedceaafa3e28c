package io.halcyon.client;

import io.halcyon.client.rpc.UnaryMethod;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.RequestId;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.proto.v1.TxnStatusRequest;
import io.halcyon.rpc.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The asynchronous API of the client: operations return futures.
///
/// Every call completes within its timeout. A future fails with a {@link HalcyonException}, whose
/// {@link Failure} determines whether the caller may retry. After `Ambiguous`, a write may or may
/// not have been applied. Each other kind of failure documents its own guarantee. Invalid arguments
/// fail the future with `Invalid`, and no request is sent.
///
/// Futures complete on the client's event loop, so callbacks must not block. Use the future's
/// `...Async` methods for callbacks that block. The caller must not modify an array argument until
/// the future completes. Thread-safe.
public final class AsyncClient {
  private final Session session;
  private final Duration timeout;

  AsyncClient(Session session, Duration timeout) {
    this.session = session;
    this.timeout = timeout;
  }

  /// Returns a view of this client with a different timeout per call.
  ///
  /// @throws IllegalArgumentException unless the timeout is 1 ms to 1 hour
  public AsyncClient withTimeout(Duration timeout) {
    return new AsyncClient(session, ClientConfig.requireTimeout(timeout));
  }

  public CompletableFuture<Optional<Entry>> get(byte[] key) {
    return get(key, ReadOptions.LINEARIZABLE).thenApply(GetResult::entry);
  }

  public CompletableFuture<Optional<Entry>> get(String key) {
    return encoding(() -> get(Text.utf8(key)));
  }

  /// Reads a key. The result includes the snapshot timestamp.
  public CompletableFuture<GetResult> get(byte[] key, ReadOptions options) {
    return submit(() -> RequestEncoders.get(key, options));
  }

  /// Reads several keys in one snapshot.
  public CompletableFuture<MultiGetResult> multiGet(List<byte[]> keys, ReadOptions options) {
    return submit(() -> RequestEncoders.multiGet(List.copyOf(keys), options));
  }

  public CompletableFuture<MultiGetResult> multiGet(List<byte[]> keys) {
    return multiGet(keys, ReadOptions.LINEARIZABLE);
  }

  /// Writes a key.
  ///
  /// @return the commit timestamp
  public CompletableFuture<HlcTimestamp> put(byte[] key, byte[] value) {
    return put(key, value, Duration.ZERO);
  }

  public CompletableFuture<HlcTimestamp> put(String key, String value) {
    return encoding(() -> put(Text.utf8(key), Text.utf8(value)));
  }

  /// Writes a key that expires.
  ///
  /// @param ttl the time to live; zero means that the key never expires
  public CompletableFuture<HlcTimestamp> put(byte[] key, byte[] value, Duration ttl) {
    return submitWrite(id -> RequestEncoders.put(key, value, ttl, id));
  }

  /// Writes a key. The options can attach it to a lease, fence the write, or request the previous
  /// value. The future fails with `WrongValue` if the lease has ended or the fencing token is
  /// stale.
  public CompletableFuture<PutResult> put(byte[] key, byte[] value, WriteOptions options) {
    return encoding(() -> submitUnary(KeyWrites.put(key, value, options, session.nextRequestId())));
  }

  public CompletableFuture<PutResult> put(String key, String value, WriteOptions options) {
    return encoding(() -> put(Text.utf8(key), Text.utf8(value), options));
  }

  /// Deletes a key. The options can fence the delete or request the previous value; a lease is
  /// `Invalid`.
  public CompletableFuture<DeleteRangeResult> delete(byte[] key, WriteOptions options) {
    return encoding(() -> submitUnary(KeyWrites.delete(key, options, session.nextRequestId())));
  }

  public CompletableFuture<DeleteRangeResult> delete(String key, WriteOptions options) {
    return encoding(() -> delete(Text.utf8(key), options));
  }

  /// Deletes all keys of a range atomically. The range may contain at most 100,000 keys.
  public CompletableFuture<DeleteRangeResult> deleteRange(KeyRange range, WriteOptions options) {
    return encoding(
        () -> submitUnary(KeyWrites.deleteRange(range, options, session.nextRequestId())));
  }

  public CompletableFuture<DeleteResult> delete(byte[] key) {
    return submitWrite(id -> RequestEncoders.delete(key, id));
  }

  public CompletableFuture<DeleteResult> delete(String key) {
    return encoding(() -> delete(Text.utf8(key)));
  }

  /// Adds to a decimal integer value; an absent key counts as zero.
  public CompletableFuture<IncrementResult> increment(byte[] key, long delta) {
    return submitWrite(id -> RequestEncoders.increment(key, delta, id));
  }

  public CompletableFuture<IncrementResult> increment(String key, long delta) {
    return encoding(() -> increment(Text.utf8(key), delta));
  }

  /// Writes several keys atomically. The keys may be on different shards.
  public CompletableFuture<BatchResult> batch(List<? extends Write> writes) {
    return submitWrite(id -> RequestEncoders.batch(List.copyOf(writes), id));
  }

  /// Runs a conditional operation, atomically.
  public CompletableFuture<ConditionalResult> conditional(Conditional conditional) {
    return submitWrite(id -> RequestEncoders.conditional(conditional, id));
  }

  /// Sets a key's value if its current value equals `expected`.
  ///
  /// @param expected the expected value, or null to require that the key is absent
  /// @return whether the value was written
  public CompletableFuture<Boolean> compareAndSet(
      byte[] key, byte @Nullable [] expected, byte[] value) {
    Condition condition =
        expected == null ? Condition.absent(key) : Condition.valueEquals(key, expected);
    return conditional(Conditional.when(condition).then(Write.put(key, value)))
        .thenApply(ConditionalResult::succeeded);
  }

  public CompletableFuture<Boolean> compareAndSet(
      String key, @Nullable String expected, String value) {
    return encoding(() ->
        compareAndSet(
            Text.utf8(key), expected == null ? null : Text.utf8(expected), Text.utf8(value)));
  }

  /// Runs a call that encodes its arguments, and turns an encoding error into a failed future.
  private static <T> CompletableFuture<T> encoding(Supplier<CompletableFuture<T>> call) {
    try {
      return call.get();
    } catch (HalcyonException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Reads one page of a scan.
  ///
  /// @param pageToken the token of the previous page; empty for the first page
  public CompletableFuture<ScanPage> scanPage(Scan scan, byte[] pageToken) {
    return submit(() -> RequestEncoders.scan(scan, pageToken));
  }

  /// Runs a whole transaction in one request; see {@link Program}.
  public CompletableFuture<ProgramResult> execute(Program program) {
    return encoding(() -> {
      boolean writes = program.writes();
      OneShotRequest message =
          ProgramMessages.request(
              program, writes ? Optional.of(session.nextRequestId()) : Optional.empty());
      UnaryCall.Kind kind = writes ? UnaryCall.Kind.PROGRAM : UnaryCall.Kind.READ;
      return submitUnary(
          new UnaryCall<>(UnaryMethod.EXECUTE, message, kind, ProgramMessages::result));
    });
  }

  /// Runs a program. The options can fence it, or attach every key that it puts to a lease. The
  /// future fails with `WrongValue` if the lease has ended or the fencing token is stale.
  /// Requesting previous values is `Invalid`.
  public CompletableFuture<ProgramResult> execute(Program program, WriteOptions options) {
    return encoding(
        () -> submitUnary(KeyWrites.execute(program, options, session.nextRequestId())));
  }

  /// Begins an explicit transaction, on another router if one fails. The client does not retry the
  /// transaction itself.
  public CompletableFuture<AsyncTransaction> begin(TransactionOptions options) {
    return new FailoverRun<>(
            session,
            timeout,
            (router, left) -> begin(options, router, left),
            AsyncTransaction::abandon)
        .start();
  }

  private CompletableFuture<AsyncTransaction> begin(
      TransactionOptions options, int router, Duration within) {
    if (session.isClosed()) {
      return CompletableFuture.failedFuture(new HalcyonException(Session.CLOSED));
    }
    Optional<byte[]> anchor = Optional.ofNullable(options.anchor());
    Begun begun = beginAhead(options, session.nextRequestId(), anchor, router, timeout, false);
    AsyncTransaction transaction = begun.transaction();
    CompletableFuture<AsyncTransaction> answer = begun.answer().thenApply(ignored -> transaction);
    if (session.health().count() > 1) {
      session.within(
          within,
          answer,
          () ->
              answer.completeExceptionally(
                  new HalcyonException(
                      new Failure.DeadlineExceeded("the router did not begin the transaction"))));
    }
    // Also covers cancellation: the caller never gets the transaction, so it cannot close it.
    var ignored =
        answer.whenComplete((result, failed) -> {
          if (failed != null) {
            transaction.abandon();
          }
        });
    return answer;
  }

  /// A transaction that accepts statements, and the response to its begin request. That response
  /// arrives before all others.
  record Begun(AsyncTransaction transaction, CompletableFuture<Void> answer) {}

  /// Begins a transaction without waiting for the response.
  ///
  /// @param retried whether the caller repeats the transaction if its router is lost
  Begun beginAhead(
      TransactionOptions options,
      RequestId request,
      Optional<byte[]> anchor,
      int router,
      Duration timeout,
      boolean retried) {
    AsyncTransaction transaction =
        new AsyncTransaction(
            session,
            session.transactions().open(router),
            request,
            new AnchorTracker(anchor.orElse(null)),
            timeout,
            retried ? OptionalInt.of(router) : OptionalInt.empty());
    return new Begun(transaction, transaction.begin(options, anchor));
  }

  /// Runs a transaction with retries on a new thread; see {@link HalcyonClient#transact}.
  public <T> CompletableFuture<T> transact(
      TransactionOptions options, Function<TransactionContext, T> body) {
    CompletableFuture<T> future = new CompletableFuture<>();
    Threads.start(
        "halcyon-transact",
        session.inCallersTrace(() -> {
          try {
            future.complete(new TransactRun<>(session, this, options, body).run());
          } catch (RuntimeException | Error e) {
            future.completeExceptionally(e);
          }
        }));
    return future;
  }

  /// Looks up whether a transaction committed.
  ///
  /// @param anchor the transaction's anchor key, whose shard holds the transaction record
  /// @return empty if no attempt has committed yet; an attempt in flight may still commit
  public CompletableFuture<Optional<CommitOutcome.Committed>> transactionStatus(
      RequestId request, byte[] anchor) {
    return new FailoverRun<>(
            session,
            timeout,
            (router, left) -> status(request, anchor, router, left),
            ignored -> {})
        .start();
  }

  CompletableFuture<Optional<CommitOutcome.Committed>> status(
      RequestId request, byte[] anchor, int router, Duration timeout) {
    TxnStatusRequest message =
        TxnStatusRequest.newBuilder()
            .setRequestId(Messages.requestId(request))
            .setAnchor(TxnMessages.key(anchor))
            .build();
    return session
        .transactions()
        .status(router, message, Math.max(1, timeout.toMillis()))
        .thenApply(response ->
            switch (response.getKindCase()) {
              case COMMITTED -> Optional.of(TxnMessages.committed(response.getCommitted()));
              case UNDECIDED -> Optional.empty();
              case KIND_NOT_SET -> throw TxnMessages.unexpected(response.getKindCase());
            });
  }

  Duration timeout() {
    return timeout;
  }

  private <Q, R, T> CompletableFuture<T> submitUnary(UnaryCall<Q, R, T> call) {
    return session
        .observers()
        .start(CallObservers.Kind.KV, () -> session.submitUnary(call, timeout));
  }

  private <T> CompletableFuture<T> submitWrite(Function<RequestId, Request<T>> encoder) {
    return submit(() -> encoder.apply(session.nextRequestId()));
  }

  private <T> CompletableFuture<T> submit(Supplier<Request<T>> encoder) {
    return session.observers().start(CallObservers.Kind.KV, () -> session.submit(encoder, timeout));
  }

  /// Waits for a write. An interrupt fails with `Ambiguous`, because the write may have been
  /// applied.
  ///
  /// @throws HalcyonException a new exception with the caller's stack trace and the original as its
  ///   cause
  /// @throws IllegalStateException if called on the event loop, where waiting would deadlock
  <T> T await(CompletableFuture<T> future) {
    return await(session, future);
  }

  static <T> T await(Session session, CompletableFuture<T> future) {
    return await(
        session, future, new Failure.Ambiguous("interrupted while waiting for the answer"));
  }

  /// Waits for a call that commits nothing. An interrupt fails with `Unavailable`.
  <T> T awaitRead(CompletableFuture<T> future) {
    return await(
        session, future, new Failure.Unavailable("interrupted while waiting for the answer"));
  }

  private static <T> T await(Session session, CompletableFuture<T> future, Failure interrupted) {
    if (session.inLoop() && !future.isDone()) {
      throw new IllegalStateException(
          "a synchronous call inside a future's callback would block the client; chain futures");
    }
    try {
      return future.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof HalcyonException failed) {
        throw new HalcyonException(failed.failure(), failed);
      }
      if (e.getCause() instanceof SqlException failed) {
        throw failed.onThisThread();
      }
      throw new HalcyonException(new Failure.Internal("call failed: " + e.getCause()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      if (future.cancel(false)) {
        throw new HalcyonException(interrupted, e);
      }
      return await(session, future, interrupted); // it completed concurrently
    }
  }
}
