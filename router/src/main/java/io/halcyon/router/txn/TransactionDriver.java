package io.halcyon.router.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.router.txn.shard.RingRouting;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Effect;
import io.halcyon.txn.coordinator.Input;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.spill.SpillConfig;
import io.halcyon.txnwire.LoadClass;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Drives one transaction's coordinator, from its begin until its last intent is resolved, even
/// after the client has left. {@link ShardRequests} sends its requests.
///
/// Owned by its strand: a method is called on it unless its comment says otherwise.
public final class TransactionDriver {
  private static final Logger log = LoggerFactory.getLogger(TransactionDriver.class);

  /// The maximum bytes of keys and values that one command returns.
  public static final int READ_BYTES_MAX = 4 << 20;

  /// With more writes and locks than this, a step is too long for an event loop.
  private static final int LOOP_KEYS_MAX = 4_096;

  /// The estimated memory of a buffered write, apart from its key and value.
  private static final int WRITE_OVERHEAD_BYTES = 64;

  /// Nodes admit requests for fewer keys in any case.
  private static final int KEYS_COUNTED_AT_ONCE = 100;

  /// The callback for a command's result. Called once, on the strand.
  public interface ResultCallback {
    void onResult(TxnResult result);

    /// The transaction was rolled back from outside its coordinator.
    void onAborted(Failure failure);
  }

  /// A callback that ignores the result.
  public static final ResultCallback IGNORE_RESULT =
      new ResultCallback() {
        @Override
        public void onResult(TxnResult result) {}

        @Override
        public void onAborted(Failure failure) {}
      };

  private final Transactions transactions;
  private final TxnShardClient shards;
  private final Strand strand;
  private final RingRouting routing;
  private final Coordinator coordinator;
  private final TransactionMetadata metadata;
  private final TransactionPools.Shares shares;
  private final TransactionTimer timer;
  private final LatchHolder latchHolder;
  private final ShardRequests requests;
  private final LockWaitTracker lockWaits = new LockWaitTracker();
  private final Queue<TxnCommand.Put> queuedWrites = new ConcurrentLinkedQueue<>();
  private final long startMillis;
  private long lastCommandMillis;
  private final AtomicLong bufferedBytes = new AtomicLong();
  private @Nullable SpillFiles files;
  private boolean offloaded;
  // The locks and writes that count in its tenant's shares.
  private long countedKeys;
  private @Nullable ResultCallback pendingCallback;
  // Why the transaction was ended from outside.
  private @Nullable Failure abortReason;
  // Why the client no longer waits for the commit in progress.
  private @Nullable Failure detachReason;
  // Why the owner will submit no more commands.
  private @Nullable Failure abandonReason;
  private volatile boolean finished;
  private volatile boolean requestIdInternal;
  private volatile boolean bulk;

  TransactionDriver(
      Transactions transactions,
      TxnShardClient shards,
      Strand strand,
      RingRouting routing,
      Coordinator coordinator,
      TransactionMetadata metadata,
      TransactionPools.Shares shares) {
    this.shares = shares;
    this.transactions = transactions;
    this.shards = shards;
    this.strand = strand;
    this.routing = routing;
    this.coordinator = coordinator;
    this.metadata = metadata;
    this.timer = new TransactionTimer(transactions.events(), transactions.conflicts());
    this.requests = new ShardRequests(this, transactions, shards, routing, timer);
    this.latchHolder =
        new LatchHolder(
            transactions.latches(),
            transactions.clock(),
            transactions.events(),
            strand,
            coordinator);
    this.startMillis = transactions.millis();
    this.lastCommandMillis = startMillis;
  }

  public Strand strand() {
    return strand;
  }

  public Coordinator coordinator() {
    return coordinator;
  }

  public TransactionMetadata metadata() {
    return metadata;
  }

  public LockWaitTracker lockWaits() {
    return lockWaits;
  }

  public ShardRequests requests() {
    return requests;
  }

  /// Returns whether the coordinator has nothing left to do. Callable from any thread.
  boolean isFinished() {
    return finished;
  }

  /// Describes the transaction for logs and alerts.
  String describe() {
    return TransactionNames.describe(
        TransactionNames.of(coordinator), metadata.session(), metadata.client());
  }

  /// Returns the router's time, from which TTLs count, in milliseconds since 1970. Callable from
  /// any thread.
  public long nowMillis() {
    return transactions.clock().millis();
  }

  public long ageMillis() {
    return transactions.millis() - startMillis;
  }

  public long idleMillis() {
    return transactions.millis() - lastCommandMillis;
  }

  public boolean isBusy() {
    return pendingCallback != null;
  }

  /// Returns why the transaction was ended from outside; null if it was not.
  public @Nullable Failure abortReason() {
    return abortReason;
  }

  /// Submits a command. No other command may be in progress. The callback may run before this
  /// method returns.
  public void submit(TxnCommand command, ResultCallback callback) {
    if (pendingCallback != null) {
      throw new IllegalStateException("a statement is in progress");
    }
    bufferQueued();
    pendingCallback = callback;
    lastCommandMillis = transactions.millis();
    if (command instanceof TxnCommand.Restart) {
      shares.free(bufferedBytes.getAndSet(0));
      latchHolder.acquireThen(() -> perform(command));
      return;
    }
    if (requestIdInternal && coordinator.becomesWriterWith(command) && !coordinator.hasEnded()) {
      transactions.renameIfOld(this);
    }
    Input.Preempted conflicting =
        command instanceof TxnCommand.Commit ? latchHolder.findConflicting() : null;
    if (conflicting != null) {
      stepCoordinator(conflicting);
    }
    perform(command);
  }

  /// Queues a write that is within the coordinator's [allowance][Coordinator#writeAllowance].
  /// Callable from the session's thread.
  ///
  /// @return false if the transaction has finished
  boolean tryQueue(TxnCommand.Put put) {
    return !finished && queuedWrites.add(put);
  }

  /// Passes the queued writes to the coordinator.
  void bufferQueued() {
    if (queuedWrites.isEmpty()) {
      return;
    }
    for (TxnCommand.Put put = queuedWrites.poll(); put != null; put = queuedWrites.poll()) {
      coordinator.buffer(put);
    }
    lastCommandMillis = transactions.millis();
    offloadIfLarge();
  }

  private void offloadIfLarge() {
    long keys = (long) coordinator.writes() + coordinator.locks();
    if (!offloaded && keys > LOOP_KEYS_MAX) {
      offload();
    }
    if (!finished && Math.abs(keys - countedKeys) >= KEYS_COUNTED_AT_ONCE) {
      if (shares.addKeys(keys - countedKeys)) {
        markBulk();
      }
      countedKeys = keys;
    }
  }

  private void perform(TxnCommand command) {
    offloadIfLarge();
    if (command instanceof TxnCommand.Commit
        && coordinator.writes() > LOOP_KEYS_MAX
        && (transactions.clock().lacksCpu() || shards.isShared())) {
      coordinator.useSmallChunks();
    }
    routing.beginCommand();
    timer.onCommand(command);
    stepCoordinator(new Input.CommandReceived(command));
  }

  /// Declares that no client knows the request id, so that the id can be replaced and the lifetime
  /// can start later. Callable from any thread, before the first command.
  public void markRequestIdInternal() {
    requestIdInternal = true;
  }

  /// Declares that later requests are {@link LoadClass#BULK}. Callable from any thread.
  public void markBulk() {
    bulk = true;
  }

  /// Returns whether the transaction is large or was marked as bulk work. Callable from any thread.
  public boolean isBulk() {
    return bulk;
  }

  /// See {@link RingRouting#markKeysAsSql}.
  public void markKeysAsSql() {
    routing.markKeysAsSql();
  }

  /// Declares that all possible keys in a span have one of some tokens.
  void colocated(Span span, long... tokens) {
    routing.colocated(span, tokens);
  }

  /// Returns the memory to [#reserve] for a write.
  public static long writeBytes(Key key, @Nullable Value value) {
    return WRITE_OVERHEAD_BYTES + key.bytes().length + (value == null ? 0L : value.bytes().length);
  }

  /// Reserves write buffer memory for a write that is about to be submitted. Callable from the
  /// session's thread.
  ///
  /// @return null on success, otherwise the failure
  public @Nullable Failure reserve(long bytes) {
    Failure full = shares.reserve(bytes, bufferedBytes.get());
    if (full == null) {
      bufferedBytes.addAndGet(bytes);
      if (finished) {
        shares.free(bufferedBytes.getAndSet(0));
      }
    }
    return full;
  }

  private void offload() {
    markBulk();
    LargeTransactions large = transactions.large();
    if (large != null && !finished) {
      offloaded = true;
      strand.offload(large.workers());
    }
  }

  /// Returns the transaction's temporary files; null if it has finished, or the router has no spill
  /// space. Later tasks of the strand run on threads that may wait for the disk.
  public @Nullable SpillFiles files() {
    LargeTransactions large = transactions.large();
    if (files == null && large != null && large.space().isEnabled() && !finished) {
      files = new SpillFiles(large.space().of(shares.account()));
      offload();
    }
    return files;
  }

  /// Releases the memory of overwritten versions, and returns that of the writes in memory.
  ///
  /// @param reserved what has been reserved for the writes in memory
  public long compactWrites(long reserved) {
    if (finished || coordinator.hasEnded()) {
      return reserved;
    }
    long held = coordinator.compactWrites(write -> writeBytes(write.key(), write.value()));
    bufferedBytes.addAndGet(held - reserved);
    shares.free(reserved - held);
    return held;
  }

  /// Moves the buffered writes to the [#files], and releases their memory.
  ///
  /// @throws io.halcyon.sql.error.SqlError if the disk fails or is full; the writes then stay
  ///   buffered
  public void spill() {
    SpillFiles store = files;
    if (store == null || finished || coordinator.hasEnded()) {
      return;
    }
    // A spill occupies the strand, and a slow disk must not stop the heartbeats.
    long needed = coordinator.spill(() -> store.create(this::tick), SpillConfig.DEFAULT);
    if (!finished) {
      shares.free(bufferedBytes.getAndSet(needed) - needed);
    }
  }

  /// Rolls the transaction back, and fails the command in progress with `why`. A transaction that
  /// may have committed is only [detached][#detachCommit] from its client. One that has already
  /// ended continues its cleanup.
  ///
  /// @return whether this call rolled it back
  public boolean tryAbort(Failure why) {
    if (finished || coordinator.hasEnded()) {
      return false;
    }
    if (coordinator.mayStillCommit()) {
      detachCommit(why);
      return false;
    }
    abortReason = why;
    if (pendingCallback == null) {
      pendingCallback = IGNORE_RESULT;
    }
    stepCoordinator(new Input.CommandReceived(new TxnCommand.Rollback()));
    return true;
  }

  /// Ends the transaction for an owner that will not use it again. A commit that may have happened
  /// continues. If that commit is refused, the transaction is rolled back, because no owner would
  /// restart it.
  public void abandon(Failure why) {
    abandonReason = why;
    var _ = tryAbort(why);
  }

  /// Lets the commit in progress continue unless it has to wait for a lock. In that case the
  /// transaction is rolled back, and the commit fails with `why`.
  public void detachCommit(Failure why) {
    if (!finished && coordinator.committing()) {
      detachReason = why;
      stepCoordinator(new Input.ClientAbandoned());
    }
  }

  void tick() {
    if (!finished) {
      bufferQueued();
      stepCoordinator(new Input.Tick());
      latchHolder.tick();
      if (!coordinator.hasEnded()) {
        transactions
            .protectedTimestamps()
            .protectSnapshot(coordinator.oldestSnapshot(), this::describe);
        // A transaction whose request id is internal gets a new one when it first locks, commits or
        // writes much.
        if (coordinator.isWriter()
            || !(requestIdInternal || coordinator.isPastLifetime() || metadata.readOnly())) {
          transactions.protect(this);
        }
      }
    }
  }

  void stepCoordinator(Input input) {
    TxnResult result = null;
    routing.beginStep();
    try {
      for (Effect effect : coordinator.step(input, transactions.millis())) {
        switch (effect) {
          case Effect.Send send -> requests.send(send);
          case Effect.ReturnResult returned -> result = returned.result();
        }
      }
    } catch (InvariantViolation | RuntimeException broken) {
      onInternalError(broken);
      return;
    }
    if (result != null) {
      if (result instanceof TxnResult.MustRestart || coordinator.hasEnded()) {
        latchHolder.release();
      }
      deliverResult(result);
    }
    if (coordinator.isFinished()) {
      timer.onFinished(nanos());
      finish();
    } else if (abandonReason != null && !coordinator.mayStillCommit()) {
      var _ = tryAbort(abandonReason);
    }
  }

  private void deliverResult(TxnResult result) {
    ResultCallback callback = pendingCallback;
    pendingCallback = null;
    long now = nanos();
    timer.onResult(result, now);
    lockWaits.statementEnded(now);
    if (result instanceof TxnResult.RolledBack && abortReason == null) {
      abortReason = detachReason;
    }
    detachReason = null;
    Failure why = abortReason;
    if (callback == null) {
      return;
    }
    if (result instanceof TxnResult.RolledBack && why != null) {
      callback.onAborted(why);
    } else {
      callback.onResult(result);
    }
  }

  /// Handles a bug here or on a shard. Transactions that encounter the remaining intents and locks
  /// clean them up.
  private void onInternalError(Throwable cause) {
    log.atError().addKeyValue("txn", coordinator.id()).setCause(cause).log("transaction broken");
    boolean mayCommit = coordinator.committing();
    var txn = coordinator.ref();
    ResultCallback callback = pendingCallback;
    pendingCallback = null;
    Failure why = new Failure.Internal("the transaction failed: " + cause.getMessage());
    abortReason = why;
    latchHolder.release();
    finish();
    if (callback == null) {
      return;
    }
    if (mayCommit && txn != null) {
      callback.onResult(new TxnResult.Ambiguous(txn));
    } else {
      callback.onAborted(why);
    }
  }

  private void finish() {
    if (!finished) {
      finished = true;
      requests.onTransactionFinished();
      if (files != null) {
        files.close();
      }
      if (offloaded) {
        strand.offload(null);
      }
      shares.free(bufferedBytes.getAndSet(0));
      shares.addOpen(-1);
      if (countedKeys > 0) {
        var _ = shares.addKeys(-countedKeys);
      }
      transactions.onTransactionFinished(this);
    }
  }

  private long nanos() {
    return transactions.clock().monotonicNanos();
  }
}
