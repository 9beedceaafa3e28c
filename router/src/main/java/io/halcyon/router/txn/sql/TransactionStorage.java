package io.halcyon.router.txn.sql;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.Staleness;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.sequence.SequenceSpec;
import io.halcyon.core.sequence.SequenceState;
import io.halcyon.router.activity.LockKind;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.activity.RunningStatement;
import io.halcyon.router.bulk.BulkAccess;
import io.halcyon.router.txn.BlockingTxnClient;
import io.halcyon.router.txn.Strand;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.TransactionMetadata;
import io.halcyon.router.txn.Transactions;
import io.halcyon.router.txn.shard.RequestObserver;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.router.watch.ChangedKeys;
import io.halcyon.router.watch.Watches;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.ClusterPlacement;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.KeyWatch;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageSnapshot;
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
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements the SQL engine's storage on the router's transactions. Thread-safe; blocks until the
/// router has a ring.
public final class TransactionStorage implements Storage {
  private final Transactions transactions;
  private final TxnShardClient shards;
  private final BulkAccess bulk;
  private final Watches watches;
  private final ClusterPlacement placement;
  private final LongSupplier hlc;

  /// @param hlc returns the greatest timestamp that the router has received
  public TransactionStorage(
      Transactions transactions,
      TxnShardClient shards,
      BulkAccess bulk,
      Watches watches,
      ClusterPlacement placement,
      LongSupplier hlc) {
    this.hlc = hlc;
    this.placement = placement;
    this.watches = watches;
    this.transactions = transactions;
    this.shards = shards;
    this.bulk = bulk;
  }

  /// Replaces the observer of SQL sessions' requests.
  public void observe(RequestObserver observer) {
    shards.observe(observer);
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
  public int clusterVersion() {
    return bulk.clusterVersion();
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
  public long[] liveBytesOf(List<byte[]> prefixes, int blocks) {
    return bulk.liveBytesOf(prefixes, blocks);
  }

  @Override
  public void drop(byte[] start, byte[] end, long readUntil) {
    bulk.drop(start, end, readUntil);
  }

  @Override
  public StorageTransaction begin(TransactionMode mode) {
    StorageTransaction internal =
        begin(mode, transactions.config().coordinator(0, 0, 0), TransactionStorage::noReservation);
    if (mode.readOnly()) {
      // The engine's own reads, such as those of schema changes, are no client's load.
      internal.markBulk();
    }
    return internal;
  }

  @Override
  public StorageTransaction beginForClient(TransactionMode mode) {
    CoordinatorConfig settings = transactions.config().ofSession(0);
    IdempotentRequest request = IdempotentRequest.ofThread();
    return request == null || mode.readOnly() || mode.readAt() != null
        ? begin(mode, settings, OpenSession::reservationOfThread)
        : begin(mode, 0, settings, OpenSession::reservationOfThread, request);
  }

  /// Gives the calling thread's transactions a client's request id, until the result is closed.
  public IdempotentRequest beginRequest(RequestId id, RequestFingerprint fingerprint) {
    return new IdempotentRequest(this, transactions, shards, id, fingerprint);
  }

  private StorageTransaction begin(
      TransactionMode mode,
      CoordinatorConfig settings,
      Supplier<@Nullable MessageReservation> reservations) {
    Long asOf = mode.readAt();
    return begin(
        mode, asOf == null ? 0 : transactions.checkReadTimestamp(asOf), settings, reservations);
  }

  @Override
  public long latestTimestamp() {
    return hlc.getAsLong();
  }

  @Override
  public StorageSnapshot beginQuery() {
    BlockingTxnClient.awaitRing(shards);
    transactions.admit();
    return new QuerySnapshot(transactions, shards, bulk, 0);
  }

  /// The snapshot's age is half the allowed staleness. The other half allows for commit timestamps
  /// that are ahead of this router's clock.
  @Override
  public @Nullable StorageSnapshot beginStale(long maxStalenessMillis, boolean oneQuery) {
    BlockingTxnClient.awaitRing(shards);
    long most = transactions.config().stalenessMax().toMillis();
    int ageMillis = Math.clamp(Math.min(maxStalenessMillis, most) / 2, 0, Integer.MAX_VALUE);
    if (ageMillis == 0 || ageMillis > Staleness.ageMaxMillis(maxStalenessMillis)) {
      return null;
    }
    transactions.admit();
    QuerySnapshot snapshot = new QuerySnapshot(transactions, shards, bulk, ageMillis);
    return oneQuery ? snapshot : snapshot.coordinated();
  }

  @Override
  public StorageTransaction beginAt(long timestamp) {
    return beginBulkRead(timestamp, TransactionStorage::noReservation);
  }

  /// Begins a read at a timestamp for a client, whose large responses wait for memory in
  /// `reservation`.
  public StorageTransaction beginAt(long timestamp, MessageReservation reservation) {
    return beginBulkRead(timestamp, () -> reservation);
  }

  private StorageTransaction beginBulkRead(
      long timestamp, Supplier<@Nullable MessageReservation> reservations) {
    StorageTransaction reader = begin(TransactionMode.READ_ONLY_SNAPSHOT, timestamp, reservations);
    reader.markBulk();
    return reader;
  }

  @Override
  public StorageTransaction beginLockHolder(Duration lockTimeout) {
    TransactionMode mode =
        new TransactionMode(TransactionMode.Isolation.READ_COMMITTED, false, false, null);
    return begin(
        mode,
        0,
        transactions.config().ofSession(lockTimeout.toMillis()),
        TransactionStorage::noReservation);
  }

  @Override
  public SequenceState advanceSequence(byte[] key, SequenceSpec spec, long count) {
    return new SequenceCall(transactions, shards, new Key(key), spec, count).run();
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

  /// Reads the ranges at the earlier timestamp, and has the shards validate those reads.
  @Override
  public boolean isUnchanged(List<KeyRange> ranges, long after, long upTo) {
    DistributedTransaction reader =
        begin(TransactionMode.DEFAULT, 0, TransactionStorage::noReservation);
    try {
      var _ = reader.swapSnapshot(after);
      ranges.forEach(reader::markRead);
      if (reader.readTimestamp() != after) {
        return false;
      }
      reader.advance(upTo);
      return true;
    } catch (HalcyonException e) {
      if (e.failure().isConflict()) {
        return false;
      }
      throw e;
    } finally {
      reader.rollback();
    }
  }

  private DistributedTransaction begin(
      TransactionMode mode, long readAt, Supplier<@Nullable MessageReservation> reservations) {
    return begin(mode, readAt, transactions.config().coordinator(0, 0, 0), reservations);
  }

  private DistributedTransaction begin(
      TransactionMode mode,
      long readAt,
      CoordinatorConfig settings,
      Supplier<@Nullable MessageReservation> reservations) {
    return begin(mode, readAt, settings, reservations, null);
  }

  private DistributedTransaction begin(
      TransactionMode mode,
      long readAt,
      CoordinatorConfig settings,
      Supplier<@Nullable MessageReservation> reservations,
      @Nullable IdempotentRequest request) {
    BlockingTxnClient.awaitRing(shards);
    Isolation isolation = isolation(mode, readAt != 0);
    boolean readOnly = mode.readOnly() || readAt != 0;
    TransactionMetadata metadata =
        new TransactionMetadata(
            "",
            "sql",
            isolation,
            readOnly,
            OpenSession.ownerOfTransaction(transactions::sessionClosed));
    TransactionDriver driver;
    if (request == null) {
      Coordinator.Start start =
          new Coordinator.Start(
              transactions.nextRequestId(),
              Transactions.nextCoordinator(),
              null,
              isolation,
              readAt);
      driver = transactions.begin(new Strand(), settings, start, metadata);
    } else {
      driver = request.begin(settings, isolation, metadata);
    }
    return new DistributedTransaction(
        transactions, driver, bulk, hlc, OpenSession.fanOutOfThread(), reservations, request);
  }

  /// The router's internal reads, such as those of the catalog, never wait for memory, because the
  /// requests that hold memory may be waiting for them.
  private static @Nullable MessageReservation noReservation() {
    return null;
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
