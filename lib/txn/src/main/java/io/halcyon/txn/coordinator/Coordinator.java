package io.halcyon.txn.coordinator;

import io.halcyon.core.command.Command;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.spill.BufferedWrite;
import io.halcyon.txn.spill.SpillConfig;
import io.halcyon.txn.spill.SpillStore;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs one transaction at its router, from the first command until its intents are resolved.
///
/// {@link CoordinatorState} has its states and their transitions. A conflict, a deadlock or an
/// abort by another party fails the attempt, and `Restart` begins a new one with the same age and
/// locks. `Commit`, `Rollback` and the limits of its {@link Lifetime} end the transaction. Its
/// intents are then resolved in the background, until {@link #isFinished}. This class decides
/// whether a command may run, and {@link CommandExecutor} runs it.
///
/// A request takes effect at most once. The client chooses the request id. Of all attempts with
/// that id, on this or another router, at most one commits, and the others return its result.
/// Attempts must agree on the anchor, so a request that may be retried on another router names its
/// anchor in advance. An attempt that learns of another attempt's commit before its own commit
/// restarts once more and takes no further locks. Other transactions would keep aborting it to take
/// its locks, and it would never reach the commit that fetches the result.
///
/// Owned by one thread; not thread-safe.
public final class Coordinator {
  /// A transaction counts as a writer once it has buffered more than one part in this many of its
  /// write limit.
  private static final int WRITER_THRESHOLD_DIVISOR = 64;

  private static final long WRITER_THRESHOLD_BYTES_MAX = 4 << 20;

  /// Few enough that an event loop can buffer them in one task.
  private static final int ALLOWANCE_WRITES_MAX = 1_024;

  /// So many random keys miss a shard of half the average size once in nine million searches.
  private static final int CANDIDATES_PER_SHARD = 32;

  private static final int CANDIDATES_MAX = 1_024;

  private final CoordinatorContext context;
  private final Pusher pusher;
  private final CommandExecutor commands;
  private final Lifetime lifetime;
  // When the last regular heartbeat was sent.
  private long lastHeartbeatMillis;

  /// @param nowMillis the router's monotonic clock
  public Coordinator(CoordinatorConfig config, Routing routing, Start start, long nowMillis) {
    Attempt attempt =
        new Attempt(
            start.request(),
            start.coordinator(),
            start.anchor(),
            start.isolation(),
            config.readSpansMax(),
            start.readAt());
    this.context = new CoordinatorContext(config, routing, attempt);
    this.pusher = new Pusher(context);
    this.commands = new CommandExecutor(context, pusher);
    this.lifetime = new Lifetime(config, nowMillis);
    this.lastHeartbeatMillis = nowMillis;
  }

  /// The parameters of a new transaction.
  ///
  /// @param request the client's request id; its creation time must come from a clock close to the
  ///   nodes'
  /// @param coordinator a random number, so that attempts of different coordinators have different
  ///   ids
  /// @param anchor the anchor key, if all routers that try the request must know it in advance;
  ///   null to use the first locked or written key
  /// @param readAt the snapshot of a historical read-only transaction; 0 to let the first leader
  ///   assign one
  public record Start(
      RequestId request,
      long coordinator,
      @Nullable Key anchor,
      Isolation isolation,
      long readAt) {}

  /// Processes one input and returns the effects that the caller must execute.
  public List<Effect> step(Input input, long nowMillis) {
    CoordinatorStep step = new CoordinatorStep(nowMillis);
    boolean wasBusy = context.isBusy();
    switch (input) {
      case Input.CommandReceived received -> onCommand(step, received.command());
      case Input.ResponseReceived answered ->
          context.requests().onResponse(step, answered.call(), answered.response());
      case Input.RequestFailed undelivered ->
          context.requests().onFailure(step, undelivered.call());
      case Input.Preempted preempted -> onPreempted(preempted);
      case Input.ClientAbandoned _ -> onClientAbandoned(step);
      case Input.Tick _ -> tick(step);
    }
    if (wasBusy && !context.isBusy()) {
      lifetime.onActive(nowMillis);
    }
    return step.effects();
  }

  /// Returns how much [#buffer] accepts from now until the next command.
  public WriteAllowance writeAllowance() {
    Attempt attempt = context.attempt();
    CoordinatorConfig config = context.config();
    boolean open = context.state() instanceof CoordinatorState.Open && !attempt.hasPatch();
    return new WriteAllowance(
        open ? Math.min(ALLOWANCE_WRITES_MAX, config.writesMax() - attempt.writes().count()) : 0,
        (isWriter() ? config.writeBytesMax() : writerThresholdBytes()) - attempt.writes().bytes());
  }

  /// Buffers a write of the [#writeAllowance] without a step. If the transaction has ended
  /// meanwhile, the next command reports that.
  public void buffer(TxnCommand.Put put) {
    if (!context.hasEnded()) {
      context.attempt().write(put);
    }
  }

  /// Returns whether nothing is left to do.
  public boolean isFinished() {
    return context.hasEnded() && context.requests().isIdle();
  }

  /// Returns whether the coordinator still waits for the outcome of a call.
  public boolean isPending(long call) {
    return context.requests().isPending(call);
  }

  /// Returns the id of the current attempt.
  public TxnId id() {
    return context.attempt().id();
  }

  /// Returns the transaction with its anchor; null if no anchor is set yet.
  public @Nullable TxnRef ref() {
    return context.attempt().ref();
  }

  /// Returns the anchor that a commit would use now; null if it would need none.
  public @Nullable Key anchorOfCommit() {
    TxnRef txn = ref();
    return txn == null ? context.attempt().writes().first() : txn.anchor();
  }

  /// Returns the first of some keys that lies on a shard which the commit needs anyway: that of a
  /// write or, if there is none yet, the anchor's.
  ///
  /// @param keys supplies the keys by their index
  /// @return the key's index; 0 if a bounded search finds none
  public int chooseKey(IntFunction<Key> keys) {
    Key written = context.attempt().writes().first();
    Key beside = written == null ? anchorOfCommit() : written;
    if (beside == null) {
      return 0;
    }
    Routing routing = context.routing();
    ShardId wanted = routing.shardOf(beside);
    int count = Math.min(CANDIDATES_MAX, CANDIDATES_PER_SHARD * routing.shards().size());
    for (int i = 0; i < count; i++) {
      if (routing.shardOf(keys.apply(i)).equals(wanted)) {
        return i;
      }
    }
    return 0;
  }

  /// Returns the oldest timestamp whose versions the transaction may need; 0 if it has read
  /// nothing.
  public long oldestSnapshot() {
    return context.attempt().snapshot().oldestReadAt();
  }

  /// Returns whether a command is the first that makes the transaction a *writer*, which is subject
  /// to the (shorter) write lifetime. That happens when shards must learn and remember the request
  /// id, or when the buffered writes need significant memory. Until then the transaction blocks no
  /// other.
  public boolean becomesWriterWith(TxnCommand command) {
    WriteBuffer writes = context.attempt().writes();
    return !isWriter()
        && (command instanceof TxnCommand.Lock
            || command instanceof TxnCommand.LockFirst
            || (command instanceof TxnCommand.Prefetch prefetch && !prefetch.locks().isEmpty())
            || command instanceof TxnCommand.Restart
            || (command instanceof TxnCommand.Put && writes.bytes() > writerThresholdBytes())
            || (command instanceof TxnCommand.Commit commit
                && (writes.count() > 0 || (commit.remember() && ref() != null))));
  }

  private long writerThresholdBytes() {
    return Math.min(
        WRITER_THRESHOLD_BYTES_MAX, context.config().writeBytesMax() / WRITER_THRESHOLD_DIVISOR);
  }

  /// Returns whether a command has [made the transaction a writer][#becomesWriterWith].
  public boolean isWriter() {
    return lifetime.isWriter();
  }

  /// Returns whether the transaction is too old to lock or write.
  public boolean isPastLifetime() {
    return lifetime.isPast();
  }

  /// Assigns a new request id and restarts the lifetime. Allowed only if no client can retry the
  /// request or query its status. The transaction's earlier reads then count as another
  /// transaction's, which can only push its timestamp.
  ///
  /// @throws IllegalStateException if the transaction is already a writer
  public void reassignRequestId(RequestId request, long nowMillis) {
    if (isWriter()) {
      throw new IllegalStateException("shards may know " + id());
    }
    context.attempt().reassignRequestId(request);
    lifetime.renew(nowMillis);
  }

  /// Returns the number of restarts.
  public int restarts() {
    return context.attempt().restarts();
  }

  /// Returns whether the transaction has ended. Background cleanup may still be in progress.
  public boolean hasEnded() {
    return context.hasEnded();
  }

  /// Returns whether the transaction is known to hold its locks no longer, for another reason than
  /// a failed commit. A commit that fails has verified them, whatever its conflict.
  public boolean hasLostLocks() {
    Conflict failure = context.failure();
    return context.hasEnded()
        || context.attempt().hasLostLock()
        || (failure != null && failure.kind().losesLocks());
  }

  /// Returns whether a {@link TxnCommand.CheckReads} would have anything to validate.
  public boolean hasUncheckedReads(long upTo) {
    return !context.hasEnded() && context.attempt().hasUncheckedReads(upTo);
  }

  /// Returns whether a commit is in progress.
  public boolean committing() {
    return context.state() instanceof CoordinatorState.Committing;
  }

  /// Limits later prepares and resolutions to a quarter of an unbatched one. Other transactions
  /// wait for one at a time, which takes long where CPU is short.
  public void useSmallChunks() {
    context.useSmallChunks();
  }

  /// Sets the timeout for later lock waits; 0 restores the configured timeout.
  public void setLockTimeout(long millis) {
    context.setLockTimeout(millis);
  }

  /// Sets the command as of which later reads and locks see the transaction's writes.
  public void readAsOf(long command) {
    context.attempt().writes().readAsOf(command);
    context.attempt().deletedSpans().readAsOf(command);
  }

  /// Returns whether a commit request was sent and may still succeed. Such a commit cannot be
  /// interrupted.
  public boolean mayStillCommit() {
    return committing() && context.attempt().mayStillCommit();
  }

  /// Returns whether another attempt of the request has committed instead of this one.
  public boolean superseded() {
    return context.attempt().superseded();
  }

  /// Returns this attempt's buffered write of `key`; null if there is none. A version without a
  /// value is a deletion.
  public @Nullable Version written(Key key) {
    return context.attempt().writes().get(key);
  }

  /// Returns how many keys are written.
  public int writes() {
    return context.attempt().writes().count();
  }

  /// Returns the shards of the keys that are written; all shards once writes were spilled.
  public Set<ShardId> shardsWritten() {
    WriteBuffer writes = context.attempt().writes();
    return writes.hasSpilled()
        ? Set.copyOf(context.routing().shards())
        : writes.keys().stream()
            .map(context.routing()::shardOf)
            .collect(Collectors.toUnmodifiableSet());
  }

  /// Drops the overwritten versions that nothing needs, and returns the size of the writes that
  /// remain in memory.
  public long compactWrites(ToLongFunction<BufferedWrite> sizes) {
    return context.attempt().writes().compact(sizes);
  }

  /// Moves the buffered writes to temporary files, unless the commit has begun. Afterwards any call
  /// may block on the disk. If the store fails, its exception propagates and no write is lost.
  ///
  /// @param store may deliver a `Tick` between two appends
  /// @return the bytes of memory that all spilled writes still need
  public long spill(SpillStore store, SpillConfig config) {
    return committing() || context.attempt().intents().isPreparing() || context.hasEnded()
        ? 0
        : context.attempt().writes().spill(store, config);
  }

  /// Returns the transaction's newest writes in a range, in key order. They are valid until the
  /// next input.
  public Iterator<BufferedWrite> writesIn(Span range) {
    return hasWriteBuffer()
        ? context.attempt().writes().within(range, false)
        : Collections.emptyIterator();
  }

  /// Returns the last write of a key; null if there is none.
  public @Nullable BufferedWrite lastWrite(Key key) {
    return hasWriteBuffer() ? context.attempt().writes().last(key, Command.LATEST) : null;
  }

  /// The spill files are deleted when the transaction has finished.
  private boolean hasWriteBuffer() {
    return !(context.hasEnded() && context.attempt().writes().hasSpilled());
  }

  /// Returns the keys that the attempt has both read and written, which the next attempt would
  /// lock. Returns none if the attempt has more than `writesMax` writes, or if it may hold locks
  /// that other transactions wait for.
  public List<Key> contendedKeys(int writesMax) {
    Attempt attempt = context.attempt();
    return attempt.writes().count() > writesMax || attempt.mayHoldLocks(context.routing())
        ? List.of()
        : attempt.validatedWriteKeys();
  }

  /// Returns how many keys are locked.
  public int locks() {
    return context.attempt().lockCount();
  }

  /// Returns the first keys that have a {@link #lockMode}.
  public List<Key> lockedKeys(int limit) {
    return context.attempt().locks().first(limit);
  }

  /// Returns a key's lock mode; null if the key is not locked, or if the shards do not support all
  /// modes.
  public @Nullable LockMode lockMode(Key key) {
    return context.attempt().locks().mode(key);
  }

  /// Returns the transactions that block the command in progress; empty if it is not blocked.
  public List<TxnRef> waitsFor() {
    return context.waitsFor();
  }

  /// Returns the key whose lock the command waits for; null if it is not blocked.
  public @Nullable Key waitsOn() {
    return context.waitsFor().isEmpty() ? null : context.waitsOn();
  }

  private void onPreempted(Input.Preempted preempted) {
    Attempt attempt = context.attempt();
    boolean mayRestart = attempt.restarts() < context.config().restartsMax();
    if (mayRestart && context.state() instanceof CoordinatorState.Open) {
      // The anchor must not depend on whether the conflict was detected here or at a shard.
      Key first = attempt.writes().first();
      attempt.ensureAnchor(first == null ? preempted.key() : first);
      context.markFailed(
          Conflict.of(Conflict.Kind.WRITE_CHANGED, preempted.by(), preempted.key(), 0));
    }
  }

  private void onCommand(CoordinatorStep step, TxnCommand command) {
    if (context.isBusy()) {
      interrupt(step, command);
      return;
    }
    if (!context.attempt().allows(command)) {
      throw new IllegalStateException("not beside a patch: " + command);
    }
    lifetime.onActive(step.millis());
    if (context.state() instanceof CoordinatorState.Ended ended) {
      step.add(new Effect.ReturnResult(rejection(ended)));
      return;
    }
    context.beginCommand();
    Conflict failure = context.failure();
    if (failure != null && !mayFollowConflict(command)) {
      context.returnResult(step, new TxnResult.MustRestart(failure));
      return;
    }
    if (becomesWriterWith(command)) {
      lifetime.becomeWriter();
    }
    if (lifetime.isPast() && lifetime.isWriter()) {
      expire(
          step,
          "the transaction is too old to write or lock (router.transactions.lifetime), and was ended");
      return;
    }
    commands.execute(step, command);
    if (command instanceof TxnCommand.Restart) {
      // The next tick's heartbeat passes the inherited locks to the new attempt.
      lastHeartbeatMillis = step.millis() - context.config().heartbeatMillis();
    }
  }

  private static boolean mayFollowConflict(TxnCommand command) {
    return command instanceof TxnCommand.Restart
        || command instanceof TxnCommand.Rollback
        || command instanceof TxnCommand.CheckReads
        || command instanceof TxnCommand.VerifyLocks;
  }

  /// Handles a rollback that a closing session sends while a command is in progress. That command
  /// then returns `RolledBack`. The rollback is ignored if a commit may have happened; the commit's
  /// own result then reports the outcome.
  private void interrupt(CoordinatorStep step, TxnCommand command) {
    if (!(command instanceof TxnCommand.Rollback)) {
      throw new IllegalStateException("a statement is in progress: " + command);
    }
    if (!mayStillCommit()) {
      context.requests().cancelCommand();
      context.rollBack(step, new TxnResult.RolledBack());
    }
  }

  private void onClientAbandoned(CoordinatorStep step) {
    if (context.state() instanceof CoordinatorState.Committing committing) {
      committing.task().onClientAbandoned(step);
    }
  }

  private static TxnResult rejection(CoordinatorState.Ended ended) {
    return switch (ended) {
      case NORMALLY ->
          new TxnResult.Failed(TxnResult.Reason.INVALID, "the transaction is over", null);
      case WHILE_IDLE ->
          new TxnResult.Failed(
              TxnResult.Reason.IDLE,
              "the transaction was idle for too long and was rolled back",
              null);
    };
  }

  private void tick(CoordinatorStep step) {
    PendingRequests requests = context.requests();
    requests.tick(step);
    if (context.hasEnded()) {
      if (lifetime.isCleanupOverdue(step.millis(), requests.progressMillis())) {
        requests.cancelAll();
      }
      return;
    }
    // A transaction without locks or intents blocks no other, so it has no idle timeout.
    boolean holds =
        context.attempt().intents().isPreparing() || !context.attempt().lockShards().isEmpty();
    String overdue = lifetime.check(step.millis(), context.isBusy(), requests.progressMillis());
    TxnRef txn = ref();
    if (holds && !context.isBusy() && lifetime.isPastIdleTimeout(step.millis())) {
      lifetime.onActive(step.millis());
      context.rollBackIdle(step);
    } else if (overdue != null) {
      expire(step, overdue);
    } else if (txn != null
        && holds
        && step.millis() - lastHeartbeatMillis >= context.config().heartbeatMillis()) {
      lastHeartbeatMillis = step.millis();
      pusher.heartbeat(step, txn);
    } else if (txn != null) {
      pusher.renewWaitEdges(step, txn);
    }
  }

  private void expire(CoordinatorStep step, String why) {
    lifetime.onActive(step.millis());
    TxnRef txn = ref();
    if (context.state() instanceof CoordinatorState.Committing committing
        && txn != null
        && mayStillCommit()) {
      committing.task().finishAmbiguous(step, txn);
    } else {
      context.requests().cancelCommand();
      context.rollBack(step, new TxnResult.Failed(TxnResult.Reason.TIMEOUT, why, null));
    }
  }
}
