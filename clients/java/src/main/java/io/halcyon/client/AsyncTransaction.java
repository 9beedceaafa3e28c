package io.halcyon.client;

import com.google.protobuf.ByteString;
import io.halcyon.client.rpc.TransactionStream;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.RequestId;
import io.halcyon.proto.v1.TxnAttach;
import io.halcyon.proto.v1.TxnCommit;
import io.halcyon.proto.v1.TxnDelete;
import io.halcyon.proto.v1.TxnFailed;
import io.halcyon.proto.v1.TxnGet;
import io.halcyon.proto.v1.TxnPut;
import io.halcyon.proto.v1.TxnReleaseSavepoint;
import io.halcyon.proto.v1.TxnRequest;
import io.halcyon.proto.v1.TxnResponse;
import io.halcyon.proto.v1.TxnRestart;
import io.halcyon.proto.v1.TxnRollback;
import io.halcyon.proto.v1.TxnRollbackTo;
import io.halcyon.proto.v1.TxnRows;
import io.halcyon.proto.v1.TxnSavepoint;
import io.halcyon.proto.v1.TxnScan;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction whose statements return futures. {@link Transaction} is the blocking equivalent.
///
/// The router executes statements in call order. The caller may send a statement before earlier
/// ones have completed. If a statement exceeds the client's timeout, the client closes the session,
/// which rolls the transaction back. A commit that times out is ambiguous. A commit fails if an
/// earlier write has failed. {@link TransactionContext} describes the other failures.
///
/// Futures complete on the client's event loop. Thread-safe.
public final class AsyncTransaction {
  private final Session session;
  private final String traceparent;
  private final TransactionStream stream;
  private final RequestId request;
  private final AnchorTracker anchor;
  private final Duration timeout;

  /// The transaction's router, if the caller repeats the transaction when that router is lost.
  private final OptionalInt replaceableRouter;

  /// Why the first write was not sent. The router never sees such a write, so it cannot refuse the
  /// commit.
  private final AtomicReference<@Nullable Failure> unsentWrite = new AtomicReference<>();

  AsyncTransaction(
      Session session,
      TransactionStream stream,
      RequestId request,
      AnchorTracker anchor,
      Duration timeout,
      OptionalInt replaceableRouter) {
    this.replaceableRouter = replaceableRouter;
    this.session = session;
    this.traceparent = session.traceparent();
    this.stream = stream;
    this.request = request;
    this.anchor = anchor;
    this.timeout = timeout;
  }

  /// Returns the request ID under which the cluster records the transaction's outcome.
  public RequestId request() {
    return request;
  }

  public CompletableFuture<Optional<Entry>> get(byte[] key) {
    return getAll(List.of(key)).thenApply(entries -> entries.get(0));
  }

  public CompletableFuture<List<Optional<Entry>>> getAll(List<byte[]> keys) {
    return say(
        () -> {
          TxnGet.Builder get = TxnGet.newBuilder();
          keys.forEach(key -> get.addKeys(TxnMessages.key(key)));
          return TxnRequest.newBuilder().setGet(get);
        },
        answer -> entries(answer, keys.size()));
  }

  private static List<Optional<Entry>> entries(TxnResponse answer, int count) {
    List<TxnRows.Row> rows = rows(answer).getRowsList();
    if (rows.size() != count) {
      throw TxnMessages.unexpected(rows.size() + " rows instead of " + count);
    }
    return rows.stream().map(TxnMessages::entry).toList();
  }

  private static TxnRows rows(TxnResponse answer) {
    if (!answer.hasRows()) {
      throw TxnMessages.unexpected(answer.getKindCase());
    }
    return answer.getRows();
  }

  /// Reads a range into memory, page by page, up to the scan's limit.
  public CompletableFuture<List<Entry>> scan(Scan scan) {
    if (scan.isKeysOnly() || !scan.options().equals(ReadOptions.LINEARIZABLE)) {
      return CompletableFuture.failedFuture(
          Limits.invalid("a scan in a transaction reads its snapshot, values included"));
    }
    byte[] end = scan.end();
    return page(scan, scan.start(), end == null ? new byte[0] : end, new ArrayList<>());
  }

  private CompletableFuture<List<Entry>> page(
      Scan scan, byte[] start, byte[] end, List<Entry> found) {
    int most = (int) Math.min(scan.pageSize(), scan.limit() - found.size());
    return say(
            () ->
                TxnRequest.newBuilder()
                    .setScan(
                        TxnScan.newBuilder()
                            .setStart(ByteString.copyFrom(Limits.bound(start)))
                            .setEnd(ByteString.copyFrom(Limits.bound(end)))
                            .setReverse(scan.isReverse())
                            .setLimit(most)),
            AsyncTransaction::rows)
        .thenCompose(rows -> {
          rows.getRowsList().forEach(row -> TxnMessages.entry(row).ifPresent(found::add));
          if (!rows.getMore() || rows.getRowsCount() == 0 || found.size() >= scan.limit()) {
            return CompletableFuture.completedFuture(List.copyOf(found));
          }
          byte[] last = found.get(found.size() - 1).key();
          return scan.isReverse()
              ? page(scan, start, last, found)
              : page(scan, Arrays.copyOf(last, last.length + 1), end, found);
        });
  }

  public CompletableFuture<LockResult> lock(KeyLock lock, List<byte[]> keys) {
    if (keys.isEmpty()) {
      return CompletableFuture.failedFuture(Limits.invalid("a lock needs at least one key"));
    }
    byte[] first = keys.get(0).clone();
    CompletableFuture<TxnResponse> answered =
        said(
                () -> {
                  TxnRequest.Builder message =
                      TxnRequest.newBuilder().setLock(TxnMessages.lock(lock, keys));
                  anchor.onSent(first);
                  return message;
                })
            .whenComplete((result, thrown) -> {
              if (thrown == null
                  || Failures.fromException(thrown) instanceof Failure.LockNotAvailable) {
                anchor.onLocked(first);
              }
            });
    anchor.onLockSent(answered);
    return answered.thenApply(answer -> {
      TxnRows rows = rows(answer);
      return new LockResult(
          entries(answer, keys.size() - rows.getSkippedCount()),
          rows.getSkippedList().stream().map(ByteString::toByteArray).toList());
    });
  }

  /// Writes a key that expires.
  ///
  /// @param ttl the time to live; zero means that the key never expires
  public CompletableFuture<Void> put(byte[] key, byte[] value, Duration ttl) {
    return written(
        key,
        () -> {
          TxnPut.Builder put =
              TxnPut.newBuilder()
                  .setKey(TxnMessages.key(key))
                  .setValue(ByteString.copyFrom(Limits.value(value)))
                  .setTtlMillis(Limits.ttlMillis(ttl));
          return TxnRequest.newBuilder().setPut(put);
        });
  }

  public CompletableFuture<Void> put(byte[] key, byte[] value) {
    return put(key, value, Duration.ZERO);
  }

  public CompletableFuture<Void> delete(byte[] key) {
    return written(
        key,
        () -> {
          TxnDelete.Builder delete = TxnDelete.newBuilder().setKey(TxnMessages.key(key));
          return TxnRequest.newBuilder().setDelete(delete);
        });
  }

  private CompletableFuture<Void> written(byte[] key, Supplier<TxnRequest.Builder> encoder) {
    byte[] own = key.clone();
    return done(
            () -> {
              TxnRequest.Builder message = encoder.get();
              anchor.onSent(own);
              return message;
            })
        .thenRun(() -> anchor.onWritten(own));
  }

  /// See [TransactionContext#fence].
  public CompletableFuture<Void> fence(Fence fence) {
    return done(() -> TxnRequest.newBuilder().setFence(fence.message()));
  }

  /// See [TransactionContext#attach].
  public CompletableFuture<Void> attach(byte[] key, long lease) {
    return done(() ->
        TxnRequest.newBuilder()
            .setAttach(TxnAttach.newBuilder().setKey(TxnMessages.key(key)).setLease(lease)));
  }

  public CompletableFuture<Void> savepoint(String name) {
    return done(() ->
        TxnRequest.newBuilder()
            .setSavepoint(TxnSavepoint.newBuilder().setName(Text.wellFormed(name))));
  }

  public CompletableFuture<Void> rollbackTo(String name) {
    return done(() ->
        TxnRequest.newBuilder()
            .setRollbackTo(TxnRollbackTo.newBuilder().setName(Text.wellFormed(name))));
  }

  public CompletableFuture<Void> release(String name) {
    return done(() ->
        TxnRequest.newBuilder()
            .setRelease(TxnReleaseSavepoint.newBuilder().setName(Text.wellFormed(name))));
  }

  /// Commits the transaction. Every outcome, including an abort, is a {@link CommitOutcome}. The
  /// future fails only if the call itself is invalid.
  ///
  /// @param answer stored with the commit and returned to any retry of the same request; at most 64
  ///   KiB
  public CompletableFuture<CommitOutcome> commit(byte[] answer) {
    Failure unsent = unsentWrite.get();
    if (unsent != null) {
      abandon();
      return CompletableFuture.completedFuture(new CommitOutcome.Failed(unsent));
    }
    TxnCommit.Builder commit =
        TxnCommit.newBuilder()
            .setAnswer(ByteString.copyFrom(answer))
            .setRemember(true)
            .setUnlessFailed(true);
    return anchor.known().thenCompose(ignored -> sendCommit(commit));
  }

  private CompletableFuture<CommitOutcome> sendCommit(TxnCommit.Builder commit) {
    CompletableFuture<TxnResponse> answered;
    try {
      answered = answered(TxnRequest.newBuilder().setCommit(commit));
    } catch (HalcyonException e) {
      return CompletableFuture.completedFuture(new CommitOutcome.Failed(e.failure()));
    }
    return answered.handle((response, thrown) ->
        thrown == null ? outcome(response) : unanswered(Failures.fromException(thrown)));
  }

  private CommitOutcome outcome(TxnResponse answer) {
    return switch (answer.getKindCase()) {
      case COMMITTED -> TxnMessages.committed(answer.getCommitted());
      case MUST_RESTART ->
          new CommitOutcome.MustRestart(
              TxnMessages.conflict(answer.getMustRestart().getConflict()));
      case FAILED -> refused(Failures.of(answer.getFailed().getFailure()));
      case AMBIGUOUS ->
          new CommitOutcome.Ambiguous(
              request,
              answer.getAmbiguous().getAnchor().isEmpty()
                  ? Optional.ofNullable(anchor.commitAnchor())
                  : Optional.of(answer.getAmbiguous().getAnchor().toByteArray()),
              answer.getAmbiguous().getMessage());
      case BEGUN, ROWS, DONE, ROLLED_BACK, KIND_NOT_SET ->
          unanswered(TxnMessages.unexpected(answer.getKindCase()).failure());
    };
  }

  /// A commit that was sent but got no response is ambiguous, unless no router started the session.
  /// This holds even if this attempt wrote nothing, because another attempt of the request may
  /// have.
  private CommitOutcome unanswered(Failure why) {
    return why instanceof Failure.Unsupported || stream.wasRefused()
        ? new CommitOutcome.Failed(why)
        : new CommitOutcome.Ambiguous(
            request, Optional.ofNullable(anchor.commitAnchor()), why.message());
  }

  /// `Internal` and `Ambiguous` do not rule out that the commit was applied.
  private CommitOutcome refused(Failure why) {
    return why instanceof Failure.Internal || why instanceof Failure.Ambiguous
        ? unanswered(why)
        : new CommitOutcome.Failed(why);
  }

  /// Rolls the transaction back and closes its session.
  public CompletableFuture<Void> rollback() {
    // A failure is ignored: a broken session also rolls the transaction back.
    return said(() -> TxnRequest.newBuilder().setRollback(TxnRollback.getDefaultInstance()))
        .handle((result, thrown) -> stream)
        .thenAccept(TransactionStream::close);
  }

  /// Starts a new attempt after `MustRestart`, keeping the locks of the previous attempt. The
  /// caller must then execute the statements again.
  public CompletableFuture<Void> restart() {
    unsentWrite.set(null);
    return said(() -> TxnRequest.newBuilder().setRestart(TxnRestart.getDefaultInstance()))
        .thenAccept(answer -> {
          expect(answer, TxnResponse.KindCase.BEGUN);
          anchor.onRestarted(answer.getBegun().getAnchor().toByteArray());
        });
  }

  /// Sends the begin request, which must be the first message of the session.
  CompletableFuture<Void> begin(TransactionOptions options, Optional<byte[]> decidedAt) {
    return said(
            () -> {
              var message =
                  TxnRequest.newBuilder().setBegin(TxnMessages.begin(options, request, decidedAt));
              message.getBeginBuilder().setTraceparent(traceparent);
              return message;
            })
        .thenAccept(answer -> expect(answer, TxnResponse.KindCase.BEGUN));
  }

  /// Closes the session, which rolls back uncommitted work.
  void abandon() {
    stream.close();
  }

  /// Notes that a failure was thrown to a blocking caller, which decides whether to go on.
  void thrown(Failure failure) {
    unsentWrite.updateAndGet(unsent -> failure.equals(unsent) ? null : unsent);
  }

  private CompletableFuture<Void> done(Supplier<TxnRequest.Builder> encoder) {
    return said(encoder, failure -> unsentWrite.compareAndSet(null, failure))
        .thenAccept(answer -> expect(answer, TxnResponse.KindCase.DONE));
  }

  private static void expect(TxnResponse answer, TxnResponse.KindCase kind) {
    if (answer.getKindCase() != kind) {
      throw TxnMessages.unexpected(answer.getKindCase());
    }
  }

  private <T> CompletableFuture<T> say(
      Supplier<TxnRequest.Builder> encoder, Function<TxnResponse, T> decoder) {
    return said(encoder).thenApply(decoder);
  }

  /// Sends a statement. The future fails if the router responds with a failure.
  private CompletableFuture<TxnResponse> said(Supplier<TxnRequest.Builder> encoder) {
    return said(encoder, ignored -> {});
  }

  /// @param unsent is told why the statement was not sent
  private CompletableFuture<TxnResponse> said(
      Supplier<TxnRequest.Builder> encoder, Consumer<Failure> unsent) {
    CompletableFuture<TxnResponse> answered;
    try {
      answered = answered(encoder.get());
    } catch (HalcyonException e) {
      unsent.accept(e.failure());
      return CompletableFuture.failedFuture(e);
    }
    return answered.thenApply(answer ->
        switch (answer.getKindCase()) {
          case MUST_RESTART ->
              throw new HalcyonException(
                  new Failure.MustRestart(
                      TxnMessages.conflict(answer.getMustRestart().getConflict())));
          case FAILED -> throw failed(answer.getFailed());
          case BEGUN, ROWS, DONE, COMMITTED, ROLLED_BACK, AMBIGUOUS, KIND_NOT_SET -> answer;
        });
  }

  private HalcyonException failed(TxnFailed failed) {
    if (!failed.getAnchor().isEmpty()) {
      anchor.onLocked(failed.getAnchor().toByteArray());
    }
    return new HalcyonException(Failures.of(failed.getFailure()));
  }

  /// Sends a message, and cancels the stream if no response arrives within the timeout.
  ///
  /// @throws HalcyonException if nothing was sent
  private CompletableFuture<TxnResponse> answered(TxnRequest.Builder message) {
    CompletableFuture<TxnResponse> answer = stream.send(message);
    Duration overdue = session.health().overdueAfter();
    if (replaceableRouter.isEmpty() || timeout.compareTo(overdue) <= 0) {
      cancelAfter(timeout, answer);
      return answer;
    }
    session.within(
        overdue,
        answer,
        () -> {
          cancelAfter(timeout.minus(overdue), answer);
          session
              .health()
              .abandonIfLost(
                  replaceableRouter.getAsInt(), answer, () -> stream.cancel(RouterHealth.LOST));
        });
    return answer;
  }

  private void cancelAfter(Duration wait, CompletableFuture<?> answer) {
    session.within(
        wait,
        answer,
        () ->
            stream.cancel(
                new Failure.DeadlineExceeded(
                    "a statement was not answered within " + timeout.toMillis() + " ms")));
  }
}
