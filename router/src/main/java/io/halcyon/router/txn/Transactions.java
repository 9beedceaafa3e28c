package io.halcyon.router.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.tenant.FairShare;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.TenantAccount;
import io.halcyon.core.tenant.TenantAccounts;
import io.halcyon.router.activity.RecentEvents;
import io.halcyon.router.dispatch.AdmissionGate;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.router.history.ProtectedTimestamps;
import io.halcyon.router.transact.TransactionsConfig;
import io.halcyon.router.txn.shard.RingRouting;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.sql.statement.CurrentTenant;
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
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The registry of this router's transactions. It begins them for the calling thread's
/// [tenant][CurrentTenant], limits their number and write buffers, and delivers their timer ticks.
///
/// One timer serves all transactions, and runs only while there are any. Thread-safe; only {@link
/// #awaitEnd} blocks.
public final class Transactions {
  private static final AtomicLong COORDINATORS = new AtomicLong(Randomness.identity());

  /// A transaction keeps its request id, and so its priority, until its age exceeds the lifetime
  /// divided by this.
  private static final int RENAME_DIVISOR = 10;

  /// A request is protected once its age exceeds the retry window divided by this.
  private static final int PROTECT_DIVISOR = 4;

  /// The tick interval of each transaction, fine enough for heartbeats and timeouts of a second or
  /// more.
  private static final Duration TICK = Duration.ofMillis(100);

  /// Ticks send heartbeats to nodes that may be healthy, so they slow down only this much.
  private static final int TICK_SLOWDOWN_MAX = 3;

  private final TxnShardClient shards;
  private final AdmissionGate gate;
  private final ScheduledExecutorService timers;
  private final PhysicalClock clock;
  private final TransactionsConfig config;
  private final TransactionEvents events;
  private final RecentEvents<Conflict> conflicts;
  private final ProtectedTimestamps protectedTimestamps;
  private final Latches latches = new Latches();
  private final long requestIdSession = Randomness.identity();
  private final AtomicLong requestIdSequence = new AtomicLong();
  private final ConcurrentMap<Owner, TransactionDriver> open = new ConcurrentHashMap<>();
  // Autocommit queries that have begun to read and have no coordinator.
  private final Set<UncoordinatedQuery> queries = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean ticking = new AtomicBoolean();
  private final Object empty = new Object();
  private volatile TransactionPools pools;
  private volatile @Nullable LargeTransactions large;

  /// @param timers the event loop
  public Transactions(
      TxnShardClient shards,
      ScheduledExecutorService timers,
      PhysicalClock clock,
      TransactionsConfig config,
      TransactionEvents events,
      AdmissionGate gate) {
    this.gate = gate;
    this.shards = shards;
    this.timers = timers;
    this.clock = clock;
    this.config = config;
    this.pools = new TransactionPools(config, new TenantAccounts());
    this.events = events;
    this.conflicts = new RecentEvents<>(clock);
    this.protectedTimestamps = new ProtectedTimestamps(clock, config.holdAfter());
  }

  /// Lets large transactions leave the event loops and spill. Called before the first begins.
  public void enableLargeTransactions(LargeTransactions resources) {
    large = resources;
  }

  /// Counts write buffers in the tenants' accounts, whose limits then apply. Called before clients
  /// are served.
  public void chargeTo(TenantAccounts accounts) {
    pools = new TransactionPools(config, accounts);
  }

  /// Returns a tenant's account.
  public TenantAccount accountOf(Tenant tenant) {
    return pools.accounts().of(tenant);
  }

  private TransactionPools.Shares shares() {
    return pools.of(CurrentTenant.get());
  }

  @Nullable LargeTransactions large() {
    return large;
  }

  /// Returns how many bytes of writes an SQL transaction buffers before it spills them;
  /// `Long.MAX_VALUE` if it cannot.
  public long spillBytes() {
    LargeTransactions resources = large;
    return resources != null && resources.space().isEnabled()
        ? shares().spillBytes()
        : Long.MAX_VALUE;
  }

  /// Returns the number of open transactions, including those that are being cleaned up.
  public int count() {
    return open.size() + queries.size();
  }

  /// Returns how many bytes of writes are buffered.
  public long bufferedBytes() {
    return pools.bufferedBytes();
  }

  /// @throws HalcyonException if no transaction may begin now
  public void admit() {
    gate.admitNew();
    int count = count();
    if (count >= FairShare.unreserved(config.openMax())) {
      Failure refused = shares().checkOpen(count);
      if (refused != null) {
        throw new HalcyonException(refused);
      }
    }
  }

  /// Counts a query as an open transaction, and ticks it until it is unregistered.
  public void register(UncoordinatedQuery query) {
    queries.add(query);
    keepTicking();
  }

  public void unregister(UncoordinatedQuery query) {
    queries.remove(query);
    if (gate.isDraining()) {
      signalIfEmpty();
    }
  }

  /// Unregisters a query that ends without having had a coordinator.
  public void onQueryEnded(UncoordinatedQuery query, TransactionEvents.End how) {
    unregister(query);
    events.ended(how);
  }

  /// Begins a transaction. The router must have a ring.
  ///
  /// @throws HalcyonException if the transaction is rejected
  public TransactionDriver begin(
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
  public TransactionDriver beginAdmitted(
      Strand strand,
      CoordinatorConfig settings,
      Coordinator.Start start,
      TransactionMetadata metadata) {
    RingRouting routing = shards.newRouting();
    Coordinator coordinator = new Coordinator(settings, routing, start, millis());
    TransactionPools.Shares shares = shares();
    TransactionDriver driver =
        new TransactionDriver(this, shards, strand, routing, coordinator, metadata, shares);
    shares.addOpen(1);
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

  /// Makes the nodes retain a transaction's request id while it runs, and for one retry window
  /// afterwards.
  void protect(TransactionDriver driver) {
    long now = clock.millis();
    long created = driver.coordinator().id().request().createdMillis();

    if (now - created > config.retryWindow().toMillis() / PROTECT_DIVISOR) {
      protectedTimestamps.protectRequest(created, config.retryWindow(), driver.describe());
    }
  }

  /// Returns an id for a request whose client sent none.
  public RequestId nextRequestId() {
    return new RequestId(requestIdSession, requestIdSequence.incrementAndGet(), clock.millis());
  }

  /// Returns a request id that can be shown to the client, because no other id can be guessed from
  /// it.
  public RequestId nextPublicRequestId() {
    long number = requestIdSequence.incrementAndGet();
    // Within one millisecond, the session field determines which request is older.
    return new RequestId((number << 48) | (Randomness.identity() >>> 16), number, clock.millis());
  }

  /// Validates a client's read timestamp. A read far ahead of all clocks would delay the leader's
  /// writers until that time.
  ///
  /// @throws HalcyonException if it is not positive or too far ahead
  public long checkReadTimestamp(long timestamp) {
    if (timestamp <= 0) {
      throw new HalcyonException(new Failure.Invalid("a timestamp to read at must be positive"));
    }
    long ahead = clock.millis() + ClockConfig.DEFAULT.acceptedLead().toMillis();
    if (timestamp > HlcTimestamp.packMillis(ahead)) {
      throw new HalcyonException(
          new Failure.OutOfRange(
              "the snapshot at "
                  + new HlcTimestamp(timestamp)
                  + " is ahead of the cluster's clocks"));
    }
    return timestamp;
  }

  /// Returns the snapshot timestamp for a staleness bound; 0 for the present. The oldest allowed
  /// snapshot avoids conflicts with writers.
  public long staleTimestamp(long stalenessMillis) {
    long age = Math.min(stalenessMillis, config.stalenessMax().toMillis());
    return age == 0 ? 0 : HlcTimestamp.packMillis(clock.millis() - age);
  }

  /// Returns a unique coordinator id.
  public static long nextCoordinator() {
    return COORDINATORS.incrementAndGet();
  }

  public @Nullable TransactionDriver find(Owner owner) {
    return open.get(owner);
  }

  public @Nullable TransactionDriver ofCoordinator(LongPredicate wanted) {
    return open.keySet().stream()
        .filter(owner -> wanted.test(owner.coordinator()))
        .findAny()
        .map(open::get)
        .orElse(null);
  }

  public Collection<TransactionDriver> all() {
    return List.copyOf(open.values());
  }

  /// Rolls back the transactions that an SQL session has left open, however the session ended.
  public void sessionClosed(int session) {
    for (UncoordinatedQuery query : queries) {
      if (query.session() == session) {
        query.rollback();
      }
    }
    for (TransactionDriver driver : open.values()) {
      if (driver.metadata().session() == session) {
        driver.strand().execute(() -> driver.abandon(TxnFailures.rolledBack()));
      }
    }
  }

  void onTransactionFinished(TransactionDriver driver) {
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

  private void keepTicking() {
    if (ticking.compareAndSet(false, true)
        && !LoopTimer.after(
            timers, TICK.toNanos() * Math.min(TICK_SLOWDOWN_MAX, clock.slowdown()), this::tick)) {
      ticking.set(false);
    }
  }

  private void tick() {
    queries.forEach(UncoordinatedQuery::tick);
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

  public TransactionsConfig config() {
    return config;
  }

  Latches latches() {
    return latches;
  }

  PhysicalClock clock() {
    return clock;
  }

  /// Returns the monotonic time that the ages of transactions refer to.
  public long millis() {
    return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
  }

  public AdmissionGate gate() {
    return gate;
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
