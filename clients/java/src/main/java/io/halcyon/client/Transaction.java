package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.RequestId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// An explicit transaction, which the client does not retry. Prefer {@link HalcyonClient#transact},
/// which does.
///
/// ```java
/// try (Transaction txn = client.begin(TransactionOptions.DEFAULT)) {
///   txn.put("a", "1");
///   txn.put("b", "2");
///   txn.commit();
/// }
/// ```
///
/// Closing the transaction without a commit rolls it back. So does interrupting the thread while it
/// waits for a statement. Only one thread at a time may use a transaction.
public final class Transaction implements TransactionContext, AutoCloseable {
  private static final byte[] NO_ANSWER = {};

  /// The maximum number of pipelined writes. Beyond it, a write waits for earlier responses.
  private static final int UNANSWERED_MAX = 256;

  private final AsyncClient client;
  private final AsyncTransaction async;
  private final CompletableFuture<Void> begun;
  private final Deque<CompletableFuture<Void>> unanswered = new ArrayDeque<>();
  private boolean over;

  Transaction(AsyncClient client, AsyncTransaction async) {
    this(client, async, CompletableFuture.completedFuture(null));
  }

  /// @param begun the response to the begin request
  Transaction(AsyncClient client, AsyncTransaction async, CompletableFuture<Void> begun) {
    this.client = client;
    this.async = async;
    this.begun = begun;
  }

  @Override
  public AsyncTransaction async() {
    return async;
  }

  /// Returns the request ID under which the cluster records the transaction's outcome.
  public RequestId request() {
    return async.request();
  }

  @Override
  public Optional<Entry> get(byte[] key) {
    return await(async.get(key));
  }

  @Override
  public List<Optional<Entry>> getAll(List<byte[]> keys) {
    return await(async.getAll(keys));
  }

  @Override
  public List<Entry> scan(Scan scan) {
    return await(async.scan(scan));
  }

  @Override
  public LockResult lock(KeyLock lock, List<byte[]> keys) {
    return await(async.lock(lock, keys));
  }

  @Override
  public void put(byte[] key, byte[] value) {
    ahead(async.put(key, value));
  }

  @Override
  public void put(byte[] key, byte[] value, Duration ttl) {
    ahead(async.put(key, value, ttl));
  }

  @Override
  public void delete(byte[] key) {
    ahead(async.delete(key));
  }

  @Override
  public void fence(Fence fence) {
    await(async.fence(fence));
  }

  @Override
  public void attach(byte[] key, long lease) {
    await(async.attach(key, lease));
  }

  @Override
  public void savepoint(String name) {
    await(async.savepoint(name));
  }

  @Override
  public void rollbackTo(String name) {
    await(async.rollbackTo(name));
  }

  @Override
  public void release(String name) {
    await(async.release(name));
  }

  /// Pipelines a write without waiting for its response, because the router only buffers it. If the
  /// write fails, a later statement or the commit throws the failure, and nothing commits.
  private void ahead(CompletableFuture<Void> write) {
    unanswered.add(write);
    while (!unanswered.isEmpty()
        && (unanswered.size() > UNANSWERED_MAX
            || unanswered.element().isDone()
            || write.isDone())) {
      answer(unanswered.remove());
    }
  }

  /// Waits for a statement's response. Responses arrive in order, so this throws the earliest
  /// failure, which is the root cause.
  private <T> T await(CompletableFuture<T> statement) {
    try {
      T answer = answer(statement);
      writesAnswered();
      return answer;
    } catch (HalcyonException e) {
      if (begun.isCompletedExceptionally()) {
        client.await(begun);
      }
      writesAnswered();
      throw e;
    }
  }

  /// Waits for a statement other than a commit. An interrupt aborts the transaction, because the
  /// caller would never learn the statement's outcome.
  private <T> T answer(CompletableFuture<T> statement) {
    try {
      return client.awaitRead(statement);
    } catch (HalcyonException e) {
      async.thrown(e.failure());
      throw e;
    } finally {
      if (statement.isCancelled()) {
        async.abandon();
      }
    }
  }

  private void writesAnswered() {
    while (!unanswered.isEmpty()) {
      answer(unanswered.remove());
    }
  }

  /// Commits the transaction.
  ///
  /// @return the commit timestamp
  /// @throws HalcyonException with `Ambiguous` if the transaction may have committed; {@link
  ///   #tryCommit} returns what is needed to look up the outcome. After `MustRestart` or any other
  ///   failure, nothing was applied
  public HlcTimestamp commit() {
    CommitOutcome outcome = tryCommit();
    if (outcome instanceof CommitOutcome.Committed committed) {
      return committed.timestamp();
    }
    if (outcome instanceof CommitOutcome.MustRestart lost) {
      throw new HalcyonException(new Failure.MustRestart(lost.conflict()));
    }
    if (outcome instanceof CommitOutcome.Failed failed) {
      throw new HalcyonException(failed.failure());
    }
    throw new HalcyonException(new Failure.Ambiguous(((CommitOutcome.Ambiguous) outcome).detail()));
  }

  /// Commits the transaction, and returns the outcome as a value.
  public CommitOutcome tryCommit() {
    return tryCommit(NO_ANSWER);
  }

  /// @param answer the bytes to store with the commit
  CommitOutcome tryCommit(byte[] answer) {
    CompletableFuture<CommitOutcome> told = async.commit(answer);
    CommitOutcome outcome;
    try {
      outcome = client.await(told.copy());
    } catch (HalcyonException interrupted) {
      // Closing the session completes the commit's future at once, with the outcome known so far.
      async.abandon();
      outcome = told.join();
    }
    unanswered.clear(); // a failed write has already made the commit fail
    if (outcome instanceof CommitOutcome.Failed && begun.isCompletedExceptionally()) {
      client.await(begun);
    }
    over = !(outcome instanceof CommitOutcome.MustRestart);
    if (over) {
      async.abandon();
    }
    return outcome;
  }

  /// Starts a new attempt after `MustRestart`, keeping the locks of the previous attempt. The
  /// caller must then execute the statements again.
  public void restart() {
    unanswered.clear();
    answer(async.restart());
  }

  /// Rolls the transaction back.
  public void rollback() {
    over = true;
    answer(async.rollback());
  }

  /// Rolls the transaction back unless it has already ended. Does not wait for the rollback.
  @Override
  public void close() {
    if (!over) {
      over = true;
      async.abandon();
    }
  }
}
