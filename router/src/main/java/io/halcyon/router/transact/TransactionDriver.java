package io.halcyon.router.transact;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.router.activity.TrafficMeter;
import io.halcyon.rpc.room.Share;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.sql.monitor.FanOut;
import io.halcyon.txn.coordinator.Answer;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Effect;
import io.halcyon.txn.coordinator.Input;
import io.halcyon.txn.coordinator.Statement;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.spill.SpillConfig;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Drives one transaction's coordinator, from its begin until its last intent is resolved, even
/// after the client has left.
///
/// | a request ends with | the coordinator's input |
/// |---|---|
/// | a response | `Answered` |
/// | no leader, no response, overload, a leader without its lease | `Undelivered`: it retries |
/// | `NotOwner` | `Undelivered`: it retries at the key's new owner, and repeats partly completed reads |
/// | a permanent failure (`Invalid`, `OutOfRange`, ...), or no memory for its rows for a minute | the command in progress is abandoned; for other requests `Undelivered`, a second later |
///
/// Abandoning a command rolls the transaction back. A commit that has requested a decision is
/// abandoned only while it waits for a lock.
///
/// Owned by its strand: every method except {@link #strand} is called on it.
final class TransactionDriver {
  private static final Logger log = LoggerFactory.getLogger(TransactionDriver.class);

  /// With more writes and locks than this, a step is too long for an event loop.
  private static final int LOOP_KEYS_MAX = 4_096;

  /// The callback for a command's result. Called once, on the strand.
  interface Hearer {
    void answered(Answer answer);

    /// The transaction was rolled back from outside its coordinator.
    void refused(Failure failure);
  }

  /// A callback that ignores the result.
  static final Hearer NOBODY =
      new Hearer() {
        @Override
        public void answered(Answer answer) {}

        @Override
        public void refused(Failure failure) {}
      };

  private final Transactions transactions;
  private final Strand strand;
  private final RingRouting routing;
  private final Coordinator coordinator;
  private final Origin origin;
  private final CommitWatch watch;
  private final Contender contender;
  private final LockWaitTracker lockWaits = new LockWaitTracker();
  private final long bornMillis;
  private long saidMillis;
  private long bufferedBytes;
  private @Nullable SpillFiles files;
  private boolean offloaded;
  private @Nullable Hearer waiting;
  // Why the transaction was ended from outside.
  private @Nullable Failure ended;
  // Why the client no longer waits for the commit in progress.
  private @Nullable Failure deserted;
  // Why the owner will submit no more commands.
  private @Nullable Failure abandoned;
  private boolean gone;
  private volatile boolean nameless;
  private @Nullable TrafficMeter meter;
  private @Nullable FanOut fanOut;
  private @Nullable Share share;
  private TraceSpan span = TraceSpan.NONE;
  private boolean ownsSpan;

  TransactionDriver(
      Transactions transactions,
      Strand strand,
      RingRouting routing,
      Coordinator coordinator,
      Origin origin) {
    this.transactions = transactions;
    this.strand = strand;
    this.routing = routing;
    this.coordinator = coordinator;
    this.origin = origin;
    this.watch = new CommitWatch(transactions.events(), transactions.conflicts());
    this.contender = new Contender(transactions, strand, coordinator);
    this.bornMillis = transactions.millis();
    this.saidMillis = bornMillis;
  }

  Strand strand() {
    return strand;
  }

  Coordinator coordinator() {
    return coordinator;
  }

  Origin origin() {
    return origin;
  }

  LockWaitTracker lockWaits() {
    return lockWaits;
  }

  long ageMillis() {
    return transactions.millis() - bornMillis;
  }

  long idleMillis() {
    return transactions.millis() - saidMillis;
  }

  boolean busy() {
    return waiting != null;
  }

  /// Returns why the transaction was ended from outside; null if it was not.
  @Nullable Failure ended() {
    return ended;
  }

  /// Submits a command. No other command may be in progress. The callback may run before this
  /// method returns.
  void say(Statement statement, Hearer hearer) {
    if (waiting != null) {
      throw new IllegalStateException("a statement is in progress");
    }
    waiting = hearer;
    saidMillis = transactions.millis();
    if (statement instanceof Statement.Restart) {
      transactions.free(bufferedBytes);
      bufferedBytes = 0;
      contender.queue(() -> perform(statement));
      return;
    }
    if (nameless && coordinator.engagedBy(statement) && !coordinator.over()) {
      transactions.renameIfOld(this);
    }
    Input.Outrun rival = statement instanceof Statement.Commit ? contender.rival() : null;
    if (rival != null) {
      input(rival);
    }
    perform(statement);
  }

  /// The fast path for the writes of a large transaction: see [Coordinator#tryBuffer].
  boolean tryBuffer(Statement.Put put) {
    if (!offloaded || gone || waiting != null || ended != null) {
      return false;
    }
    saidMillis = transactions.millis();
    return coordinator.tryBuffer(put, saidMillis);
  }

  private void perform(Statement statement) {
    if (!offloaded && coordinator.writes() + coordinator.locks() > LOOP_KEYS_MAX) {
      offload();
    }
    routing.statement();
    watch.said(statement);
    input(new Input.Said(statement));
  }

  /// Declares that no client knows the request id, so that the id can be replaced and the lifetime
  /// can start later. Callable from any thread, before the first command.
  void nameless() {
    nameless = true;
  }

  /// See {@link RingRouting#ofSql}.
  void ofSql() {
    routing.ofSql();
  }

  /// Sets the session's counter of shard requests. Callable from any thread, before the first
  /// command.
  void countIn(@Nullable FanOut counter) {
    fanOut = counter;
  }

  /// Sets the meter that counts later read and lock requests.
  void meter(TrafficMeter by) {
    meter = by;
  }

  /// Sets the memory reservation for later large responses; null for none.
  void readInto(@Nullable Share by) {
    share = by;
  }

  /// Sets the parent span of later requests.
  void traceIn(TraceSpan parent) {
    span = parent;
  }

  /// Like {@link #traceIn}, for a span that ends with the transaction.
  void traceAs(TraceSpan own) {
    span = own;
    ownsSpan = true;
  }

  /// Declares that all possible keys in a span have one token.
  void colocated(Span span, long token) {
    routing.colocated(span, token);
  }

  /// Reserves write buffer memory for a write that is about to be submitted.
  ///
  /// @return null on success, otherwise the failure
  @Nullable Failure reserve(long bytes) {
    Failure full = transactions.reserve(bytes);
    if (full == null) {
      bufferedBytes += bytes;
    }
    return full;
  }

  private void offload() {
    LargeTransactions large = transactions.large();
    if (large != null && !gone) {
      offloaded = true;
      strand.offload(large.workers());
    }
  }

  /// Returns the transaction's temporary files; null if it has finished, or the router has no spill
  /// space. Later tasks of the strand run on threads that may wait for the disk.
  @Nullable SpillFiles files() {
    LargeTransactions large = transactions.large();
    if (files == null && large != null && large.space().exists() && !gone) {
      files = new SpillFiles(large.space());
      offload();
    }
    return files;
  }

  /// Moves the buffered writes to the [#files], and releases their memory.
  ///
  /// @throws io.halcyon.sql.error.SqlError if the disk fails or is full; the writes then stay
  ///   buffered
  void spill() {
    SpillFiles store = files;
    if (store == null || gone || coordinator.over()) {
      return;
    }
    // A spill occupies the strand, and a slow disk must not stop the heartbeats.
    long needed = coordinator.spill(() -> store.create(this::tick), SpillConfig.DEFAULT);
    if (!gone) {
      transactions.free(bufferedBytes - needed);
      bufferedBytes = needed;
    }
  }

  /// Rolls the transaction back, and fails the command in progress with `why`. A transaction that
  /// may have committed is only [detached][#desert] from its client. One that has already ended
  /// continues its cleanup.
  ///
  /// @return whether this call rolled it back
  boolean end(Failure why) {
    if (gone || coordinator.over()) {
      return false;
    }
    if (coordinator.decisionOpen()) {
      desert(why);
      return false;
    }
    ended = why;
    if (waiting == null) {
      waiting = NOBODY;
    }
    input(new Input.Said(new Statement.Rollback()));
    return true;
  }

  /// Ends the transaction for an owner that will not use it again. A commit that may have happened
  /// continues. If that commit is refused, the transaction is rolled back, because no owner would
  /// restart it.
  void abandon(Failure why) {
    abandoned = why;
    var _ = end(why);
  }

  /// Lets the commit in progress continue unless it has to wait for a lock. In that case the
  /// transaction is rolled back, and the commit fails with `why`.
  void desert(Failure why) {
    if (!gone && coordinator.committing()) {
      deserted = why;
      input(new Input.Deserted());
    }
  }

  void tick() {
    if (!gone) {
      input(new Input.Tick());
      contender.tick();
      if (!coordinator.over()) {
        transactions
            .oldReads()
            .open(coordinator.oldestSnapshot(), () -> TransactionViews.describe(this));
        // A transaction whose request id is internal gets a new one when it first locks, commits or
        // writes much.
        if (coordinator.engaged() || !(nameless || coordinator.aged() || origin.readOnly())) {
          transactions.protect(this);
        }
      }
    }
  }

  private void input(Input input) {
    Answer told = null;
    routing.step();
    try {
      for (Effect effect : coordinator.step(input, transactions.millis())) {
        switch (effect) {
          case Effect.Send send -> send(send);
          case Effect.Tell tell -> told = tell.answer();
        }
      }
    } catch (InvariantViolation | RuntimeException broken) {
      broken(broken);
      return;
    }
    if (told != null) {
      if (told instanceof Answer.MustRestart || coordinator.over()) {
        contender.leave();
      }
      tell(told);
    }
    if (coordinator.finished()) {
      watch.finished(nanos());
      leave();
    } else if (abandoned != null && !coordinator.decisionOpen()) {
      var _ = end(abandoned);
    }
  }

  private void send(Effect.Send send) {
    if (fanOut != null && MeteredCalls.isOfStatement(send.request())) {
      fanOut.sent(send.shard().value());
    }
    long sent = nanos();
    watch.sent(send.request(), sent);
    lockWaits.sent(send.request(), sent);
    Consumer<Response> observed = transactions.observer(origin.session()).sent(send.request());
    ShardCalls.Reply reply =
        new ShardCalls.Reply() {
          private long waitedMillis;

          @Override
          public void waitedForLocks(long millis) {
            waitedMillis = millis;
          }

          @Override
          public TraceSpan span() {
            return send.request() instanceof Request.Heartbeat
                    || send.request() instanceof Request.Touch
                ? TraceSpan.NONE
                : span;
          }

          @Override
          public void answered(Response response) {
            strand.execute(() -> {
              if (!gone) {
                observed.accept(response);
                long now = nanos();
                watch.answered(send.request(), response, now);
                if (coordinator.awaits(send.call())) {
                  lockWaits.answered(send.request(), response, waitedMillis, sent, now);
                }
                input(new Input.Answered(send.call(), response));
              }
            });
          }

          @Override
          public void failed(Failure failure) {
            strand.execute(() -> failedCall(send, sent, failure));
          }
        };
    transactions
        .calls()
        .send(
            send.shard(),
            routing.epoch(send.request()),
            send.request(),
            meter == null ? reply : MeteredCalls.counted(send, reply, meter),
            share,
            origin.staleMillis());
  }

  private void failedCall(Effect.Send send, long sent, Failure failure) {
    if (gone) {
      return;
    }
    lockWaits.failed(send.request(), sent);
    if (failure instanceof Failure.NotOwner) {
      if ((send.request() instanceof Request.Release || send.request() instanceof Request.Unlock)
          && !transactions.view().current().ringShards().contains(send.shard().value())) {
        // The shard no longer exists, and neither do its locks.
        input(new Input.Answered(send.call(), new Response.Done()));
        return;
      }
      // An abandoned call must not change the map that later calls use.
      if (coordinator.awaits(send.call())) {
        routing.refused(send.request());
      }
    }
    boolean givenUp = lasting(failure) || (lacksRoom(failure) && coordinator.awaits(send.call()));
    if (givenUp && inStatement(send.request()) && end(failure)) {
      return;
    }
    if (lasting(failure)) {
      log.atWarn()
          .addKeyValue("txn", coordinator.id())
          .addKeyValue("request", send.request().getClass().getSimpleName())
          .addKeyValue("problem", failure.message())
          .log("a shard refuses a request of a transaction");
      transactions.afterRefusal(this, () -> undelivered(send));
    } else {
      undelivered(send);
    }
  }

  private void undelivered(Effect.Send send) {
    if (!gone) {
      input(new Input.Undelivered(send.call()));
      transactions.afterRest(this);
    }
  }

  /// Returns whether a call timed out waiting for memory, as opposed to being abandoned by its
  /// command.
  private boolean lacksRoom(Failure failure) {
    return failure instanceof Failure.Overloaded full
        && full.answerBytes() > 0
        && share != null
        && !share.isClosed();
  }

  private static boolean lasting(Failure failure) {
    return switch (failure) {
      case Failure.NotOwner _,
          Failure.NotLeader _,
          Failure.Unavailable _,
          Failure.Blocked _,
          Failure.Overloaded _,
          Failure.DeadlineExceeded _,
          Failure.Ambiguous _,
          Failure.ClockSkew _,
          Failure.Corrupted _,
          Failure.Internal _ ->
          false;
      case Failure.RetryWindowPassed _,
          Failure.Invalid _,
          Failure.Denied _,
          Failure.Unsupported _,
          Failure.WrongValue _,
          Failure.OutOfRange _,
          Failure.OfTransaction _ ->
          true;
    };
  }

  /// Returns whether a request belongs to the command in progress, rather than to background work.
  private boolean inStatement(Request request) {
    return switch (request) {
      case Request.Read _, Request.Lock _, Request.Prepare _, Request.Refresh _, Request.Push _ ->
          busy();
      case Request.CommitOnePhase _,
          Request.Apply _,
          Request.NextValues _,
          Request.Commit _,
          Request.Abort _,
          Request.Heartbeat _,
          Request.Touch _,
          Request.Resolve _,
          Request.Forget _,
          Request.Release _,
          Request.Unlock _,
          Request.Status _ ->
          false;
    };
  }

  private void tell(Answer answer) {
    Hearer hearer = waiting;
    waiting = null;
    long now = nanos();
    watch.told(answer, now);
    lockWaits.statementEnded(now);
    if (answer instanceof Answer.RolledBack && ended == null) {
      ended = deserted;
    }
    deserted = null;
    Failure why = ended;
    if (hearer == null) {
      return;
    }
    if (answer instanceof Answer.RolledBack && why != null) {
      hearer.refused(why);
    } else {
      hearer.answered(answer);
    }
  }

  /// Handles a bug here or on a shard. Transactions that encounter the remaining intents and locks
  /// clean them up.
  private void broken(Throwable cause) {
    log.atError().addKeyValue("txn", coordinator.id()).setCause(cause).log("transaction broken");
    boolean mayCommit = coordinator.committing();
    var txn = coordinator.ref();
    Hearer hearer = waiting;
    waiting = null;
    Failure why = new Failure.Internal("the transaction failed: " + cause.getMessage());
    ended = why;
    contender.leave();
    leave();
    if (hearer == null) {
      return;
    }
    if (mayCommit && txn != null) {
      hearer.answered(new Answer.Ambiguous(txn));
    } else {
      hearer.refused(why);
    }
  }

  private void leave() {
    if (!gone) {
      gone = true;
      if (ownsSpan) {
        span.end();
      }
      if (files != null) {
        files.close();
      }
      if (offloaded) {
        strand.offload(null);
      }
      transactions.left(this, bufferedBytes);
    }
  }

  private long nanos() {
    return transactions.nanos();
  }
}
