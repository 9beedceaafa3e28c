package io.halcyon.sql.engine.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.DatabaseClasses;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.catalog.store.ReadVersions;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.catalog.CachedRows;
import io.halcyon.sql.engine.catalog.CatalogLease;
import io.halcyon.sql.engine.catalog.CatalogLeases;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.engine.catalog.SchemaChangeBarrier;
import io.halcyon.sql.engine.catalog.TableCache;
import io.halcyon.sql.engine.lock.SharedMetadataLocks;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TableStorage;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.storage.TransactionOptions.Scope;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CachedTablesTest {
  private static final Duration LENGTH = Duration.ofSeconds(6);

  private final InMemoryStorage storage = new InMemoryStorage();
  private final EngineRunner sql = new EngineRunner(storage);
  private final AtomicLong nanos = new AtomicLong();
  private final PhysicalClock clock = clock(nanos::get);
  private final ProcessMemory memory =
      new ProcessMemory(1 << 20, 1 << 20, new SpillSpace(SpillSpace.systemDirectory(), 0));
  private final TableCache cache = new TableCache(storage, memory, clock);
  private final CatalogLeases leases =
      new CatalogLeases(storage, CachedTablesTest::layouts, cache, LENGTH, clock);
  private final SharedMetadataLocks sharedLocks = new SharedMetadataLocks(storage);

  private PhysicalClock clock(LongSupplier monotonic) {
    return new PhysicalClock() {
      @Override
      public long millis() {
        return HlcTimestamp.millisOf(storage.now);
      }

      @Override
      public long monotonicNanos() {
        return monotonic.getAsLong();
      }
    };
  }

  private static LayoutCache layouts(StorageReads transaction) {
    return new LayoutCache(CatalogStore.load(transaction), SessionContext.FOR_TEXTS);
  }

  @AfterEach
  void close() {
    leases.close();
  }

  private TableDescriptor table(String name) {
    String oid = sql.run("select '%s'::regclass::oid".formatted(name)).getFirst();
    return sql.engine.catalog().table(Integer.parseInt(oid));
  }

  private boolean isLoaded(TableDescriptor table) {
    CachedRows rows = cache.acquire(table);
    if (rows != null) {
      rows.release();
    }
    return rows != null;
  }

  /// Lets time pass, because a refresh that meets a running load waits for the next renewal.
  private TableDescriptor awaitLoaded(String name) {
    TableDescriptor table = table(name);
    Eventually.holds(
        "a lease and the rows",
        () -> {
          CatalogLease lease = leases.enter(DatabaseDescriptor.FIRST_ID);
          if (lease != null) {
            lease.leave(sharedLocks);
          }
          boolean loaded = lease != null && isLoaded(table);
          nanos.addAndGet(loaded ? 0 : Duration.ofMillis(100).toNanos());
          return loaded;
        });
    return table;
  }

  private TableDescriptor createAndLoad() {
    sql.run("create table t (id int primary key) with (cached)");
    sql.run("insert into t values (1), (2)");
    return awaitLoaded("t");
  }

  /// As in a cluster, the transaction takes its snapshot with its first read.
  private StorageTransaction beginWithLateSnapshot() {
    var stored = new AtomicReference<>(storage.begin(TransactionMode.DEFAULT));
    AtomicLong timestamp = new AtomicLong();
    return (StorageTransaction)
        Proxy.newProxyInstance(
            StorageTransaction.class.getClassLoader(),
            new Class<?>[] {StorageTransaction.class},
            (_, method, arguments) -> {
              if (method.getName().equals("swapSnapshot")) {
                timestamp.compareAndSet(0, (long) arguments[0]);
              }
              if (List.of("get", "peek", "scan").contains(method.getName())
                  && timestamp.compareAndSet(0, storage.now)) {
                stored.set(storage.begin(TransactionMode.DEFAULT));
              }
              return method.getName().equals("readTimestamp")
                  ? timestamp.get()
                  : method.invoke(stored.get(), arguments);
            });
  }

  private record Reader(StorageTransaction transaction, TableStorage rows) {}

  private Reader beginReading(TableDescriptor table) {
    var mode = new TransactionMode(Isolation.READ_COMMITTED, false, false, null);
    StorageTransaction stored = beginWithLateSnapshot();
    var schema =
        new SchemaBoundTransaction(
            stored,
            TransactionOptions.of(mode, Scope.EXPLICIT),
            DatabaseDescriptor.FIRST_ID,
            leases,
            CachedTablesTest::layouts,
            sharedLocks,
            new ReadVersions(storage),
            Objects.requireNonNull(leases.enter(DatabaseDescriptor.FIRST_ID)));
    var checked = new CheckedStorage(stored, schema);
    return new Reader(checked, new CachedTable(table, checked, schema, (_, _, _) -> {}));
  }

  /// Returns the number of requests for a scan of a table's two rows.
  private int requestsOfScan(Reader open, TableDescriptor table) {
    KeyRange rows = KeyRange.of(TableCache.prefixes(table).getLast());
    int before = storage.requestsOf.getOrDefault(Thread.currentThread(), 0);
    assertThat(
            open.rows().scan(new ScanRequest(rows.start(), rows.toBefore(), null, 9, false)).keys())
        .hasSize(2);
    return storage.requestsOf.getOrDefault(Thread.currentThread(), 0) - before;
  }

  /// Stands for a router that is paused or cut off.
  private void stopRenewals() {
    Thread test = Thread.currentThread();
    storage.committing =
        _ -> {
          if (!Thread.currentThread().equals(test)) {
            throw new HalcyonException(new Failure.Unavailable("cut off"));
          }
        };
  }

  @Test
  void aRouterThatCannotRenewItsLeaseStopsReadingItsCache() {
    TableDescriptor table = createAndLoad();
    stopRenewals();
    Reader open = beginReading(table);
    assertThat(requestsOfScan(open, table)).isZero();

    nanos.addAndGet(LENGTH.toNanos());
    open.transaction().newSnapshot();

    assertThat(requestsOfScan(open, table)).isPositive();
  }

  @Test
  void aChangeWaitsOutALeaseInLocalTimeThoughDatabaseTimeHasJumped() {
    var _ = createAndLoad();
    stopRenewals();
    storage.passTime(HlcTimestamp.packMillis(Duration.ofHours(1).toMillis()));
    AtomicLong waited = new AtomicLong();
    PhysicalClock ticking = clock(() -> waited.addAndGet(Duration.ofSeconds(1).toNanos()));
    var own = new CatalogLeases(storage, CachedTablesTest::layouts, cache, Duration.ZERO, clock);

    try (var barrier = new SchemaChangeBarrier(storage, own, ticking, () -> false)) {
      barrier.fenceAndAwaitLeases(Duration.ZERO);
    }

    assertThat(waited.get()).isGreaterThan(LENGTH.toNanos());
    assertThat(storage.readSnapshot(LeaseStore::leases)).as("the next need not wait").isEmpty();
  }

  @Test
  void aSnapshotThatBeganInTheCacheIsTakenBeforeAWrite() {
    TableDescriptor table = createAndLoad();
    Reader open = beginReading(table);
    assertThat(requestsOfScan(open, table)).isZero();
    long begun = storage.now;
    long returned = returnLeaseAndDelete();

    var _ = open.transaction().get(List.of(new byte[] {1}));

    assertThat(open.transaction().readTimestamp()).isBetween(begun, returned);
  }

  /// Returns a timestamp between the two.
  private long returnLeaseAndDelete() {
    leases.releaseForDdl(DatabaseClasses.ALL);
    Eventually.holds(
        "the lease's return", () -> storage.readSnapshot(LeaseStore::leases).isEmpty());
    long between = storage.now;
    storage.passTime(1);
    sql.run("delete from t");
    storage.passTime(1);
    return between;
  }

  @Test
  void aSnapshotWhoseLeaseHasExpiredKeepsItsRowsAndIsNotTakenAfterAWrite() {
    TableDescriptor table = createAndLoad();
    Reader open = beginReading(table);
    assertThat(requestsOfScan(open, table)).isZero();
    // As around the call of a function.
    long outer = open.transaction().swapSnapshot(0);
    var _ = open.transaction().swapSnapshot(outer);

    storage.passTime(HlcTimestamp.packMillis(2 * LENGTH.toMillis()));
    var _ = returnLeaseAndDelete();

    assertThat(requestsOfScan(open, table)).isZero();
    assertThatThrownBy(() -> open.transaction().get(List.of(new byte[] {1})))
        .isInstanceOfSatisfying(
            SqlError.class,
            e -> assertThat(e.origin()).isEqualTo(SqlError.Origin.OUTDATED_SNAPSHOT));
  }

  @Test
  void aTableThatOutgrowsTheMemoryIsEvictedAndOthersAreLoaded() {
    TableDescriptor small = createAndLoad();
    Reader open = beginReading(small);
    assertThat(requestsOfScan(open, small)).isZero();
    open.transaction().rollback();
    leases.releaseForDdl(DatabaseClasses.ALL);

    sql.run("insert into t select generate_series(3, 6000)");
    sql.run("create table later (id int primary key) with (cached)");
    var _ = awaitLoaded("later");

    assertThat(isLoaded(small)).isFalse();
    assertThat(isLoaded(table("t"))).isFalse();
    assertThat(memory.bytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "insert into t values (3, 3) on conflict do nothing",
        "update t set v = 5 where id = 1",
        "delete from t where id = 1",
        "merge into t using (values (1)) s (id) on t.id = s.id when matched then delete",
        "with gone as (delete from t returning id) select count(*) from gone",
        "update over_t set v = 5",
        "update parent set id = 2",
        "truncate t"
      })
  void aWriteRaisesTheTablesVersion(String write) {
    sql.run("create table parent (id int primary key)");
    sql.run("insert into parent values (1)");
    sql.run(
        "create table t (id int primary key, v int, p int references parent on update cascade)");
    sql.run("insert into t values (1, 1, 1)");
    sql.run("create view over_t as select * from t");
    sql.run("alter table t set (cached = true)");
    long before = table("t").version();
    sql.run("update t set v = 0 where id = 9");
    assertThat(table("t").version()).isEqualTo(before);

    sql.run(write);

    assertThat(table("t").version()).isGreaterThan(before);
  }

  private void fails(String sqlState, String statement) {
    assertThatThrownBy(() -> sql.run(statement))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(sqlState));
  }

  @Test
  void theParameterIsShownAndChecked() {
    String options = "select label from pg_seclabels where objname = 't'";
    sql.run("create table t with (cached = on) as select 1 as id");
    assertThat(sql.run(options)).containsExactly("cached=on");
    sql.run("create table p (id int) partition by list (id)");

    fails("22023", "alter table t set (cached = sometimes)");
    fails("0A000", "alter table p attach partition t for values in (1)");
    fails("0A000", "alter table p set (cached)");
    fails("0A000", "create temporary table u (id int) with (cached)");
    fails("0A000", "create materialized view u with (cached) as select 1");

    sql.run("alter table t set (cached = off)");
    assertThat(sql.run(options)).isEmpty();
  }
}
