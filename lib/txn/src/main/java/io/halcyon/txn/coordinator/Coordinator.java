package io.halcyon.txn.coordinator;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.spill.SpillConfig;
import io.halcyon.txn.spill.SpillStore;
import io.halcyon.txn.spill.SpilledWrites;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs one transaction at its router, from the first command until its intents are resolved.
///
/// | state | command or event | next |
/// |---|---|---|
/// | open | reads, locks, puts, savepoints | open |
/// | open | `Commit` | ended: `Committed`, `Failed`, `Ambiguous`; or must restart |
/// | open, committing | `Deserted`, while waiting for a lock | ended: `RolledBack` |
/// | open | conflict, deadlock, or abort by another party | must restart: `MustRestart` |
/// | must restart | `Restart` | open, a new attempt with the same age and locks |
/// | open, must restart | `Rollback` | ended: `RolledBack` |
/// | open, must restart | idle timeout or lifetime exceeded | ended |
/// | open, older than its lifetime | a command that [makes it a writer][#engagedBy] | ended |
/// | ended | anything | ended; intents are resolved in the background until {@link #finished} |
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
  /// Cleanup continues for at least this many heartbeat intervals, even with a short lifetime. By
  /// then other transactions would take it over.
  private static final int TIDYING_BEATS = 10;

  /// The longest wait for an unresponsive shard, even with a long lifetime.
  private static final long UNANSWERED_MILLIS_MAX = 300_000;

  /// A transaction counts as a writer once it has buffered more than one part in this many of its
  /// write limit.
  private static final int SMALL_PART = 64;

  private static final long SMALL_BYTES_MAX = 4 << 20;

  /// Locks are not spilled to disk, either here or at the leaders.
  private static final int LOCKS_MAX = 2_000_000;

  private final Desk desk;
  private final Pusher pusher;
  private final Refresher refresher;
  private long bornMillis;
  private long saidMillis;
  private long beatMillis;
  private boolean idled;
  private boolean engaged;
  // Whether the transaction is older than the lifetime of a writer.
  private boolean aged;
  private @Nullable CommitTask committing;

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
    this.desk = new Desk(config, routing, attempt);
    this.pusher = new Pusher(desk);
    this.refresher = new Refresher(desk, pusher);
    this.bornMillis = nowMillis;
    this.saidMillis = nowMillis;
    this.beatMillis = nowMillis;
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
    Turn turn = new Turn(nowMillis);
    boolean wasBusy = desk.busy();
    switch (input) {
      case Input.Said said -> said(turn, said.statement());
      case Input.Answered answered ->
          desk.calls().answered(turn, answered.call(), answered.response());
      case Input.Undelivered undelivered -> desk.calls().undelivered(turn, undelivered.call());
      case Input.Outrun outrun -> outrun(outrun);
      case Input.Deserted _ -> desert(turn);
      case Input.Tick _ -> tick(turn);
    }
    if (wasBusy && !desk.busy()) {
      saidMillis = nowMillis; // waiting for a result does not count as idle
    }
    return turn.effects();
  }

  /// Buffers a write without a step, if the step would only buffer it and return `Done`.
  ///
  /// @return false if nothing was done; the caller must then submit the write as a command
  public boolean tryBuffer(Statement.Put put, long nowMillis) {
    Attempt attempt = desk.attempt();
    Value value = put.value();
    long bytes = Pieces.size(put.key()) + (value == null ? 0 : value.bytes().length);
    boolean open = engaged && !aged && !desk.busy() && !desk.over() && attempt.doomed() == null;
    boolean fits =
        attempt.writes().count() < desk.config().writesMax()
            && attempt.writes().bytes() + bytes <= desk.config().writeBytesMax();
    if (!open || !fits || !attempt.admits(put)) {
      return false;
    }
    saidMillis = nowMillis;
    attempt.write(put);
    return true;
  }

  /// Returns whether nothing is left to do.
  public boolean finished() {
    return desk.over() && desk.calls().idle();
  }

  /// Returns whether the coordinator still waits for the outcome of a call.
  public boolean awaits(long call) {
    return desk.calls().awaits(call);
  }

  /// Returns the id of the current attempt.
  public TxnId id() {
    return desk.attempt().id();
  }

  /// Returns the transaction with its anchor; null if no anchor is set yet.
  public @Nullable TxnRef ref() {
    return desk.attempt().ref();
  }

  /// Returns the anchor that a commit would use now; null if it would need none.
  public @Nullable Key anchorOfCommit() {
    TxnRef txn = ref();
    return txn == null ? desk.attempt().writes().first() : txn.anchor();
  }

  /// Returns the oldest timestamp whose versions the transaction may need; 0 if it has read
  /// nothing.
  public long oldestSnapshot() {
    return desk.attempt().oldestReadAt();
  }

  /// Returns whether a command is the first that makes the transaction a *writer*, which is subject
  /// to the (shorter) write lifetime. That happens when shards must learn and remember the request
  /// id, or when the buffered writes need significant memory. Until then the transaction blocks no
  /// other.
  public boolean engagedBy(Statement statement) {
    WriteBuffer writes = desk.attempt().writes();
    return !engaged
        && (statement instanceof Statement.Lock
            || (statement instanceof Statement.Prefetch prefetch && !prefetch.locks().isEmpty())
            || statement instanceof Statement.Restart
            || (statement instanceof Statement.Put
                && writes.bytes()
                    > Math.min(SMALL_BYTES_MAX, desk.config().writeBytesMax() / SMALL_PART))
            || (statement instanceof Statement.Commit commit
                && (writes.count() > 0 || (commit.remember() && ref() != null))));
  }

  /// Returns whether a command has [made the transaction a writer][#engagedBy].
  public boolean engaged() {
    return engaged;
  }

  /// Returns whether the transaction is too old to lock or write.
  public boolean aged() {
    return aged;
  }

  /// Assigns a new request id and restarts the lifetime. Allowed only if no client can retry the
  /// request or query its status. The transaction's earlier reads then count as another
  /// transaction's, which can only push its timestamp.
  ///
  /// @throws IllegalStateException if the transaction is already a writer
  public void rename(RequestId request, long nowMillis) {
    if (engaged) {
      throw new IllegalStateException("shards may know " + id());
    }
    desk.attempt().rename(request);
    bornMillis = nowMillis;
    aged = false;
  }

  /// Returns the number of restarts.
  public int restarts() {
    return desk.attempt().restarts();
  }

  /// Returns whether the transaction has ended. Background cleanup may still be in progress.
  public boolean over() {
    return desk.over();
  }

  /// Returns whether a commit is in progress.
  public boolean committing() {
    return desk.busy() && committing != null;
  }

  /// Sets the timeout for later lock waits; 0 restores the configured timeout.
  public void lockTimeout(long millis) {
    desk.lockTimeout(millis);
  }

  /// Returns whether a commit request was sent and may still succeed. Such a commit cannot be
  /// interrupted.
  public boolean decisionOpen() {
    return committing() && desk.attempt().decisionOpen();
  }

  /// Returns whether another attempt of the request has committed instead of this one.
  public boolean superseded() {
    return desk.attempt().superseded();
  }

  /// Returns this attempt's buffered write of `key`; null if there is none. A version without a
  /// value is a deletion.
  public @Nullable Version written(Key key) {
    return desk.attempt().writes().get(key);
  }

  /// Returns how many keys are written.
  public int writes() {
    return desk.attempt().writes().count();
  }

  /// Returns the shards of the keys that are written; all shards once writes were spilled.
  public Set<ShardId> shardsWritten() {
    WriteBuffer writes = desk.attempt().writes();
    return writes.hasSpilled()
        ? Set.copyOf(desk.routing().shardsOf(SpilledWrites.ALL_KEYS))
        : writes.keys().stream()
            .map(desk.routing()::shardOf)
            .collect(Collectors.toUnmodifiableSet());
  }

  /// Moves the buffered writes to temporary files, unless the commit has begun. Afterwards any call
  /// may block on the disk. If the store fails, its exception propagates and no write is lost.
  ///
  /// @param store may deliver a `Tick` between two appends
  /// @return the bytes of memory that all spilled writes still need
  public long spill(SpillStore store, SpillConfig config) {
    return committing != null || desk.over() ? 0 : desk.attempt().writes().spill(store, config);
  }

  /// Returns the least key of a span that the transaction has written; null if there is none.
  public @Nullable Key firstWrittenIn(Span span) {
    // The spill files are deleted when the transaction has finished.
    WriteBuffer writes = desk.attempt().writes();
    return desk.over() && writes.hasSpilled() ? null : writes.firstIn(span);
  }

  /// Returns the keys that the attempt has both read and written, which the next attempt would
  /// lock. Returns none if the attempt has more than `writesMax` writes, or if it may hold locks
  /// that other transactions wait for.
  public List<Key> contested(int writesMax) {
    Attempt attempt = desk.attempt();
    return attempt.writes().count() > writesMax || attempt.mayHoldLocks(desk.routing())
        ? List.of()
        : attempt.basedWrites();
  }

  /// Returns how many keys are locked.
  public int locks() {
    return Math.max(desk.attempt().reads().locks(), desk.attempt().locks().count());
  }

  /// Returns the first keys that have a {@link #lockMode}.
  public List<Key> lockedKeys(int limit) {
    return desk.attempt().locks().first(limit);
  }

  /// Returns a key's lock mode; null if the key is not locked, or if the shards do not support all
  /// modes.
  public @Nullable LockMode lockMode(Key key) {
    return desk.attempt().locks().mode(key);
  }

  /// Returns the transactions that block the command in progress; empty if it is not blocked.
  public List<TxnRef> waitsFor() {
    return desk.waitsFor();
  }

  /// Returns the key whose lock the command waits for; null if it is not blocked.
  public @Nullable Key waitsOn() {
    return desk.waitsFor().isEmpty() ? null : desk.waitsOn();
  }

  private void outrun(Input.Outrun outrun) {
    Attempt attempt = desk.attempt();
    boolean mayRestart = attempt.restarts() < desk.config().restartsMax();
    if (mayRestart && !desk.busy() && attempt.doomed() == null) {
      // The anchor must not depend on whether the conflict was detected here or at a shard.
      Key first = attempt.writes().first();
      attempt.anchoredAt(first == null ? outrun.key() : first);
      attempt.doom(Conflict.of(Conflict.Kind.WRITE_CHANGED, outrun.by(), outrun.key(), 0));
    }
  }

  private void said(Turn turn, Statement statement) {
    if (desk.busy()) {
      interrupt(turn, statement);
      return;
    }
    if (!desk.attempt().admits(statement)) {
      throw new IllegalStateException("not beside a patch: " + statement);
    }
    saidMillis = turn.millis();
    desk.begins();
    if (desk.over()) {
      overAlready(turn);
      return;
    }
    Conflict doom = desk.attempt().doomed();
    boolean wayOut =
        statement instanceof Statement.Restart || statement instanceof Statement.Rollback;
    if (doom != null && !wayOut) {
      desk.tell(turn, new Answer.MustRestart(doom));
      return;
    }
    engaged |= engagedBy(statement);
    if (aged && engaged) {
      expire(
          turn,
          "the transaction is too old to write or lock (router.transactions.lifetime), and was ended");
    } else {
      perform(turn, statement);
    }
  }

  /// Handles a rollback that a closing session sends while a command is in progress. That command
  /// then returns `RolledBack`. The rollback is ignored if a commit may have happened; the commit's
  /// own result then reports the outcome.
  private void interrupt(Turn turn, Statement statement) {
    if (!(statement instanceof Statement.Rollback)) {
      throw new IllegalStateException("a statement is in progress: " + statement);
    }
    if (!decisionOpen()) {
      desk.calls().cancelStatement();
      desk.undo(turn, new Answer.RolledBack());
    }
  }

  private void desert(Turn turn) {
    if (committing != null && desk.busy()) {
      committing.desert(turn);
    }
  }

  private void overAlready(Turn turn) {
    Answer.Reason reason = idled ? Answer.Reason.IDLE : Answer.Reason.INVALID;
    String detail =
        idled
            ? "the transaction was idle for too long and was rolled back"
            : "the transaction is over";
    desk.tell(turn, new Answer.Failed(reason, detail, null));
  }

  private void perform(Turn turn, Statement statement) {
    Attempt attempt = desk.attempt();
    switch (statement) {
      case Statement.Get get -> get(turn, get);
      case Statement.Scan scan -> {
        newSnapshot();
        new ReadTask(desk, pusher).scan(turn, scan);
      }
      case Statement.Ranges ranges -> {
        newSnapshot();
        new ReadTask(desk, pusher).ranges(turn, ranges);
      }
      case Statement.Lock lock when attempt.superseded() -> {
        newSnapshot();
        new ReadTask(desk, pusher).insteadOf(turn, lock);
      }
      case Statement.Lock _ when locks() >= LOCKS_MAX -> {
        String why = "a transaction may lock " + LOCKS_MAX + " keys; split it";
        desk.undo(turn, new Answer.Failed(Answer.Reason.TOO_LARGE, why, null));
      }
      case Statement.Lock lock ->
          new LockTask(
                  desk,
                  pusher,
                  refresher,
                  lock,
                  true,
                  (next, rows, skipped) ->
                      desk.tell(
                          next,
                          new Answer.Locked(attempt.readAt(), List.copyOf(rows.values()), skipped)))
              .start(turn);
      case Statement.Prefetch prefetch -> new PrefetchTask(desk).start(turn, prefetch);
      case Statement.EndPrefetch _ -> {
        desk.releaseSpeculative(turn);
        desk.tell(turn, new Answer.Done());
      }
      case Statement.Put put -> put(turn, put);
      case Statement.Presume presume -> {
        attempt.presume(presume.keys());
        desk.tell(turn, new Answer.Done());
      }
      case Statement.Patch patch -> {
        attempt.patch(patch.key());
        put(turn, new Statement.Put(patch.key(), patch.patch(), false, patch.patch() != null));
      }
      case Statement.NewSnapshot _ -> {
        attempt.beginsSnapshot();
        desk.tell(turn, new Answer.Done());
      }
      case Statement.SwapSnapshot swap ->
          desk.tell(turn, new Answer.Rows(attempt.swapSnapshot(swap.to()), List.of(), false));
      case Statement.Advance advance -> advance(turn, advance.to());
      case Statement.Savepoint savepoint -> {
        attempt.writes().savepoint(savepoint.name());
        attempt.locks().savepoint();
        desk.tell(turn, new Answer.Done());
      }
      case Statement.RollbackTo back -> rollbackTo(turn, back);
      case Statement.ReleaseSavepoint release -> releaseSavepoint(turn, release.name());
      case Statement.Commit commit -> {
        desk.releaseSpeculative(turn);
        CommitTask task = new CommitTask(desk, pusher, refresher, commit);
        committing = task;
        task.start(turn);
      }
      case Statement.Rollback _ -> {
        desk.undo(turn, new Answer.RolledBack());
      }
      case Statement.Restart _ -> {
        desk.releaseSpeculative(turn);
        committing = null;
        if (attempt.superseded()) {
          desk.release(turn);
          attempt.lockShards().clear();
        }
        attempt.restart();
        desk.tell(turn, new Answer.Done());
      }
    }
  }

  private void rollbackTo(Turn turn, Statement.RollbackTo back) {
    Attempt attempt = desk.attempt();
    desk.releaseSpeculative(turn);
    int depth = attempt.writes().depthOf(back.name());
    if (!attempt.writes().rollbackTo(back.name())) {
      noSuchSavepoint(turn, back.name());
    } else if (back.unlocks()) {
      Map<Key, @Nullable LockMode> kept = attempt.locks().rollbackTo(depth);
      kept.forEach((key, mode) -> {
        attempt.rows().unlocked(key);
        if (mode == null || mode == LockMode.KEY_SHARED) {
          attempt.unlocked(key);
        }
      });
      new UnlockTask(desk, Calls.Scope.STATEMENT, next -> desk.tell(next, new Answer.Done()))
          .start(turn, kept);
    } else {
      attempt.locks().release(depth + 1);
      desk.tell(turn, new Answer.Done());
    }
  }

  private void releaseSavepoint(Turn turn, String name) {
    int depth = desk.attempt().writes().depthOf(name);
    if (desk.attempt().writes().release(name)) {
      desk.attempt().locks().release(depth);
      desk.tell(turn, new Answer.Done());
    } else {
      noSuchSavepoint(turn, name);
    }
  }

  private void noSuchSavepoint(Turn turn, String name) {
    String why = "savepoint \"" + name + "\" does not exist";
    desk.tell(turn, new Answer.Failed(Answer.Reason.INVALID, why, null));
  }

  /// Under `READ_COMMITTED`, gives the command its own snapshot unless reads share one.
  private void newSnapshot() {
    if (desk.attempt().isolation() == Isolation.READ_COMMITTED
        && !desk.attempt().sharesSnapshots()) {
      desk.attempt().readAt(0);
    }
  }

  private void advance(Turn turn, long to) {
    Attempt attempt = desk.attempt();
    attempt.beginsSnapshot();
    boolean stays = attempt.isolation() == Isolation.SNAPSHOT && attempt.hasRead();
    if (stays || attempt.readAt() == 0 || attempt.readAt() >= to) {
      desk.tell(turn, new Answer.Done());
    } else {
      refresher.advance(turn, to, false, next -> desk.tell(next, new Answer.Done()));
    }
  }

  private void get(Turn turn, Statement.Get get) {
    newSnapshot();
    Attempt attempt = desk.attempt();
    List<Key> fought =
        Lists.filter(
            get.keys(),
            key ->
                attempt.contended(key)
                    && attempt.writes().get(key) == null
                    && attempt.reads().lockedAt(key) == null);
    if (fought.isEmpty()
        || attempt.superseded()
        || attempt.isolation() == Isolation.READ_COMMITTED) {
      new ReadTask(desk, pusher).get(turn, get, Map.of());
      return;
    }
    // An earlier attempt wrote these keys and failed. Lock them to avoid the same conflict.
    Statement.Lock lock = new Statement.Lock(fought, LockMode.EXCLUSIVE, WaitPolicy.WAIT);
    new LockTask(
            desk,
            pusher,
            refresher,
            lock,
            false,
            (next, rows, _) ->
                new ReadTask(desk, pusher).get(next, get, new HashMap<Key, Row>(rows)))
        .start(turn);
  }

  private void put(Turn turn, Statement.Put put) {
    WriteBuffer writes = desk.attempt().writes();
    desk.attempt().write(put);
    CoordinatorConfig config = desk.config();
    if (writes.count() <= config.writesMax() && writes.bytes() <= config.writeBytesMax()) {
      desk.tell(turn, new Answer.Done());
      return;
    }
    desk.undo(turn, new Answer.Failed(Answer.Reason.TOO_LARGE, config.describeWriteLimits(), null));
  }

  private void tick(Turn turn) {
    desk.calls().tick(turn);
    CoordinatorConfig config = desk.config();
    long age = turn.millis() - bornMillis;
    long patience = Math.min(config.lifetimeMillis(), UNANSWERED_MILLIS_MAX);
    long unanswered = turn.millis() - Math.max(saidMillis, desk.calls().progressMillis());
    if (desk.over()) {
      long tidying = Math.max(patience, TIDYING_BEATS * config.heartbeatMillis());
      if (age > patience + tidying && unanswered > tidying) {
        // Transactions that encounter the remaining intents will resolve them.
        desk.calls().cancelAll();
      }
      return;
    }
    boolean holds = desk.attempt().preparing() || !desk.attempt().lockShards().isEmpty();
    boolean silent = turn.millis() - saidMillis > config.idleTimeoutMillis();
    // A transaction without locks or intents blocks no other, so it has no idle timeout.
    boolean idle = silent && holds && !desk.busy();
    aged = age > config.lifetimeMillis();
    // Even in a long read-only transaction, no single command may exceed the write lifetime.
    boolean stuck = desk.busy() && turn.millis() - saidMillis > config.lifetimeMillis();
    if (idle || stuck || (engaged ? aged : age > config.readLifetimeMillis())) {
      idled = idle;
      expire(turn, config.describeLifetime(!engaged && !stuck));
      return;
    }
    if (desk.busy() && unanswered > patience) {
      expire(
          turn,
          "a shard has not answered for "
              + patience / 1_000
              + " s; the transaction was rolled back");
      return;
    }
    TxnRef txn = desk.attempt().ref();
    if (txn != null && holds && turn.millis() - beatMillis >= config.heartbeatMillis()) {
      beatMillis = turn.millis();
      pusher.heartbeat(turn, txn);
    }
  }

  private void expire(Turn turn, String why) {
    saidMillis = turn.millis();
    TxnRef txn = ref();
    if (committing != null && txn != null && decisionOpen()) {
      committing.leaveOpen(turn, txn);
    } else {
      desk.calls().cancelStatement();
      desk.undo(turn, new Answer.Failed(Answer.Reason.TIMEOUT, why, null));
    }
  }
}
