package io.halcyon.client;

import io.halcyon.client.rpc.RouterChannels;
import io.halcyon.client.rpc.SqlStreams;
import io.halcyon.client.rpc.TransactionStreams;
import io.halcyon.client.rpc.UnaryCalls;
import io.halcyon.client.rpc.WatchStreams;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.HealthProbe;
import io.halcyon.rpc.trace.TraceHeader;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state that all views of one client share: connections, request IDs, the limit on calls in
/// flight, and retry timers. Thread-safe.
final class Session implements AutoCloseable {
  static final Duration OVERLOAD_RETRY = Duration.ofMillis(20);

  /// The least time that is worth another attempt.
  static final long ATTEMPT_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);

  /// Enough for 100,000 calls a second that take 20 ms each.
  static final int WINDOW_PER_CONNECTION = 2048;

  /// How long closing waits for leases to be revoked, and again for listeners to return.
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);

  private static final ThreadLocal<@Nullable String> INHERITED_TRACE = new ThreadLocal<>();
  static final Failure CLOSED = new Failure.Unavailable("the client is closed");

  private final ClientConfig config;
  private final Supplier<String> traceparent;
  private final EventLoops loops;
  private final ScheduledExecutorService timers;
  private final RequestClock requestClock = new RequestClock();
  private final RouterHealth health;
  private final Routers routers;
  private final CallWindow window;
  private final AttemptTimeout attemptTimeout;
  private final ClientRetryBudget retryBudget;
  private final RouterChannels channels;
  private final WatchStreams watches;
  private final SpareLoop spareLoop;
  private final TransactionStreams transactions;
  private final SqlStreams sql;
  private final UnaryCalls unary;
  private final long id = Randomness.identity();
  private final AtomicLong sequence = new AtomicLong();
  private final CallLimit limit;
  private final CallObservers observers = new CallObservers();
  private final HalcyonException tooMany;
  private final Set<Call> pausing = ConcurrentHashMap.newKeySet();
  private final Set<ReconnectingStream<?>> openStreams = ConcurrentHashMap.newKeySet();
  private final Set<Lease> renewedLeases = ConcurrentHashMap.newKeySet();
  private final ClientThreads renewers = new ClientThreads("halcyon-lease");
  private final ClientThreads listeners = new ClientThreads("halcyon-watch");
  private final AtomicBoolean closeBegun = new AtomicBoolean();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final CountDownLatch closing = new CountDownLatch(1);

  Session(ClientConfig config, Supplier<String> traceparent) {
    this.traceparent = traceparent;
    this.config = config;
    this.attemptTimeout = new AttemptTimeout(config.retry().attemptTimeout());
    this.retryBudget = new ClientRetryBudget(config.addresses().size());
    this.loops = EventLoops.start(config.eventLoops(), config.tls());
    this.timers = loops.next();
    this.window = new CallWindow(WINDOW_PER_CONNECTION * config.connectionsPerRouter());
    // Allow a second window of queued calls, so that calls that complete together are replaced in
    // one frame.
    this.limit =
        new CallLimit(
            config.outstandingMax(),
            () -> 2 * window.places(),
            SystemClock.INSTANCE::monotonicNanos);
    this.tooMany =
        HalcyonException.shared(
            new Failure.Overloaded(
                "the client has reached its bound of "
                    + config.outstandingMax()
                    + " calls in flight",
                OVERLOAD_RETRY));
    this.channels = new RouterChannels(config.addresses(), loops);
    this.health =
        new RouterHealth(
            config.addresses().size(), Duration.ofNanos(attemptTimeout.floorNanos()), new Probes());
    this.routers = new Routers(config, loops, health, requestClock);
    this.watches = new WatchStreams(channels);
    this.spareLoop = new SpareLoop(config);
    this.transactions = new TransactionStreams(channels);
    this.sql = new SqlStreams(channels);
    this.unary = new UnaryCalls(channels);
  }

  /// Returns the trace context of the calling thread; empty if it has none.
  String traceparent() {
    String given = INHERITED_TRACE.get();
    return given == null ? TraceHeader.checked(traceparent.get()) : given;
  }

  /// Wraps a task for a new thread, so that it inherits the calling thread's trace context.
  Runnable inCallersTrace(Runnable task) {
    String caller = traceparent();
    return () -> {
      INHERITED_TRACE.set(caller);
      task.run();
    };
  }

  RequestId nextRequestId() {
    return new RequestId(id, sequence.incrementAndGet(), requestClock.millis());
  }

  /// Returns an id that the application may disclose, as it does not reveal the client's other ids.
  RequestId separateRequestId() {
    return new RequestId(Randomness.identity(), 1, requestClock.millis());
  }

  /// A call that makes several attempts.
  interface Call {
    /// Makes the next attempt.
    void attempt();

    /// Ends the call while it waits for its next attempt.
    void abandon(Failure failure);
  }

  /// @param encoder invoked only if the call is admitted; a `HalcyonException` from it fails the
  ///   call
  <T> CompletableFuture<T> submit(Supplier<Request<T>> encoder, Duration timeout) {
    HalcyonException refused = enter();
    if (refused != null) {
      return CompletableFuture.failedFuture(refused);
    }
    OperationRun<T> run = null;
    try {
      run = new OperationRun<>(this, encoder.get(), nowNanos() + timeout.toNanos());
    } catch (HalcyonException e) {
      return CompletableFuture.failedFuture(e);
    } finally {
      if (run == null) {
        ended();
      }
    }
    run.attempt();
    return run.future();
  }

  <Q, R, T> CompletableFuture<T> submitUnary(UnaryCall<Q, R, T> unaryCall, Duration timeout) {
    UnaryRun<Q, R, T> call = new UnaryRun<>(this, unaryCall, timeout);
    HalcyonException refused = enter();
    if (refused != null) {
      return CompletableFuture.failedFuture(refused);
    }
    call.attempt();
    return call.future();
  }

  /// Admits a call and counts it until [#ended]. Returns the rejection, or null if the call is
  /// admitted.
  @Nullable HalcyonException enter() {
    if (closed.get()) {
      return new HalcyonException(CLOSED);
    }
    return limit.enter() ? null : tooMany;
  }

  /// Records that an admitted call has completed.
  void ended() {
    limit.leave();
  }

  /// Schedules a call's next attempt after a backoff, which takes at most half of its remaining
  /// time.
  ///
  /// @param attempts the attempts of the call so far
  /// @return false if no time is left, or less than an overloaded server has asked for
  boolean retryLater(Call call, Failure failure, int attempts, long deadlineNanos) {
    long remaining = deadlineNanos - nowNanos();
    long pause = retry().backoffNanos(attempts - 1, failure);
    if (remaining <= ATTEMPT_NANOS_MIN
        || (failure instanceof Failure.Overloaded && pause >= remaining)) {
      return false;
    }
    long budgeted = budgeted(pause, failure, attempts, deadlineNanos);
    later(call, Math.min(budgeted, Math.max(ATTEMPT_NANOS_MIN, remaining / 2)));
    return true;
  }

  private void later(Call call, long pauseNanos) {
    pausing.add(call);
    try {
      var ignored = timers.schedule(() -> resume(call), pauseNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      abandon(call);
      return;
    }
    if (closed.get()) {
      abandon(call);
    }
  }

  private void resume(Call call) {
    if (pausing.remove(call)) {
      call.attempt();
    }
  }

  private void abandon(Call call) {
    if (pausing.remove(call)) {
      call.abandon(CLOSED);
    }
  }

  CallObservers observers() {
    return observers;
  }

  CallWindow window() {
    return window;
  }

  Routers routers() {
    return routers;
  }

  AttemptTimeout attemptTimeout() {
    return attemptTimeout;
  }

  /// Records a successful call, which adds to the retry budget.
  void succeeded() {
    retryBudget.onSuccess();
  }

  /// Charges a retry to the budget, and returns its backoff, lengthened if the budget is used up.
  /// The budget takes at most half of the call's remaining time, so it fails no call by itself.
  ///
  /// @param attempts the attempts of the call so far
  long budgeted(long pauseNanos, Failure failure, int attempts, long deadlineNanos) {
    long now = nowNanos();
    long delay = retryBudget.delayNanos(failure, attempts, now);
    return Math.max(pauseNanos, Math.min(delay, (deadlineNanos - now) / 2));
  }

  RetryPolicy retry() {
    return config.retry();
  }

  Duration timeout() {
    return config.timeout();
  }

  WatchStreams watches() {
    return watches;
  }

  /// Returns streams that receive messages while the client's event loops are blocked.
  WatchStreams watchesOnSpareLoop() {
    return Objects.requireNonNullElse(spareLoop.watches(), watches);
  }

  TransactionStreams transactions() {
    return transactions;
  }

  UnaryCalls unary() {
    return unary;
  }

  SqlStreams sql() {
    return sql;
  }

  /// Runs `late` if the future is not done within `timeout`.
  void within(Duration timeout, CompletableFuture<?> future, Runnable late) {
    try {
      Future<?> timer = timers.schedule(late, timeout.toNanos(), TimeUnit.NANOSECONDS);
      var ignored = future.whenComplete((result, thrown) -> timer.cancel(false));
    } catch (RejectedExecutionException e) {
      late.run(); // the client is closed
    }
  }

  /// Runs `late` after a time, on the event loop.
  ///
  /// @throws HalcyonException if the client is closed
  Future<?> later(Duration time, Runnable late) {
    try {
      return timers.schedule(late, time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      throw new HalcyonException(CLOSED, e);
    }
  }

  /// Sleeps for `nanos`, unless that would reach the deadline.
  ///
  /// @return false if it would, the client was closed or the thread was interrupted
  boolean pause(long nanos, long deadlineNanos) {
    try {
      return nanos < deadlineNanos - nowNanos() && !closing.await(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  boolean isClosed() {
    return closed.get();
  }

  /// Returns whether the calling thread is one of the client's event loops.
  boolean inLoop() {
    return loops.inLoop();
  }

  /// @throws IllegalStateException on the event loop, where waiting would deadlock
  void requireMayBlock() {
    if (inLoop()) {
      throw new IllegalStateException("a blocking call on the client's event loop");
    }
  }

  long nowNanos() {
    return SystemClock.INSTANCE.monotonicNanos();
  }

  RouterHealth health() {
    return health;
  }

  /// Limits a short attempt, so that an unresponsive router leaves time to try another.
  Duration ofOneAttempt(Duration left) {
    Duration attempt = Duration.ofNanos(attemptTimeout.nanos(nowNanos()));
    return health.count() > 1 && attempt.compareTo(left) < 0 ? attempt : left;
  }

  /// Fails an attempt that may take any time if its router is lost, so that it can be repeated.
  void failIfLost(int router, CompletableFuture<?> attempt) {
    if (health.count() > 1) {
      within(
          health.overdueAfter(),
          attempt,
          () ->
              health.abandonIfLost(
                  router,
                  attempt,
                  () -> attempt.completeExceptionally(new HalcyonException(RouterHealth.LOST))));
    }
  }

  private final class Probes implements RouterHealth.Environment {
    @Override
    public CompletableFuture<HealthProbe.Health> probe(int router, Duration timeout) {
      return channels.probe(router, timeout);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
      try {
        if (!closed.get()) {
          var ignored = timers.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        }
      } catch (RejectedExecutionException closedMeanwhile) {
        return; // no call is left that needs a router
      }
    }
  }

  void opened(ReconnectingStream<?> stream) {
    openStreams.add(stream);
    if (closed.get()) {
      stream.close();
    }
  }

  void closed(ReconnectingStream<?> stream) {
    openStreams.remove(stream);
  }

  /// Runs the renewal of a lease on a thread of its own.
  void renew(Lease lease, Runnable renewal) {
    renewedLeases.add(lease);
    if (closeBegun.get()) {
      lease.clientCloses();
    }
    renewers.start(() -> {
      try {
        renewal.run();
      } finally {
        renewedLeases.remove(lease);
      }
    });
  }

  /// Runs the listener of a watch or of notifications on a thread of its own.
  void listen(Runnable listener) {
    listeners.start(listener);
  }

  @Override
  public void close() {
    if (closeBegun.compareAndSet(false, true)) {
      // The revocations need open connections and an event loop that is not blocked.
      Duration wait = inLoop() ? Duration.ZERO : CLOSE_WAIT;
      renewedLeases.forEach(Lease::clientCloses);
      renewers.awaitEnd(wait);
      closed.set(true);
      closing.countDown();
      openStreams.forEach(ReconnectingStream::close);
      routers.close();
      channels.close();
      spareLoop.close();
      pausing.forEach(this::abandon);
      loops.close();
      renewers.awaitEnd(wait);
      listeners.awaitEnd(wait);
    }
  }
}
