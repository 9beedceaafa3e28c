package io.halcyon.router.txn.sql;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.router.activity.TrafficMeter;
import io.halcyon.router.bulk.BulkAccess;
import io.halcyon.router.bulk.RunningScan;
import io.halcyon.router.transact.TransactionsConfig;
import io.halcyon.router.txn.BlockingTxnClient;
import io.halcyon.router.txn.SpillFiles;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.Transactions;
import io.halcyon.router.txn.TxnFailures;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.rpc.version.ClusterVersions;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.RowPatch;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.monitor.FanOut;
import io.halcyon.sql.storage.DiskMap;
import io.halcyon.sql.storage.ReadObserver;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.Traffic;
import io.halcyon.sql.storage.WritePage;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnCommand.Lock.Purpose;
import io.halcyon.txn.coordinator.TxnCommand.Validation;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An SQL transaction on the cluster. It converts storage operations into coordinator commands and
/// waits for their results (see {@link BlockingTxnClient}). Owned by the session's thread; any
/// thread may call {@link #cancel}.
final class DistributedTransaction implements StorageTransaction {

  /// When the router's write buffers are full, a transaction spills early if it has buffered more
  /// than the spill threshold divided by this.
  private static final int EARLY_SPILL_DIVISOR = 32;

  private final BulkAccess bulk;
  private final LongSupplier hlc;
  private final TransactionDriver driver;
  private final BlockingTxnClient txnClient;
  private final Supplier<@Nullable MessageReservation> reservations;
  private final Coordinator coordinator;
  private final TransactionsConfig config;
  private final long spillBytes;
  private final long commandsAtBegin;
  // Whether {@link #restart} has given the coordinator to another transaction.
  private boolean handedOver;
  private long writeCount;
  private long unspilledBytes;
  private boolean large;
  private long readTimestamp;
  private long commitNotBefore;
  private boolean validating;
  private boolean refusesToWait;
  private Value commitAnswer = Value.EMPTY;
  private final List<Check> commitChecks = new ArrayList<>();
  private volatile @Nullable RunningScan runningScan;
  private @Nullable TrafficMeter meter;
  private @Nullable ReadObserver observer;

  /// @param driver of a transaction that has had no command yet
  /// @param hlc returns the greatest timestamp that the router has received
  /// @param fanOut the session's counter of shard requests
  /// @param reservations supplies, on the owning thread, the memory reservation for the next rows
  ///   read
  DistributedTransaction(
      Transactions transactions,
      TransactionDriver driver,
      BulkAccess bulk,
      LongSupplier hlc,
      @Nullable FanOut fanOut,
      Supplier<@Nullable MessageReservation> reservations) {
    this.reservations = reservations;
    this.bulk = bulk;
    this.hlc = hlc;
    this.config = transactions.config();
    this.spillBytes = transactions.spillBytes();
    this.driver = driver;
    this.txnClient = new BlockingTxnClient(driver, reservations);
    this.coordinator = driver.coordinator();
    this.commandsAtBegin = 0;
    driver.markRequestIdInternal();
    driver.markKeysAsSql();
    driver.setFanOut(fanOut);
  }

  /// Creates the next attempt of a transaction whose coordinator has restarted.
  private DistributedTransaction(DistributedTransaction previous) {
    this.reservations = previous.reservations;
    this.bulk = previous.bulk;
    this.hlc = previous.hlc;
    this.config = previous.config;
    this.spillBytes = previous.spillBytes;
    this.driver = previous.driver;
    this.txnClient = previous.txnClient;
    this.coordinator = previous.coordinator;
    this.commandsAtBegin = txnClient.commands();
  }

  /// Sets the snapshot that the coordinator was started with. Called before the first read.
  void setInitialSnapshot(long timestamp) {
    readTimestamp = timestamp;
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    Validation validation = validating ? Validation.ALWAYS : Validation.BY_ISOLATION;
    return ChunkedKeyReader.read(keys, part -> get(part, validation, null));
  }

  @Override
  public List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint rows) {
    Validation validation = validating ? Validation.ALWAYS : Validation.BY_ISOLATION;
    return ChunkedKeyReader.read(keys, part -> get(part, validation, rows));
  }

  @Override
  public byte @Nullable [] getValidated(byte[] key) {
    return ChunkedKeyReader.read(List.of(key), part -> get(part, Validation.ALWAYS, null))
        .getFirst();
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    return ChunkedKeyReader.read(keys, part -> get(part, Validation.NEVER, null));
  }

  @Override
  public void advance(long timestamp) {
    txnClient.run(new TxnCommand.Advance(timestamp));
  }

  @Override
  public void checkReads(long upTo) {
    if (txnClient.callOnStrand(() -> coordinator.hasUncheckedReads(upTo))) {
      txnClient.run(new TxnCommand.CheckReads(upTo));
    }
  }

  @Override
  public void endSnapshot() {
    txnClient.run(new TxnCommand.EndSnapshot());
  }

  @Override
  public long swapSnapshot(long to) {
    return txnClient.read(new TxnCommand.SwapSnapshot(to)).readAt();
  }

  @Override
  public void newSnapshot() {
    txnClient.run(new TxnCommand.NewSnapshot());
  }

  @Override
  public void lockTimeout(LongSupplier millis) {
    txnClient.lockTimeout(millis);
  }

  @Override
  public boolean validateReads(boolean always) {
    boolean before = validating;
    validating = always;
    return before;
  }

  @Override
  public void observeReads(ReadObserver newObserver) {
    observer = newObserver;
  }

  private void report(List<Row> rows) {
    if (observer != null) {
      observer.onRead(SqlReads.entries(rows));
    }
  }

  /// Returns null if the values are too large for one command.
  private @Nullable List<byte @Nullable []> get(
      List<byte[]> keys, Validation validation, @Nullable RowHint hint) {
    TxnResult result = txnClient.execute(SqlReads.get(keys, validation, hint));
    if (isTooLarge(result, keys)) {
      return null;
    }
    TxnResult.Rows rows = txnClient.expect(result, TxnResult.Rows.class);
    // Under READ COMMITTED, a command that is served from cached rows takes no snapshot.
    readTimestamp = rows.readAt() == 0 ? readTimestamp : rows.readAt();
    report(rows.rows());
    return SqlReads.values(rows);
  }

  private boolean isTooLarge(TxnResult result, List<?> keys) {
    return txnClient.isRejection(result) && keys.size() > 1;
  }

  private void colocated(Span span, KeyRange range) {
    long[] tokens = range.tokens();
    if (tokens != null) {
      txnClient.colocated(span, tokens);
    }
  }

  @Override
  public List<RangePart> scanAll(RangesRequest request) {
    List<Span> spans = new ArrayList<>(request.ranges().size());
    for (KeyRange range : request.ranges()) {
      Span span = new Span(new Key(range.start()), new Key(range.toBefore()));
      colocated(span, range);
      spans.add(span);
    }
    TxnResult.Rows answer =
        txnClient.read(
            new TxnCommand.Ranges(
                spans,
                request.limit(),
                request.limitEach(),
                request.reverse(),
                validating,
                SqlReads.join(request.rows())));
    readTimestamp = answer.readAt();
    report(answer.rows());
    return parts(request.ranges(), spans, answer);
  }

  /// Splits a result by range. Its rows and its unread spans are in the order of the ranges.
  private static List<RangePart> parts(
      List<KeyRange> ranges, List<Span> spans, TxnResult.Rows answer) {
    List<RangePart> parts = new ArrayList<>(ranges.size());
    int row = 0;
    int left = 0;
    for (int i = 0; i < spans.size(); i++) {
      List<byte[]> keys = new ArrayList<>();
      List<byte[]> values = new ArrayList<>();
      while (row < answer.rows().size() && spans.get(i).contains(answer.rows().get(row).key())) {
        Row found = answer.rows().get(row++);
        keys.add(found.key().bytes());
        values.add(Objects.requireNonNull(value(found)));
      }
      KeyRange rest = null;
      if (left < answer.rest().size() && spans.get(i).contains(answer.rest().get(left).start())) {
        Span unread = answer.rest().get(left++);
        Key end = Objects.requireNonNull(unread.end());
        rest = ranges.get(i).between(unread.start().bytes(), end.bytes());
      }
      parts.add(new RangePart(keys, values, rest));
    }
    return parts;
  }

  @Override
  public long writeCount() {
    return writeCount;
  }

  @Override
  public WritePage writesIn(KeyRange range, int countMax, long bytesMax) {
    if (writeCount == 0 || range.isEmpty()) {
      return WritePage.EMPTY;
    }
    Span span = new Span(new Key(range.start()), new Key(range.toBefore()));
    return txnClient.callOnStrand(
        () -> SqlReads.writes(coordinator.writesIn(span), countMax, bytesMax));
  }

  @Override
  public boolean hasWritten(byte[] key) {
    return writeCount > 0 && txnClient.callOnStrand(() -> coordinator.hasWritten(new Key(key)));
  }

  @Override
  public int chooseKey(IntFunction<byte[]> keys) {
    return writeCount == 0 && lockCount() == 0
        ? 0
        : txnClient.callOnStrand(() -> coordinator.chooseKey(i -> new Key(keys.apply(i))));
  }

  /// A node of release 0.2.0 would ignore the writes in a request.
  @Override
  public boolean canScanAtShards(KeyRange range) {
    return (bulk.clusterVersion() >= ClusterVersions.INTENT_BATCHES
            || writesIn(range, 1, 0).writes().isEmpty())
        && (observer == null || observer.allowsScanAtShards(range));
  }

  @Override
  public ShardScan scanAtShards(
      List<KeyRange> ranges, byte[] fragment, List<WritePage.Write> writes) {
    if (!writes.isEmpty() && bulk.clusterVersion() < ClusterVersions.INTENT_BATCHES) {
      throw new InvariantViolation("shards would ignore what a transaction has buffered");
    }
    long first;
    // A read may move the snapshot, and all ranges must have been read at the final one.
    do {
      markRead(ranges.getFirst());
      first = readTimestamp;
      ranges.stream().skip(1).forEach(this::markRead);
    } while (first != readTimestamp);
    if (observer != null) {
      ranges.forEach(observer::onScanAtShards);
    }
    KeyRange firstRange = ranges.getFirst();
    RunningScan scan =
        bulk.scan(
            new BulkAccess.Range(
                firstRange.start(),
                firstRange.toBefore(),
                firstRange.tokens(),
                readTimestamp,
                driver.metadata().staleMillis() > 0),
            fragment,
            writes,
            meter == null ? new TrafficMeter() : meter,
            reservations,
            driver::isBulk,
            this::push);
    if (!driver.metadata().readOnly()) {
      // A replay compares rows in their order, and sums of floats depend on it.
      scan.useRepeatableOrder();
    }
    runningScan = scan;
    return scan;
  }

  /// Pushes the transactions that have intents on keys.
  private void push(List<byte[]> keys) {
    var _ = peek(keys);
    // The write buffer would answer a point read of an own key, but a range read asks the shard.
    List<KeyRange> own =
        keys.stream()
            .filter(this::hasWritten)
            .sorted(Arrays::compareUnsigned)
            .map(key -> new KeyRange(key, Arrays.copyOf(key, key.length + 1), StoredKey.part(key)))
            .toList();
    if (!own.isEmpty()) {
      var _ = scanAll(new RangesRequest(own, own.size(), 1, false));
    }
  }

  private void markRead(KeyRange range) {
    Span span = new Span(new Key(range.start()), new Key(range.toBefore()));
    colocated(span, range);
    // Every shard records the range in its timestamp cache, so no later write lands there at or
    // below the snapshot.
    TxnResult.Rows rows =
        txnClient.read(
            new TxnCommand.Scan(
                span, 1, false, TransactionDriver.READ_BYTES_MAX, validating, true));
    readTimestamp = rows.readAt();
  }

  @Override
  public ScanPage scan(ScanRequest request) {
    TxnCommand.Scan scan = SqlReads.scan(request, validating);
    colocated(scan.span(), request.range());
    TxnResult.Rows rows = txnClient.read(scan);
    readTimestamp = rows.readAt();
    report(rows.rows());
    return SqlReads.page(request, rows);
  }

  @Override
  public LockedRows lock(
      List<byte[]> keys, LockStrength strength, LockWait wait, boolean existingOnly) {
    refusesToWait = wait != LockWait.WAIT;
    return lock(
        keys, part -> new TxnCommand.Lock(part, mode(strength), policy(wait), existingOnly));
  }

  @Override
  public LockedRows lockRows(List<byte[]> keys, RowLock lock) {
    refusesToWait = lock.policy() != LockWait.WAIT;
    Purpose purpose = lock.removes() ? Purpose.REMOVAL : Purpose.ROWS;
    return lock(
        keys,
        part -> new TxnCommand.Lock(part, mode(lock.strength()), policy(lock.policy()), purpose));
  }

  @Override
  public void lockFirst(byte[] key, RowLock lock) {
    txnClient.run(new TxnCommand.LockFirst(new Key(key), mode(lock.strength()), lock.removes()));
  }

  @Override
  public LockedRows lockForInsert(List<byte[]> keys, InsertLock kind) {
    refusesToWait = false;
    WaitPolicy policy =
        kind == InsertLock.ABSENT_AND_FREE ? WaitPolicy.SKIP_LOCKED : WaitPolicy.WAIT;
    Purpose purpose = kind == InsertLock.ALL ? Purpose.INSERT : Purpose.INSERT_IF_ABSENT;
    return lock(
        keys, part -> new TxnCommand.Lock(part, LockMode.NO_KEY_EXCLUSIVE, policy, purpose));
  }

  @Override
  public boolean refusesToWait() {
    return refusesToWait;
  }

  @Override
  public int lockCount() {
    return coordinator.locks();
  }

  private LockedRows lock(List<byte[]> keys, Function<List<Key>, TxnCommand.Lock> command) {
    Set<Key> skipped = new HashSet<>();
    Set<Key> newer = new HashSet<>();
    List<byte @Nullable []> values =
        ChunkedKeyReader.read(
            keys, part -> lock(command.apply(Lists.map(part, Key::new)), skipped, newer));
    return new LockedRows(values, marks(keys, skipped), marks(keys, newer));
  }

  private static boolean[] marks(List<byte[]> keys, Set<Key> marked) {
    boolean[] marks = new boolean[keys.size()];
    for (int i = 0; i < marks.length && !marked.isEmpty(); i++) {
      marks[i] = marked.contains(new Key(keys.get(i)));
    }
    return marks;
  }

  @Override
  public boolean hasLockModes() {
    return bulk.clusterVersion() >= ClusterVersions.ROW_LOCK_MODES;
  }

  @Override
  public void upgradeLocks(List<byte[]> keys) {
    List<byte[]> weaker =
        txnClient.callOnStrand(() ->
            Lists.filter(
                keys, key -> coordinator.lockMode(new Key(key)) == LockMode.NO_KEY_EXCLUSIVE));
    if (!weaker.isEmpty()) {
      var _ = lock(weaker, LockStrength.UPDATE, LockWait.WAIT);
    }
  }

  @Override
  public void lockRemoved(List<byte[]> keys) {
    txnClient.run(new TxnCommand.LockRemoved(Lists.map(keys, Key::new)));
  }

  @Override
  public void prefetch(List<byte[]> reads, List<KeyLock> locks) {
    Map<Key, LockMode> modes = new LinkedHashMap<>();
    locks.forEach(lock -> modes.putIfAbsent(new Key(lock.key()), mode(lock.strength())));
    List<Key> keys = reads.stream().map(Key::new).distinct().toList();
    txnClient.run(new TxnCommand.Prefetch(keys, modes));
  }

  @Override
  public void endPrefetch() {
    txnClient.run(new TxnCommand.EndPrefetch());
  }

  private static LockMode mode(LockStrength strength) {
    return switch (strength) {
      case KEY_SHARE -> LockMode.KEY_SHARED;
      case SHARE -> LockMode.SHARED;
      case NO_KEY_UPDATE -> LockMode.NO_KEY_EXCLUSIVE;
      case UPDATE -> LockMode.EXCLUSIVE;
    };
  }

  private static WaitPolicy policy(LockWait wait) {
    return switch (wait) {
      case WAIT -> WaitPolicy.WAIT;
      case NOWAIT -> WaitPolicy.NOWAIT;
      case SKIP -> WaitPolicy.SKIP_LOCKED;
    };
  }

  /// Returns null if the values are too large for one command.
  ///
  /// @param changed receives the keys that are absent, or newer than the snapshot
  private @Nullable List<byte @Nullable []> lock(
      TxnCommand.Lock lock, Set<Key> skipped, Set<Key> changed) {
    List<Key> keys = lock.keys();
    TxnResult result = txnClient.execute(lock);
    if (isTooLarge(result, keys)) {
      return null;
    }
    TxnResult.Locked locked = txnClient.expect(result, TxnResult.Locked.class);
    readTimestamp = locked.readAt() == 0 ? readTimestamp : locked.readAt();
    MessageReservation reservation = reservations.get();
    if (reservation != null) {
      reservation.markAwaited();
    }
    if (!lock.purpose().inserts()) {
      report(locked.rows());
    }
    Map<Key, Row> found = new HashMap<>();
    locked.rows().forEach(row -> found.put(row.key(), row));
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    for (Key key : keys) {
      Row row = found.get(key);
      if (row == null) {
        skipped.add(key);
      } else if (!row.version().exists()
          || (locked.readAt() != 0 && row.version().timestamp() > locked.readAt())) {
        changed.add(key);
      }
      values.add(row == null ? null : value(row));
    }
    return values;
  }

  private static byte @Nullable [] value(Row row) {
    Value value = row.version().value();
    return value == null ? null : value.bytes();
  }

  @Override
  public boolean assumeAbsent(List<byte[]> keys) {
    if (bulk.clusterVersion() < ClusterVersions.BLIND_WRITES) {
      return false;
    }
    txnClient.run(new TxnCommand.AssumeAbsent(Lists.map(keys, Key::new)));
    return true;
  }

  @Override
  public boolean supportsPatch(byte @Nullable [] patch) {
    boolean computed = patch != null && RowPatch.isComputed(patch);
    return bulk.clusterVersion()
        >= (computed ? ClusterVersions.SPLITS : ClusterVersions.BLIND_WRITES);
  }

  @Override
  public void patch(byte[] key, byte @Nullable [] patch) {
    Value value = patch == null ? null : new Value(patch, 0);
    Key row = new Key(key);
    write(row, value, new TxnCommand.Patch(row, value));
  }

  @Override
  public byte[] patchResult() {
    return commitAnswer.bytes();
  }

  @Override
  public boolean supportsOutOfLineValues() {
    return bulk.clusterVersion() >= ClusterVersions.OUT_OF_LINE_VALUES;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    write(key, new Value(value, 0), false);
  }

  @Override
  public void putKeepingKeys(byte[] key, byte[] value) {
    write(new TxnCommand.Put(new Key(key), new Value(value, 0), false, true));
  }

  @Override
  public void putWithTtl(byte[] key, byte[] value, Duration life) {
    write(key, new Value(value, driver.nowMillis() + life.toMillis()), false);
  }

  @Override
  public void delete(byte[] key) {
    write(key, null, false);
  }

  @Override
  public void putDerived(byte[] key, byte @Nullable [] value) {
    write(key, value == null ? null : new Value(value, 0), true);
  }

  private void write(byte[] key, @Nullable Value value, boolean derived) {
    write(new TxnCommand.Put(new Key(key), value, derived));
  }

  private void write(TxnCommand.Put put) {
    write(put.key(), put.value(), put);
  }

  private void write(Key key, @Nullable Value value, TxnCommand command) {
    if (driver.metadata().readOnly()) {
      throw new HalcyonException(new Failure.Invalid("the transaction is read-only"));
    }
    int length = value == null ? 0 : value.bytes().length;
    if (length > StoredKey.VALUE_BYTES_MAX) {
      // Check now: a shard would reject the commit, which cannot be abandoned once it has been
      // sent.
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "object is too big to be stored: size %d, maximum size %d"
              .formatted(length, StoredKey.VALUE_BYTES_MAX));
    }
    reserve(TransactionDriver.writeBytes(key, value));
    writeCount++;
    if (command instanceof TxnCommand.Put put) {
      txnClient.write(put);
    } else {
      txnClient.run(command);
    }
  }

  private void reserve(long bytes) {
    if (unspilledBytes > spillBytes) {
      spill();
    }
    Failure full = driver.reserve(bytes);
    if (full != null && unspilledBytes > spillBytes / EARLY_SPILL_DIVISOR) {
      spill();
      full = driver.reserve(bytes);
    }
    if (full != null) {
      throw new HalcyonException(full);
    }
    unspilledBytes += bytes;
  }

  private void spill() {
    // Two tasks, since an event loop may still run the first.
    if (files().isPresent()) {
      txnClient.runOnStrand(driver::spill);
    }
    unspilledBytes = 0;
    large = true;
  }

  @Override
  public void requireWritable(long keys) {
    if (keys > config.writesMax()) {
      throw new HalcyonException(
          new Failure.TxnTooLarge(config.ofSession(0).describeWriteLimits()));
    }
  }

  @Override
  public void markBulk() {
    driver.markBulk();
  }

  @Override
  public long spillBytes() {
    return spillBytes;
  }

  @Override
  public DiskMap diskMap() {
    return new RunDiskMap(
        files().orElseThrow(() -> new HalcyonException(TxnFailures.rolledBack())));
  }

  private Optional<SpillFiles> files() {
    return txnClient.callOnStrand(() -> Optional.ofNullable(driver.files()));
  }

  @Override
  public void savepoint(String name) {
    txnClient.run(new TxnCommand.Savepoint(name));
  }

  @Override
  public void rollbackTo(String name) {
    txnClient.run(new TxnCommand.RollbackTo(name, true));
  }

  @Override
  public void release(String name) {
    txnClient.run(new TxnCommand.ReleaseSavepoint(name));
  }

  @Override
  public void assumeUnchanged(KeyRange keys, long until) {
    Key start = new Key(keys.start());
    Span span = keys.end() == null ? Span.point(start) : new Span(start, new Key(keys.toBefore()));
    commitChecks.add(new Check(span, until));
  }

  @Override
  public void commitAfterPresent() {
    commitNotBefore = hlc.getAsLong() + 1;
  }

  @Override
  public long commit(long notAfter) {
    boolean writes = coordinator.writes() > 0;
    TxnResult result =
        txnClient.execute(
            new TxnCommand.Commit(Value.EMPTY, false, commitNotBefore, notAfter, commitChecks));
    TxnResult.Committed committed = txnClient.expect(result, TxnResult.Committed.class);
    commitAnswer = committed.answer();
    return writes ? committed.at() : 0;
  }

  @Override
  public void rollback() {
    if (!handedOver) {
      txnClient.rollback();
    }
  }

  /// A transaction that has spilled is not restarted, because its files would stay until the end.
  @Override
  public @Nullable StorageTransaction restart() {
    if (large
        || handedOver
        || !txnClient.callOnStrand(() -> coordinator.isWriter() && !coordinator.hasLostLocks())) {
      return null;
    }
    if (txnClient.commands() > commandsAtBegin) {
      txnClient.run(new TxnCommand.Restart(true));
    }
    handedOver = true;
    return new DistributedTransaction(this);
  }

  /// Asks the shards, because a conflict can come before the commit has verified the locks.
  @Override
  public boolean hasLostLocks() {
    try {
      txnClient.run(new TxnCommand.VerifyLocks());
    } catch (HalcyonException _) {
      // The transaction has ended or was cancelled, so its locks cannot be confirmed.
      return true;
    }
    return txnClient.callOnStrand(coordinator::hasLostLocks);
  }

  @Override
  public Supplier<Traffic> meter() {
    TrafficMeter begun = new TrafficMeter();
    meter = begun;
    driver.strand().execute(() -> driver.meter(begun));
    return () ->
        begun.read(
            txnClient.callOnStrand(coordinator::shardsWritten).stream()
                .map(ShardId::value)
                .collect(Collectors.toSet()));
  }

  @Override
  public long readTimestamp() {
    return readTimestamp;
  }

  @Override
  public void cancel() {
    txnClient.cancel();
    RunningScan scan = runningScan;
    if (scan != null) {
      scan.cancel();
    }
  }

  @Override
  public void resume() {
    txnClient.resume();
  }

  @Override
  public void keepAlive() {
    txnClient.run(new TxnCommand.KeepAlive());
  }
}
