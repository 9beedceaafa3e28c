package io.halcyon.router.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.activity.RecentEvents;
import io.halcyon.router.dispatch.Backoff;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.router.dispatch.RetryConfig;
import io.halcyon.router.history.ProtectedTimestamps;
import io.halcyon.router.kv.Admission;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.rpc.trace.Tracing;
import io.halcyon.rpc.version.ClusterVersions;
import io.halcyon.txn.coordinator.Conflict;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.record.Owner;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The registry of this router's transactions. It begins them, limits their number and write
/// buffers, and delivers their timer ticks.
///
/// One timer serves all transactions, and runs only while there are any. Thread-safe; only {@link
/// #awaitEnd} blocks.
public final class Transactions {
  private static final AtomicLong COORDINATORS = new AtomicLong(Randomness.identity());

  /// Write buffers may use the heap size divided by this.
  private static final int HEAP_DIVISOR = 4;

  /// A transaction spills when it has buffered the router's limit divided by this.
  private static final int SPILL_DIVISOR = 32;

  private static final long SPILL_BYTES_MAX = 8 << 20;

  /// A transaction keeps its request id, and so its priority, until its age exceeds the lifetime
  /// divided by this.
  private static final int RENAME_DIVISOR = 10;

  /// A request is protected once its age exceeds the retry window divided by this.
  private static final int PROTECT_DIVISOR = 4;

  /// The tick interval of each transaction, fine enough for heartbeats and timeouts of a second or
  /// more.
  private static final Duration TICK = Duration.ofMillis(100);

  private static final Duration RETRY_AFTER = Duration.ofMillis(50);

  /// The backoff before a program restarts after a conflict.
  private static final RetryConfig RESTARTS =
      new RetryConfig(Duration.ofMillis(2), Duration.ofMillis(200), Duration.ofSeconds(1), 1);

  private final Dispatcher dispatcher;
  private final TxnShardClient calls;
  private final ScheduledExecutorService timers;
  private final PhysicalClock clock;
  private final Admission admission;
  private final TransactionsConfig config;
  private final TransactionEvents events;
  private final RecentEvents<Conflict> conflicts;
  private final ProtectedTimestamps protectedTimestamps;
  private final Backoff backoff;
  private final Latches latches = new Latches();
  private final long requestIdSession = Randomness.identity();
  private final AtomicLong requestIdSequence = new AtomicLong();
  private final long bufferedBytesMax;
  private final AtomicLong bufferedBytes = new AtomicLong();
  private final ConcurrentMap<Owner, TransactionDriver> open = new ConcurrentHashMap<>();
  private final Set<TransactionSession> sessions = ConcurrentHashMap.newKeySet();
  // Autocommit queries that have begun to read and have no coordinator.
  private final Set<QuerySnapshot> queries = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean ticking = new AtomicBoolean();
  private final Object empty = new Object();
  private volatile boolean draining;
  private volatile Tracing tracing = Tracing.OFF;
  private volatile RequestObserver observer = RequestObserver.NONE;
  private volatile @Nullable LargeTransactions large;

  /// @param timers the event loop
  public Transactions(
      Dispatcher dispatcher,
      ScheduledExecutorService timers,
      PhysicalClock clock,
      Admission admission,
      TransactionsConfig config,
      TransactionEvents events) {
    this.backoff = new Backoff(RESTARTS);
    this.dispatcher = dispatcher;
    this.calls = new TxnShardClient(dispatcher, config.callTimeout());
    this.timers = timers;
    this.clock = clock;
    this.admission = admission;
    this.config = config;
    // The requests sent at commit need the same amount of memory again.
    this.bufferedBytesMax =
        Math.min(config.bufferedBytesMax(), Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
    this.events = events;
    this.conflicts = new RecentEvents<>(clock);
    this.protectedTimestamps = new ProtectedTimestamps(clock, config.holdAfter());
  }

  /// Lets large transactions leave the event loops and spill. Called before the first begins.
  public void enableLargeTransactions(LargeTransactions resources) {
    large = resources;
  }

  @Nullable LargeTransactions large() {
    return large;
  }

  /// Returns how many bytes of writes an SQL transaction buffers before it spills them;
  /// `Long.MAX_VALUE` if it cannot.
  long spillBytes() {
    LargeTransactions resources = large;
    return resources != null && resources.space().isEnabled()
        ? Math.min(SPILL_BYTES_MAX, bufferedBytesMax / SPILL_DIVISOR)
        : Long.MAX_VALUE;
  }

  /// Opens a session.
  ///
  /// @param client `host:port` of the client, for operators
  /// @param guard authorizes the client's key accesses
  /// @throws HalcyonException if there are too many sessions, or the router is shutting down
  public TransactionSession open(
      SessionSink sink, String client, KeyGuard guard, LeaseStatements leases) {
    if (draining) {
      throw new HalcyonException(shuttingDown());
    }
    if (sessions.size() >= config.sessionsMax()) {
      throw new HalcyonException(
          new Failure.Overloaded(
              "the router has " + config.sessionsMax() + " sessions open", RETRY_AFTER));
    }
    TransactionSession session = new TransactionSession(this, sink, client, guard, leases);
    sessions.add(session);
    return session;
  }

  /// Returns how many requests a session may send before the first is answered.
  public int pipelinedMax() {
    return config.pipelinedMax();
  }

  void closed(TransactionSession session) {
    sessions.remove(session);
  }

  /// Returns how many sessions are open.
  public int sessions() {
    return sessions.size();
  }

  /// Returns the number of open transactions, including those that are being cleaned up.
  public int count() {
    return open.size() + queries.size();
  }

  /// Returns how many bytes of writes are buffered.
  public long bufferedBytes() {
    return bufferedBytes.get();
  }

  /// Runs `then` as soon as the router has a ring, or calls `failed` on timeout.
  void whenRingAvailable(Runnable then, Consumer<Failure> failed) {
    dispatcher.withMap(
        0, dispatcher.nowNanos() + config.callTimeout().toNanos(), _ -> then.run(), failed);
  }

  /// @throws HalcyonException if no transaction may begin now
  void admit() {
    if (draining) {
      throw new HalcyonException(shuttingDown());
    }
    if (count() >= config.openMax()) {
      throw new HalcyonException(
          new Failure.Overloaded(
              "the router has " + config.openMax() + " open transactions", RETRY_AFTER));
    }
  }

  void register(QuerySnapshot query) {
    queries.add(query);
    keepTicking();
  }

  void unregister(QuerySnapshot query) {
    queries.remove(query);
    if (draining) {
      signalIfEmpty();
    }
  }

  /// Begins a transaction. The router must have a ring.
  ///
  /// @throws HalcyonException if the transaction is rejected
  TransactionDriver begin(
      Strand strand,
      CoordinatorConfig settings,
      Coordinator.Start start,
      TransactionMetadata metadata) {
    admit();
    RequestId request = start.request();
    if (request.createdMillis() < clock.millis() - config.retryWindow().toMillis()) {
      throw new HalcyonException(
          new Failure.RetryWindowPassed("the request is older than the retry window"));
    }
    if (request.createdMillis()
        > Math.max(clock.millis(), clock.wallMillis()) + config.retryWindow().toMillis()) {
      throw new HalcyonException(
          new Failure.Invalid("the request is dated in the future: check the client's clock"));
    }
    return beginAdmitted(strand, settings, start, metadata);
  }

  /// Starts the coordinator of a transaction that was [admitted][#admit] before.
  TransactionDriver beginAdmitted(
      Strand strand,
      CoordinatorConfig settings,
      Coordinator.Start start,
      TransactionMetadata metadata) {
    RingRouting routing = new RingRouting(view());
    Coordinator coordinator =
        new Coordinator(
            protectsRequests()
                ? settings
                : settings.withLifetimeAtMost(config.unprotectedLifetime().toMillis()),
            routing,
            start,
            millis());
    TransactionDriver driver = new TransactionDriver(this, strand, routing, coordinator, metadata);
    open.put(coordinator.id().owner(), driver);
    keepTicking();
    return driver;
  }

  /// Gives an old transaction a new request id, and with it a full lifetime, just before it first
  /// locks, commits or writes much (docs/internals/catalog-and-ddl.md#bulk-loads). Called on its
  /// strand.
  void renameIfOld(TransactionDriver driver) {
    if (driver.ageMillis() > config.unprotectedLifetime().toMillis() / RENAME_DIVISOR) {
      Coordinator coordinator = driver.coordinator();
      Owner before = coordinator.id().owner();
      coordinator.reassignRequestId(nextRequestId(), millis());
      open.put(coordinator.id().owner(), driver);
      open.remove(before, driver);
    }
  }

  private boolean protectsRequests() {
    return ClusterVersions.of(view().current().state()) >= ClusterVersions.FAULT_ISOLATION;
  }

  /// Makes the nodes retain a transaction's request id while it runs, and for one retry window
  /// afterwards.
  void protect(TransactionDriver driver) {
    long now = clock.millis();
    long created = driver.coordinator().id().request().createdMillis();

    if (now - created > config.retryWindow().toMillis() / PROTECT_DIVISOR && protectsRequests()) {
      protectedTimestamps.protectRequest(
          created, config.retryWindow(), TransactionViews.describe(driver));
    }
  }

  /// Returns an id for a request whose client sent none.
  RequestId nextRequestId() {
    return new RequestId(requestIdSession, requestIdSequence.incrementAndGet(), clock.millis());
  }

  /// Returns a request id that can be shown to the client, because no other id can be guessed from
  /// it.
  RequestId nextPublicRequestId() {
    long number = requestIdSequence.incrementAndGet();
    // Within one millisecond, the session field determines which request is older.
    return new RequestId((number << 48) | (Randomness.identity() >>> 16), number, clock.millis());
  }

  /// Returns a unique coordinator id.
  static long nextCoordinator() {
    return COORDINATORS.incrementAndGet();
  }

  @Nullable TransactionDriver find(Owner owner) {
    return open.get(owner);
  }

  @Nullable TransactionDriver ofCoordinator(long coordinator) {
    return open.keySet().stream()
        .filter(owner -> owner.coordinator() == coordinator)
        .findAny()
        .map(open::get)
        .orElse(null);
  }

  Collection<TransactionDriver> all() {
    return List.copyOf(open.values());
  }

  /// Rolls back the transactions that an SQL session has left open, however the session ended.
  public void sessionClosed(int session) {
    for (QuerySnapshot query : queries) {
      if (query.session() == session) {
        query.rollback();
      }
    }
    for (TransactionDriver driver : open.values()) {
      if (driver.metadata().session() == session) {
        driver.strand().execute(() -> driver.abandon(BlockingTxnClient.rolledBack()));
      }
    }
  }

  void onTransactionFinished(TransactionDriver driver, long buffered) {
    free(buffered);
    open.remove(driver.coordinator().id().owner(), driver);
    signalIfEmpty();
  }

  private void signalIfEmpty() {
    if (count() == 0) {
      synchronized (empty) {
        empty.notifyAll();
      }
    }
  }

  /// Reserves memory for buffered writes.
  ///
  /// @return null on success, otherwise the failure
  @Nullable Failure reserve(long bytes) {
    if (bufferedBytes.addAndGet(bytes) > bufferedBytesMax) {
      bufferedBytes.addAndGet(-bytes);
      return new Failure.Overloaded(
          "the router's transaction write buffers have reached their limit of "
              + bufferedBytesMax
              + " bytes: split large ones, or give the router more memory",
          RETRY_AFTER);
    }
    return null;
  }

  /// Releases reserved write buffer memory.
  void free(long bytes) {
    bufferedBytes.addAndGet(-bytes);
  }

  private void keepTicking() {
    if (ticking.compareAndSet(false, true)
        && !LoopTimer.after(timers, TICK.toNanos(), this::tick)) {
      ticking.set(false);
    }
  }

  private void tick() {
    queries.forEach(QuerySnapshot::tick);
    open.values().forEach(driver -> driver.strand().execute(driver::tick));
    ticking.set(false);
    if (count() > 0) {
      keepTicking();
    }
  }

  /// Schedules a tick for a transaction that is waiting to retry a request.
  void scheduleRetryTick(TransactionDriver driver) {
    long rest = TimeUnit.MILLISECONDS.toNanos(CoordinatorConfig.DEFAULT.restMillis() + 1);
    LoopTimer.after(timers, rest, () -> driver.strand().execute(driver::tick));
  }

  /// Runs a task on a transaction's strand after a second, so that a request that a shard rejects
  /// permanently neither busies the event loop nor floods the log.
  void runAfterRejection(TransactionDriver driver, Runnable task) {
    LoopTimer.after(timers, TimeUnit.SECONDS.toNanos(1), () -> driver.strand().execute(task));
  }

  /// Sets the tracing for the transactions of key-value sessions.
  public void traceWith(Tracing traces) {
    tracing = traces;
  }

  Tracing tracing() {
    return tracing;
  }

  void observe(RequestObserver requests) {
    observer = requests;
  }

  /// @param session the number of an SQL session; 0 for other work, which is not observed
  RequestObserver observer(int session) {
    return session == 0 ? RequestObserver.NONE : observer;
  }

  TxnShardClient calls() {
    return calls;
  }

  /// Returns the recent conflicts.
  public RecentEvents<Conflict> conflicts() {
    return conflicts;
  }

  /// Returns the registry of old timestamps that transactions and other readers use.
  public ProtectedTimestamps protectedTimestamps() {
    return protectedTimestamps;
  }

  TransactionEvents events() {
    return events;
  }

  TransactionsConfig config() {
    return config;
  }

  Latches latches() {
    return latches;
  }

  Backoff backoff() {
    return backoff;
  }

  Admission admission() {
    return admission;
  }

  Dispatcher dispatcher() {
    return dispatcher;
  }

  ClusterView view() {
    return dispatcher.view();
  }

  ScheduledExecutorService timers() {
    return timers;
  }

  PhysicalClock clock() {
    return clock;
  }

  long millis() {
    return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
  }

  long nanos() {
    return clock.monotonicNanos();
  }

  private static Failure shuttingDown() {
    return new Failure.Unavailable("the router is shutting down");
  }

  /// Rejects new transactions from now on. Each session ends with its current transaction.
  public void drain() {
    draining = true;
    sessions.forEach(TransactionSession::drain);
  }

  boolean draining() {
    return draining;
  }

  /// Waits until no transaction is open. Blocks; must not be called from an event loop.
  ///
  /// @return false if `timeout` elapsed first; other transactions then clean up the rest
  public boolean awaitEnd(Duration timeout) {
    long until = clock.monotonicNanos() + timeout.toNanos();
    synchronized (empty) {
      while (count() > 0) {
        long left = TimeUnit.NANOSECONDS.toMillis(until - clock.monotonicNanos());
        if (left <= 0) {
          return false;
        }
        try {
          empty.wait(left);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          return false;
        }
      }
    }
    return true;
  }
}
