package io.halcyon.router.transact;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.sequence.Progression;
import io.halcyon.core.sequence.SequenceState;
import io.halcyon.router.activity.LockKind;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.activity.RunningStatement;
import io.halcyon.router.bulk.BulkAccess;
import io.halcyon.router.watch.ChangedKeys;
import io.halcyon.router.watch.Watches;
import io.halcyon.rpc.release.Levels;
import io.halcyon.rpc.room.Share;
import io.halcyon.sql.storage.ClusterPlacement;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.KeyWatch;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TableUses;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.WaitTimer;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.record.Key;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements the SQL engine's storage on the router's transactions. Thread-safe; blocks until the
/// router has a ring.
public final class TransactionStorage implements Storage {
  private final Transactions transactions;
  private final BulkAccess bulk;
  private final Watches watches;
  private final ClusterPlacement placement;

  public TransactionStorage(
      Transactions transactions, BulkAccess bulk, Watches watches, ClusterPlacement placement) {
    this.placement = placement;
    this.watches = watches;
    this.transactions = transactions;
    this.bulk = bulk;
  }

  /// Replaces the observer of SQL sessions' requests.
  public void observe(RequestObserver observer) {
    transactions.observe(observer);
  }

  @Override
  public KeyLoad load(LongSupplier notAfter) {
    return bulk.load(notAfter);
  }

  @Override
  public ClusterPlacement placement() {
    return placement;
  }

  @Override
  public boolean boundsLoads() {
    return bulk.level() >= Levels.BOUNDED_LOADS;
  }

  @Override
  public boolean hasDatabases() {
    return bulk.level() >= Levels.DATABASES;
  }

  @Override
  public int level() {
    return bulk.level();
  }

  @Override
  public boolean hasValuesApart() {
    return bulk.level() >= Levels.VALUES_APART;
  }

  @Override
  public boolean mayHave(byte[] prefix) {
    return bulk.mayHave(prefix);
  }

  @Override
  public long bytesOf(List<byte[]> prefixes) {
    return bulk.bytesOf(prefixes);
  }

  @Override
  public void drop(byte[] start, byte[] end, long readUntil) {
    bulk.drop(start, end, readUntil);
  }

  @Override
  public StorageTransaction begin(TransactionMode mode) {
    return begin(mode, transactions.config().coordinator(0, 0, 0), TransactionStorage::noShare);
  }

  @Override
  public StorageTransaction beginForClient(TransactionMode mode) {
    return begin(mode, transactions.config().ofSession(0), OpenSession::shareOfThread);
  }

  private StorageTransaction begin(
      TransactionMode mode, CoordinatorConfig settings, Supplier<@Nullable Share> shares) {
    Long asOf = mode.readAt();
    return begin(mode, asOf == null ? 0 : Beginning.past(asOf, transactions), settings, shares);
  }

  @Override
  public StorageTransaction beginQuery() {
    awaitRouting();
    transactions.admit();
    return new QuerySnapshot(transactions, bulk, 0);
  }

  /// The snapshot's age is half the allowed staleness. The other half allows for commit timestamps
  /// that are ahead of this router's clock.
  @Override
  public @Nullable StorageTransaction beginStale(long maxStalenessMillis, boolean oneQuery) {
    awaitRouting();
    long most = transactions.config().stalenessMax().toMillis();
    int ageMillis = Math.clamp(Math.min(maxStalenessMillis, most) / 2, 0, Integer.MAX_VALUE);
    if (ageMillis == 0 || bulk.level() < Levels.PLACEMENT) {
      return null;
    }
    transactions.admit();
    QuerySnapshot snapshot = new QuerySnapshot(transactions, bulk, ageMillis);
    return oneQuery ? snapshot : snapshot.coordinated();
  }

  @Override
  public StorageTransaction beginAt(long timestamp) {
    return begin(TransactionMode.LOOK, timestamp, TransactionStorage::noShare);
  }

  /// Begins a read at a timestamp for a client, whose large responses wait for memory in `share`.
  public StorageTransaction beginAt(long timestamp, Share share) {
    return begin(TransactionMode.LOOK, timestamp, () -> share);
  }

  @Override
  public StorageTransaction keeper(Duration lockTimeout) {
    TransactionMode mode =
        new TransactionMode(TransactionMode.Isolation.READ_COMMITTED, false, false, null);
    return begin(
        mode,
        0,
        transactions.config().ofSession(lockTimeout.toMillis()),
        TransactionStorage::noShare);
  }

  @Override
  public @Nullable SequenceState advanceSequence(byte[] key, Progression progression, long count) {
    return bulk.level() < Levels.SPLITS
        ? null
        : new SequenceCall(transactions, new Key(key), progression, count).run();
  }

  @Override
  public WaitTimer waitTimer() {
    return RunningStatement.waitTimer(LockKind.TABLE);
  }

  @Override
  public TableUses tableUses() {
    return OpenSession.tablesOfThread();
  }

  @Override
  public KeyWatch watch(List<byte[]> prefixes, long after) {
    return ChangedKeys.after(watches, prefixes, after);
  }

  private StorageTransaction begin(
      TransactionMode mode, long readAt, Supplier<@Nullable Share> shares) {
    return begin(mode, readAt, transactions.config().coordinator(0, 0, 0), shares);
  }

  private StorageTransaction begin(
      TransactionMode mode,
      long readAt,
      CoordinatorConfig settings,
      Supplier<@Nullable Share> shares) {
    awaitRouting();
    Isolation isolation = isolation(mode, readAt != 0);
    Coordinator.Start start =
        new Coordinator.Start(
            transactions.nextRequest(), Transactions.nextCoordinator(), null, isolation, readAt);
    Strand strand = new Strand();
    boolean readOnly = mode.readOnly() || readAt != 0;
    Origin origin =
        new Origin(
            "",
            "sql",
            isolation,
            readOnly,
            OpenSession.ownerOfTransaction(transactions::sessionClosed));
    TransactionDriver driver = transactions.begin(strand, settings, start, origin);
    driver.nameless();
    driver.ofSql();
    driver.countIn(OpenSession.fanOutOfThread());
    return new StoredTransaction(transactions, driver, bulk, shares);
  }

  /// The router's internal reads, such as those of the catalog, never wait for memory, because the
  /// requests that hold memory may be waiting for them.
  private static @Nullable Share noShare() {
    return null;
  }

  private void awaitRouting() {
    CompletableFuture<Void> routed = new CompletableFuture<>();
    transactions.whenRouting(
        () -> routed.complete(null),
        failure -> routed.completeExceptionally(new HalcyonException(failure)));
    Asker.await(routed);
  }

  private static Isolation isolation(TransactionMode mode, boolean past) {
    return switch (mode.isolation()) {
      case SERIALIZABLE -> mode.readOnly() || past ? Isolation.SNAPSHOT : Isolation.SERIALIZABLE;
      case SNAPSHOT -> Isolation.SNAPSHOT;
      // A historical read has only one snapshot.
      case READ_COMMITTED -> past ? Isolation.SNAPSHOT : Isolation.READ_COMMITTED;
    };
  }
}
