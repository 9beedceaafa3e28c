package io.halcyon.sql.engine.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.DatabaseClasses;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.catalog.store.ReadVersions;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.catalog.CatalogLease;
import io.halcyon.sql.engine.catalog.CatalogLeases;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.engine.catalog.SchemaChangeBarrier;
import io.halcyon.sql.engine.catalog.TableCache;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.lock.SharedMetadataLocks;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.storage.TransactionOptions.Scope;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CatalogLeasesTest {
  private static final Duration LENGTH = Duration.ofSeconds(6);

  private final InMemoryStorage storage = new InMemoryStorage();
  private final AtomicLong nanos = new AtomicLong();
  private final TableCache tables =
      new TableCache(
          storage,
          new ProcessMemory(1 << 20, 1 << 20, new SpillSpace(SpillSpace.systemDirectory(), 0)),
          new Clock());
  private final CatalogLeases leases =
      new CatalogLeases(storage, CatalogLeasesTest::layouts, tables, LENGTH, new Clock());
  private final SharedMetadataLocks sharedLocks = new SharedMetadataLocks(storage);
  private final Semaphore asked = new Semaphore(0);
  private final Semaphore answered = new Semaphore(0);
  private volatile int slowdown = 1;
  private int table;

  private final class Clock implements PhysicalClock {
    @Override
    public long millis() {
      return HlcTimestamp.millisOf(storage.now);
    }

    @Override
    public long monotonicNanos() {
      return nanos.get();
    }

    @Override
    public int slowdown() {
      return slowdown;
    }
  }

  private static LayoutCache layouts(StorageReads transaction) {
    return new LayoutCache(CatalogStore.load(transaction), SessionContext.FOR_TEXTS);
  }

  @BeforeEach
  void takeLease() {
    EngineRunner sql = new EngineRunner(storage);
    sql.run("create table t (id int)");
    table = Integer.parseInt(sql.run("select 't'::regclass::oid").getFirst());
    Eventually.holds("a lease", this::isLeased);
  }

  @AfterEach
  void close() {
    storage.committing = _ -> {};
    answered.release();
    leases.close();
  }

  private boolean isLeased() {
    CatalogLease lease = leases.enter(DatabaseDescriptor.FIRST_ID);
    if (lease != null) {
      lease.leave(sharedLocks);
    }
    return lease != null;
  }

  private boolean isReturned() {
    return storage.readSnapshot(LeaseStore::leases).isEmpty();
  }

  private void pass(long millis) {
    storage.now += HlcTimestamp.packMillis(millis);
    nanos.addAndGet(Duration.ofMillis(millis).toNanos());
  }

  private void holdNextCommit() {
    storage.committing =
        _ -> {
          storage.committing = _ -> {};
          asked.release();
          answered.acquireUninterruptibly();
        };
  }

  private SchemaBoundTransaction begin() {
    return begin(storage.begin(TransactionMode.DEFAULT));
  }

  private SchemaBoundTransaction begin(StorageTransaction stored) {
    return new SchemaBoundTransaction(
        stored,
        TransactionOptions.of(TransactionMode.DEFAULT, Scope.EXPLICIT),
        DatabaseDescriptor.FIRST_ID,
        leases,
        CatalogLeasesTest::layouts,
        sharedLocks,
        new ReadVersions(storage),
        Objects.requireNonNull(leases.enter(DatabaseDescriptor.FIRST_ID)));
  }

  @Test
  void aRenewalStartsInTheBackgroundAndMayTakeFourSeconds() throws InterruptedException {
    holdNextCommit();
    pass(1_001);
    asked.acquire();

    pass(4_000);
    assertThat(isLeased()).isTrue();
    pass(999);
    assertThat(isLeased()).isFalse();
  }

  @Test
  void aProcessThatLacksCpuTakesALongerLeaseWhoseExpiryNeverGoesBack() {
    CatalogLease lease = Objects.requireNonNull(leases.enter(DatabaseDescriptor.FIRST_ID));
    long first = lease.until();
    slowdown = 10;
    pass(1_001);
    Eventually.holds("a later expiry", () -> isLeased() && lease.until() > first);
    long stretched = lease.until();
    assertThat(HlcTimestamp.millisOf(stretched - first)).isGreaterThan(54_000);

    slowdown = 1;
    int before = storage.commits.get();
    pass(30_000);
    Eventually.holds("a renewal", () -> isLeased() && storage.commits.get() > before);
    int renewed = storage.commits.get();
    // The next renewal begins only after that one has ended.
    pass(11_000);
    Eventually.holds("a renewal", () -> isLeased() && storage.commits.get() > renewed);

    assertThat(lease.until()).isEqualTo(stretched);
  }

  @Test
  void aFailedRenewalIsRepeatedBeforeTheLeaseExpires() {
    CatalogLease lease = Objects.requireNonNull(leases.enter(DatabaseDescriptor.FIRST_ID));
    long until = lease.until();
    storage.committing =
        _ -> {
          storage.committing = _ -> {};
          throw new HalcyonException(new Failure.Unavailable("no leader"));
        };
    pass(1_001);

    Eventually.holds("a later expiry", () -> lease.until() > until);
  }

  @Test
  void anUnusedLeaseIsReturned() {
    pass(61_000);

    Eventually.holds("the lease is returned", this::isReturned);
  }

  @Test
  void aLeaseThatIsMarkedIdleIsReturnedAndTheNextUseTakesAnother() {
    leases.markIdle();

    Eventually.holds("the lease is returned", this::isReturned);
    Eventually.holds("a lease", this::isLeased);
  }

  @Test
  void anOpenTransactionTradesItsLeaseForLocksAndSeesLaterDdl() {
    StorageTransaction stored = storage.begin(TransactionMode.DEFAULT);
    SchemaBoundTransaction open = begin(stored);
    assertThat(
            open.lockTablesShared(
                List.of(table), new LockWaitTimeout(SystemClock.INSTANCE, () -> false, 0), false))
        .isFalse();

    leases.releaseForDdl(DatabaseClasses.ALL);
    Eventually.holds("the lease is returned", this::isReturned);

    assertThat(sharedLocks.register(List.of(table))).as("has unlocked tables").isFalse();
    assertThat(open.hasValidLease()).isFalse();
    new EngineRunner(storage).run("drop table t");
    pass(1);
    stored.advance(storage.now);
    assertThat(open.latest().snapshot().version()).isEqualTo(1);
    var _ = new CheckedStorage(stored, open).get(List.of(new byte[] {1}));
    assertThat(open.latest().snapshot().version()).isEqualTo(2);
  }

  @Test
  void aSchemaChangeDoesNotCommitAfterItsFence() {
    try (var barrier = new SchemaChangeBarrier(storage, leases, new Clock(), () -> false)) {
      barrier.fenceAndAwaitLeases(Duration.ZERO);
      pass(60_000);
      StorageTransaction change = storage.begin(TransactionMode.DEFAULT);

      assertThatExceptionOfType(HalcyonException.class)
          .isThrownBy(() -> barrier.commitAndRemoveFence(change, Long.MAX_VALUE))
          .extracting(HalcyonException::failure)
          .isInstanceOf(Failure.MustRestart.class);
    }
  }

  @Test
  void aCommitInFlightKeepsTheLeaseStored() throws InterruptedException {
    StorageTransaction stored = storage.begin(TransactionMode.DEFAULT);
    StorageTransaction writer = new CheckedStorage(stored, begin(stored));
    SchemaBoundTransaction idle = begin();
    writer.put(new byte[] {1}, new byte[] {1});
    holdNextCommit();
    Thread commit = Thread.startVirtualThread(writer::commit);
    asked.acquire();

    leases.releaseForDdl(DatabaseClasses.ALL);
    Eventually.holds("the lease ends", () -> !idle.hasValidLease());

    assertThat(commit.join(Duration.ofMillis(200))).isFalse();
    assertThat(isReturned()).isFalse();
    answered.release();
    Eventually.holds("the lease is returned", this::isReturned);
  }
}
