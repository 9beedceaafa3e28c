package io.halcyon.router.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.router.activity.TrafficMeter;
import io.halcyon.router.txn.shard.MeteredCalls;
import io.halcyon.router.txn.shard.RingRouting;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.rpc.Bugs;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.sql.monitor.FanOut;
import io.halcyon.sql.statement.CurrentTenant;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Effect;
import io.halcyon.txn.coordinator.Input;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txnwire.LoadClass;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the requests of one transaction's coordinator, and turns their outcomes into its inputs.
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
/// Owned by the transaction's strand: a method is called on it unless its comment says otherwise.
public final class ShardRequests {
  private static final Logger log = LoggerFactory.getLogger(ShardRequests.class);

  private final TransactionDriver driver;
  private final Transactions transactions;
  private final TxnShardClient shards;
  private final RingRouting routing;
  private final TransactionTimer timer;
  private final Coordinator coordinator;
  private final LockWaitTracker lockWaits;
  private @Nullable TrafficMeter meter;
  private @Nullable FanOut fanOut;
  private @Nullable MessageReservation reservation;
  private TraceSpan span = TraceSpan.NONE;
  private boolean ownsSpan;
  private volatile Tenant tenant = CurrentTenant.get();

  ShardRequests(
      TransactionDriver driver,
      Transactions transactions,
      TxnShardClient shards,
      RingRouting routing,
      TransactionTimer timer) {
    this.driver = driver;
    this.transactions = transactions;
    this.shards = shards;
    this.routing = routing;
    this.timer = timer;
    this.coordinator = driver.coordinator();
    this.lockWaits = driver.lockWaits();
  }

  /// Sets the session's counter of shard requests. Callable from any thread, before the first
  /// command.
  public void setFanOut(@Nullable FanOut counter) {
    fanOut = counter;
  }

  /// Sets the tenant of a transaction that another thread than its owner has begun. Callable from
  /// any thread, before the first command.
  public void setTenant(Tenant owner) {
    tenant = owner;
  }

  /// Sets the meter that counts later read and lock requests.
  public void setMeter(TrafficMeter by) {
    meter = by;
  }

  /// Sets the memory reservation for later large responses; null for none.
  public void setReservation(@Nullable MessageReservation by) {
    reservation = by;
  }

  /// Sets the parent span of later requests.
  public void setParentSpan(TraceSpan parent) {
    span = parent;
  }

  /// Like {@link #setParentSpan}, for a span that ends with the transaction.
  public void setOwnedSpan(TraceSpan own) {
    span = own;
    ownsSpan = true;
  }

  void onTransactionFinished() {
    if (ownsSpan) {
      span.end();
    }
  }

  void send(Effect.Send send) {
    if (fanOut != null && MeteredCalls.isOfStatement(send.request())) {
      fanOut.sent(send.shard().value());
    }
    long sent = nanos();
    timer.onRequest(send.request(), sent);
    lockWaits.onRequest(send.request(), sent);
    Call call =
        new Call(send, sent, shards.observer(driver.metadata().session()).sent(send.request()));
    shards.send(
        send.shard(),
        routing.epoch(send.request()),
        send.request(),
        driver.isBulk() ? LoadClass.BULK : routing.loadClass(send.request()),
        meter == null ? call : MeteredCalls.counted(send, call, meter),
        reservation,
        driver.metadata().staleMillis());
  }

  /// One request in flight. Its methods are called outside the strand.
  private final class Call implements TxnShardClient.Reply {
    private final Effect.Send send;
    private final long sentNanos;
    private final Consumer<Response> observed;
    private long waitedMillis;
    private volatile boolean cancelled;

    Call(Effect.Send send, long sentNanos, Consumer<Response> observed) {
      this.send = send;
      this.sentNanos = sentNanos;
      this.observed = observed;
    }

    /// Newer heartbeats replace this one, so its retries end even if timeouts have stretched.
    @Override
    public boolean isWanted() {
      return !isHeartbeat(send.request())
          || nanos() - sentNanos < transactions.config().callTimeout().toNanos();
    }

    /// If the strand is busy, a cancellation shows only at the next call.
    @Override
    public boolean isStillAwaited() {
      driver
          .strand()
          .execute(() -> cancelled = driver.isFinished() || !coordinator.isPending(send.call()));
      return !cancelled && !isHeartbeat(send.request());
    }

    @Override
    public Tenant tenant() {
      return tenant;
    }

    @Override
    public void onLockWait(long millis) {
      waitedMillis = millis;
    }

    @Override
    public TraceSpan span() {
      return isHeartbeat(send.request()) ? TraceSpan.NONE : span;
    }

    @Override
    public void onResponse(Response response) {
      driver
          .strand()
          .execute(() -> {
            if (!driver.isFinished()) {
              observed.accept(response);
              long now = nanos();
              timer.onResponse(send.request(), response, now);
              if (coordinator.isPending(send.call())) {
                lockWaits.onResponse(send.request(), response, waitedMillis, sentNanos, now);
              }
              driver.stepCoordinator(new Input.ResponseReceived(send.call(), response));
            }
          });
    }

    @Override
    public void onFailure(Failure failure) {
      driver.strand().execute(() -> onCallFailed(send, sentNanos, failure));
    }
  }

  private static boolean isHeartbeat(Request request) {
    return request instanceof Request.Heartbeat || request instanceof Request.Touch;
  }

  private void onCallFailed(Effect.Send send, long sent, Failure failure) {
    if (driver.isFinished()) {
      return;
    }
    lockWaits.onFailure(send.request(), sent);
    if (failure instanceof Failure.NotOwner) {
      if ((send.request() instanceof Request.Release || send.request() instanceof Request.Unlock)
          && !shards.isInRing(send.shard())) {
        // The shard no longer exists, and neither do its locks.
        driver.stepCoordinator(new Input.ResponseReceived(send.call(), new Response.Done()));
        return;
      }
      // An abandoned call must not change the map that later calls use.
      if (coordinator.isPending(send.call())) {
        routing.onNotOwner(send.request());
      }
    }
    boolean givenUp =
        isPermanent(failure)
            || Bugs.isBug(failure)
            || (isMemoryTimeout(failure) && coordinator.isPending(send.call()));
    if (givenUp && belongsToCommand(send.request()) && driver.tryAbort(failure)) {
      return;
    }
    if (isPermanent(failure)) {
      log.atWarn()
          .addKeyValue("txn", coordinator.id())
          .addKeyValue("request", send.request().getClass().getSimpleName())
          .addKeyValue("problem", failure.message())
          .log("a shard refuses a request of a transaction");
      transactions.runAfterRejection(driver, () -> undelivered(send));
    } else {
      undelivered(send);
    }
  }

  private void undelivered(Effect.Send send) {
    if (!driver.isFinished()) {
      driver.stepCoordinator(new Input.RequestFailed(send.call()));
      transactions.scheduleRetryTick(driver);
    }
  }

  /// Returns whether a call timed out waiting for memory, as opposed to being abandoned by its
  /// command.
  private boolean isMemoryTimeout(Failure failure) {
    return failure instanceof Failure.Overloaded full
        && full.answerBytes() > 0
        && reservation != null
        && !reservation.isClosed();
  }

  private static boolean isPermanent(Failure failure) {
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
  private boolean belongsToCommand(Request request) {
    return switch (request) {
      case Request.Read _, Request.Lock _, Request.Prepare _, Request.Refresh _, Request.Push _ ->
          driver.isBusy();
      case Request.CommitOnePhase _,
          Request.Apply _,
          Request.NextValues _,
          Request.Commit _,
          Request.Abort _,
          Request.Heartbeat _,
          Request.Touch _,
          Request.ResolveAll _,
          Request.Resolve _,
          Request.Forget _,
          Request.Release _,
          Request.Unlock _,
          Request.Status _ ->
          false;
    };
  }

  private long nanos() {
    return transactions.clock().monotonicNanos();
  }
}
