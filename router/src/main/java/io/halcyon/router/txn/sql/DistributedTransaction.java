package io.halcyon.router.txn.sql;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.router.activity.TrafficMeter;
import io.halcyon.router.bulk.BulkAccess;
import io.halcyon.router.dispatch.AdmissionGate;
import io.halcyon.router.transact.TransactionsConfig;
import io.halcyon.router.txn.BlockingTxnClient;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.Transactions;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.monitor.FanOut;
import io.halcyon.sql.storage.Commands;
import io.halcyon.sql.storage.DiskMap;
import io.halcyon.sql.storage.LockHints.KeyLock;
import io.halcyon.sql.storage.ReadObserver;
import io.halcyon.sql.storage.RowLocks.InsertLock;
import io.halcyon.sql.storage.RowLocks.LockedRows;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.StorageReads.RangePart;
import io.halcyon.sql.storage.StorageReads.RangesRequest;
import io.halcyon.sql.storage.StorageReads.RowHint;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.Traffic;
import io.halcyon.sql.storage.WritePage;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.spill.BufferedWrite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An SQL transaction on the cluster. It converts storage operations into coordinator commands and
/// waits for their results (see {@link BlockingTxnClient}). Owned by the session's thread; any
/// thread may call {@link #cancel}.
final class DistributedTransaction implements StorageTransaction {

  private final AdmissionGate gate;
  private final BulkAccess bulk;
  private final LongSupplier hlc;
  private final TransactionDriver driver;
  private final BlockingTxnClient txnClient;
  private final Supplier<@Nullable MessageReservation> reservations;
  private final Coordinator coordinator;
  private final TransactionsConfig config;
  private final long spillBytes;
  private final long commandsAtBegin;
  private final CoordinatedReads reads;
  private final CoordinatedLocks locks;
  private final FragmentScans shardScans;
  private final SpillingWrites writeBuffer;
  private final Commands commands = new Commands();
  // Null unless the client has chosen the request id, and once the transaction has ended.
  private @Nullable IdempotentRequest request;
  // Whether {@link #restart} has given the coordinator to another transaction.
  private boolean handedOver;
  private long commitNotBefore;
  private Value commitAnswer = Value.EMPTY;
  private final List<Check> commitChecks = new ArrayList<>();

  /// @param driver of a transaction that has had no command yet
  /// @param hlc returns the greatest timestamp that the router has received
  /// @param fanOut the session's counter of shard requests
  /// @param reservations supplies, on the owning thread, the memory reservation for the next rows
  ///   read
  /// @param request null unless the client has chosen the request id
  DistributedTransaction(
      Transactions transactions,
      TransactionDriver driver,
      BulkAccess bulk,
      LongSupplier hlc,
      @Nullable FanOut fanOut,
      Supplier<@Nullable MessageReservation> reservations,
      @Nullable IdempotentRequest request) {
    this(
        driver,
        new BlockingTxnClient(driver, reservations),
        bulk,
        hlc,
        transactions.config(),
        transactions.gate(),
        transactions.spillBytes(),
        reservations);
    this.request = request;
    if (request == null) {
      driver.markRequestIdInternal();
    }
    driver.markKeysAsSql();
    driver.requests().setFanOut(fanOut);
  }

  /// Creates the first attempt, or the next one of a transaction whose coordinator has restarted.
  private DistributedTransaction(
      TransactionDriver driver,
      BlockingTxnClient txnClient,
      BulkAccess bulk,
      LongSupplier hlc,
      TransactionsConfig config,
      AdmissionGate gate,
      long spillBytes,
      Supplier<@Nullable MessageReservation> reservations) {
    this.gate = gate;
    this.reservations = reservations;
    this.bulk = bulk;
    this.hlc = hlc;
    this.config = config;
    this.spillBytes = spillBytes;
    this.driver = driver;
    this.txnClient = txnClient;
    this.coordinator = driver.coordinator();
    this.commandsAtBegin = txnClient.commands();
    this.reads = new CoordinatedReads(txnClient);
    this.locks = new CoordinatedLocks(txnClient, coordinator, reads, reservations);
    this.shardScans = new FragmentScans(driver, bulk, reads, this, reservations);
    this.writeBuffer = new SpillingWrites(driver, txnClient, spillBytes);
    txnClient.readAsOf(commands::reading);
  }

  /// Sets the snapshot that the coordinator was started with. Called before the first read.
  void setInitialSnapshot(long timestamp) {
    reads.onReadAt(timestamp);
  }

  /// Makes a range count as read, without returning its rows.
  void markRead(KeyRange range) {
    reads.markRead(range);
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    return reads.get(keys, null);
  }

  @Override
  public List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint rows) {
    return reads.get(keys, rows);
  }

  @Override
  public byte @Nullable [] getValidated(byte[] key) {
    return reads.getValidated(key);
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    return reads.peek(keys);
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
    return reads.validateReads(always);
  }

  @Override
  public void observeReads(ReadObserver newObserver) {
    reads.observeReads(newObserver);
  }

  @Override
  public List<RangePart> scanAll(RangesRequest request) {
    return reads.scanAll(request);
  }

  @Override
  public long writeCount() {
    return writeBuffer.count();
  }

  @Override
  public WritePage writesIn(KeyRange range, int countMax, long bytesMax) {
    if (writeCount() == 0 || range.isEmpty()) {
      return WritePage.EMPTY;
    }
    Span span = new Span(new Key(range.start()), new Key(range.toBefore()));
    long asOf = commands.reading();
    return txnClient.callOnStrand(
        () -> SqlReads.writes(coordinator.writesIn(span), asOf, countMax, bytesMax));
  }

  @Override
  public long[] commandsOf(List<byte[]> keys) {
    if (writeCount() == 0) {
      long[] none = new long[keys.size()];
      Arrays.fill(none, UNWRITTEN);
      return none;
    }
    return txnClient.callOnStrand(() -> keys.stream().mapToLong(this::commandOf).toArray());
  }

  private long commandOf(byte[] key) {
    BufferedWrite write = coordinator.lastWrite(new Key(key));
    return write == null ? UNWRITTEN : write.command();
  }

  @Override
  public Commands commands() {
    return commands;
  }

  @Override
  public int chooseKey(IntFunction<byte[]> keys) {
    return writeCount() == 0 && lockCount() == 0
        ? 0
        : txnClient.callOnStrand(() -> coordinator.chooseKey(i -> new Key(keys.apply(i))));
  }

  @Override
  public boolean canScanAtShards(KeyRange range) {
    return shardScans.canScan(range);
  }

  @Override
  public ShardScan scanAtShards(
      List<KeyRange> ranges, byte[] fragment, List<WritePage.Write> writes) {
    return shardScans.start(ranges, fragment, writes);
  }

  @Override
  public ScanPage scan(ScanRequest request) {
    return reads.scan(request);
  }

  @Override
  public LockedRows lock(
      List<byte[]> keys, LockStrength strength, LockWait wait, boolean existingOnly) {
    return locks.lock(keys, strength, wait, existingOnly);
  }

  @Override
  public LockedRows lockRows(List<byte[]> keys, RowLock lock) {
    return locks.lockRows(keys, lock);
  }

  @Override
  public void lockFirst(byte[] key, RowLock lock) {
    locks.lockFirst(key, lock);
  }

  @Override
  public LockedRows lockForInsert(List<byte[]> keys, InsertLock kind) {
    return locks.lockForInsert(keys, kind);
  }

  @Override
  public boolean refusesToWait() {
    return locks.refusesToWait();
  }

  @Override
  public int lockCount() {
    return coordinator.locks();
  }

  @Override
  public void upgradeLocks(List<byte[]> keys) {
    locks.upgradeLocks(keys);
  }

  @Override
  public void lockRemoved(List<byte[]> keys) {
    txnClient.run(new TxnCommand.LockRemoved(Lists.map(keys, Key::new)));
  }

  @Override
  public void prefetch(List<byte[]> toRead, List<KeyLock> toLock) {
    locks.prefetch(toRead, toLock);
  }

  @Override
  public void endPrefetch() {
    txnClient.run(new TxnCommand.EndPrefetch());
  }

  @Override
  public boolean assumeAbsent(List<byte[]> keys) {
    txnClient.run(new TxnCommand.AssumeAbsent(Lists.map(keys, Key::new)));
    return true;
  }

  @Override
  public void patch(byte[] key, byte @Nullable [] patch) {
    Value value = patch == null ? null : new Value(patch, 0);
    Key row = new Key(key);
    writeBuffer.write(row, value, new TxnCommand.Patch(row, value));
  }

  @Override
  public byte[] patchResult() {
    return commitAnswer.bytes();
  }

  @Override
  public void put(byte[] key, byte[] value) {
    write(key, new Value(value, 0), false);
  }

  @Override
  public void putKeepingKeys(byte[] key, byte[] value) {
    write(new TxnCommand.Put(new Key(key), new Value(value, 0), false, true, commands.writing()));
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
    write(new TxnCommand.Put(new Key(key), value, derived, false, commands.writing()));
  }

  private void write(TxnCommand.Put put) {
    writeBuffer.write(put.key(), put.value(), put);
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
    return writeBuffer.diskMap();
  }

  @Override
  public void savepoint(String name) {
    txnClient.run(new TxnCommand.Savepoint(name));
    commands.next();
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
    if (writes) {
      // A commit that no node can receive would end with an unknown outcome.
      gate.admitInProgress();
    }
    Value answer = request == null ? Value.EMPTY : request.answerOfCommit();
    TxnResult result =
        txnClient.execute(
            new TxnCommand.Commit(
                answer, request != null, commitNotBefore, notAfter, commitChecks));
    TxnResult.Committed committed = txnClient.expect(result, TxnResult.Committed.class);
    if (request != null && coordinator.superseded()) {
      // The engine must not act as if this transaction's changes had taken effect.
      throw new HalcyonException(
          new Failure.Unavailable("another call with this request id has committed"));
    }
    commitAnswer = committed.answer();
    return writes ? committed.at() : 0;
  }

  @Override
  public void rollback() {
    if (!handedOver) {
      txnClient.rollback();
      if (request != null) {
        request.onTransactionEnd();
        request = null;
      }
    }
  }

  /// A transaction that has spilled is not restarted, because its files would stay until the end.
  @Override
  public @Nullable StorageTransaction restart() {
    if (writeBuffer.isLarge()
        || handedOver
        || !txnClient.callOnStrand(() -> coordinator.isWriter() && !coordinator.hasLostLocks())) {
      return null;
    }
    if (txnClient.commands() > commandsAtBegin) {
      txnClient.run(new TxnCommand.Restart(true));
    }
    handedOver = true;
    var next =
        new DistributedTransaction(
            driver, txnClient, bulk, hlc, config, gate, spillBytes, reservations);
    next.request = request;
    return next;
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
    shardScans.setMeter(begun);
    driver.strand().execute(() -> driver.requests().setMeter(begun));
    return () ->
        begun.read(
            txnClient.callOnStrand(coordinator::shardsWritten).stream()
                .map(ShardId::value)
                .collect(Collectors.toSet()));
  }

  @Override
  public long readTimestamp() {
    return reads.readTimestamp();
  }

  @Override
  public void cancel() {
    txnClient.cancel();
    shardScans.cancel();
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
