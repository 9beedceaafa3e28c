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

/// One transaction at this router: drives its coordinator, from its begin until its last intent is
/// resolved, also when nobody waits for it any more.
///
/// | what comes of a request | the coordinator is told |
/// |---|---|
/// | an answer | `Answered` |
/// | no leader, no answer, overload, a leader without its lease | `Undelivered`: it asks again |
/// | `NotOwner` | `Undelivered`: it asks the key's owner by then, and reads anew what was read in part |
/// | a refusal that lasts (`Invalid`, `OutOfRange`, ...), or no room for its rows for a minute | the statement is given up; else `Undelivered`, a second later |
///
/// A statement that is given up ends the transaction, without effect; a commit that has asked for a
/// decision is only given up while it waits for a lock.
///
/// Owned by its strand: everything but {@link #strand} is called on it.
final class TransactionDriver {
  private static final Logger log = LoggerFactory.getLogger(TransactionDriver.class);

  /// With more writes and locks than this, a step is too long for an event loop.
  private static final int LOOP_KEYS_MAX = 4_096;

  /// Hears how a statement ends; called once, on the strand.
  interface Hearer {
    void answered(Answer answer);

    /// The transaction was ended without effect, not by its coordinator.
    void refused(Failure failure);
  }

  /// For statements that nobody waits for.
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
  // Why nobody waits for the commit under way.
  private @Nullable Failure deserted;
  // Why nobody will say another statement.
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

  /// Returns why it was ended from outside; null if it was not.
  @Nullable Failure ended() {
    return ended;
  }

  /// Says a statement; none may be under way. The hearer may be called before this returns.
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

  /// Says that no client knows the request's name, so that its lifetime may begin late. Any thread,
  /// before the first statement.
  void nameless() {
    nameless = true;
  }

  /// See {@link RingRouting#ofSql}.
  void ofSql() {
    routing.ofSql();
  }

  /// Has its requests counted for a session. Any thread, before the first statement.
  void countIn(@Nullable FanOut counter) {
    fanOut = counter;
  }

  /// Has reads and locks counted from now on.
  void meter(TrafficMeter by) {
    meter = by;
  }

  /// Has large rows take their room by a share from now on; null for none.
  void readInto(@Nullable Share by) {
    share = by;
  }

  /// Traces its requests under a span from now on.
  void traceIn(TraceSpan parent) {
    span = parent;
  }

  /// The same for a span that ends with the transaction.
  void traceAs(TraceSpan own) {
    span = own;
    ownsSpan = true;
  }

  /// All keys that there may be in a span have one token.
  void colocated(Span span, long token) {
    routing.colocated(span, token);
  }

  /// Reserves room for a write that is about to be said.
  ///
  /// @return why there is none, else null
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

  /// Returns the transaction's temporary files; null if it is gone, or the router has no space for
  /// any. Later tasks of the strand run where they may wait for the disk.
  @Nullable SpillFiles files() {
    LargeTransactions large = transactions.large();
    if (files == null && large != null && large.space().exists() && !gone) {
      files = new SpillFiles(large.space());
      offload();
    }
    return files;
  }

  /// Moves the buffered writes to its [#files], and frees their room.
  ///
  /// @throws io.halcyon.sql.error.SqlError if the disk fails or is full; the writes stay then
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

  /// Ends the transaction without effect; the statement under way is answered with `why`. What may
  /// have committed is only [deserted][#desert], and what is over already goes on.
  ///
  /// @return false if it goes on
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
  /// goes on, and if it is refused the transaction is rolled back: nobody would restart it.
  void abandon(Failure why) {
    abandoned = why;
    var _ = end(why);
  }

  /// Lets the commit under way go on as long as it need not wait for a lock. If it must, the
  /// transaction ends without effect, and the commit is answered with `why`.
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
        // A nameless transaction gets a new request when it is engaged.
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
        // The shard has ended, and its locks with it.
        input(new Input.Answered(send.call(), new Response.Done()));
        return;
      }
      // A call that was given up must not change the ring under those that were made since.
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

  /// Returns whether a call has waited for room in vain, rather than been left by its statement.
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

  /// Returns whether a request is of the statement under way, rather than of the background.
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

  /// A bug, here or at a shard: whoever meets what is left of the transaction ends it.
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
