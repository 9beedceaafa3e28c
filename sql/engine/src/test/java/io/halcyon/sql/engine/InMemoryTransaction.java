package io.halcyon.sql.engine;

import static io.halcyon.sql.engine.InMemoryStorage.PAGE;

import io.halcyon.core.command.Command;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.RowKeyMapping;
import io.halcyon.sql.encoding.RowPatch;
import io.halcyon.sql.fragment.MultiRangeFragment;
import io.halcyon.sql.fragment.SampleRequest;
import io.halcyon.sql.storage.Commands;
import io.halcyon.sql.storage.DiskMap;
import io.halcyon.sql.storage.ReadObserver;
import io.halcyon.sql.storage.Savepoints;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.Traffic;
import io.halcyon.sql.storage.WritePage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// A transaction on an {@link InMemoryStorage}. It takes no locks and validates no reads.
final class InMemoryTransaction implements StorageTransaction {

  private final InMemoryStorage storage;
  private final boolean sees;
  private PSortedMap<byte[], byte[]> base;
  private PSortedMap<byte[], byte[]> now;
  // The number of log entries that the snapshot includes.
  private int seen;
  private final Savepoints<PSortedMap<byte[], byte[]>> savepoints = new Savepoints<>();
  // The deleted keys. Some may be newer than the snapshot.
  private final List<byte[]> deleted = new ArrayList<>();
  private final NavigableSet<byte[]> written = new TreeSet<>(Arrays::compareUnsigned);
  private final List<byte[]> presumed = new ArrayList<>();
  private final Commands commands = new Commands();
  // The data before the first write of each command, as far as it may still be read.
  private final NavigableMap<Long, PSortedMap<byte[], byte[]>> earlier = new TreeMap<>();
  private PSortedMap<byte[], Long> writers = TreePMap.empty(Arrays::compareUnsigned);
  private final Savepoints<PSortedMap<byte[], Long>> savedWriters = new Savepoints<>();
  private boolean patchFailed;
  private byte @Nullable [] patchAnswer;
  private boolean exclusive;
  private final boolean readOnly;

  /// Null unless a client reads the past.
  @Nullable Long readAt;

  /// @param base the data at its snapshot; null for a transaction that only locks
  InMemoryTransaction(
      InMemoryStorage storage, @Nullable PSortedMap<byte[], byte[]> base, boolean readOnly) {
    this.storage = storage;
    this.readOnly = readOnly;
    this.sees = base != null;
    this.base = base == null ? InMemoryStorage.NOTHING : base;
    this.now = this.base;
    this.seen = sees ? storage.log.size() : 0;
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    storage.keysRead.addAndGet(keys.size());
    storage.asked();
    return peek(keys);
  }

  @Override
  public List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint rows) {
    keys.forEach(key -> join(rows, key, visible().get(key)));
    return get(keys);
  }

  private PSortedMap<byte[], byte[]> visible() {
    var state = earlier.ceilingEntry(commands.reading());
    return state == null ? now : state.getValue();
  }

  private void beforeWrite(byte[] key) {
    requireWriter();
    Command command = commands.writing();
    if (earlier.putIfAbsent(command.number(), now) == null) {
      earlier
          .keySet()
          .removeIf(each ->
              command.readers().upTo(each).highest()
                  <= Objects.requireNonNullElse(earlier.lowerKey(each), 0L));
    }
    writers = writers.plus(key, command.number());
  }

  /// A cluster would miss a key whose token its range does not name.
  private static void requireRouted(KeyRange range, byte[] key) {
    long[] tokens = range.tokens();
    if (tokens != null && Arrays.stream(tokens).noneMatch(each -> each == StoredKey.token(key))) {
      throw new AssertionError("a range is not read at the shard of one of its keys");
    }
  }

  private void requireWriter() {
    if (readOnly) {
      throw new AssertionError("the transaction of a pure query writes or locks");
    }
  }

  @Override
  public byte @Nullable [] getValidated(byte[] key) {
    return visible().get(key);
  }

  @Override
  public long swapSnapshot(long to) {
    return 0;
  }

  @Override
  public void newSnapshot() {}

  @Override
  public void lockTimeout(LongSupplier millis) {}

  @Override
  public boolean validateReads(boolean always) {
    return false;
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    List<byte @Nullable []> values = new ArrayList<>();
    keys.forEach(key -> values.add(visible().get(key)));
    storage.counts().rowsRead += keys.size();
    return values;
  }

  /// Makes newly inserted keys and the current catalog version visible.
  @Override
  public void advance(long timestamp) {
    byte[] version = CatalogStore.versionKey();
    synchronized (storage) {
      for (; seen < storage.log.size(); seen++) {
        byte[] key = storage.log.get(seen);
        byte[] value = storage.committed.get(key);
        if (value != null && (!base.containsKey(key) || Arrays.equals(key, version))) {
          base = base.plus(key, value);
          now = now.plus(key, value);
          savepoints.replaceAll(saved -> saved.plus(key, value));
          earlier.replaceAll((_, saved) -> saved.plus(key, value));
        }
      }
    }
  }

  @Override
  public void assumeUnchanged(KeyRange keys, long until) {}

  @Override
  public void commitAfterPresent() {}

  @Override
  public void endSnapshot() {}

  @Override
  public void checkReads(long upTo) {}

  @Override
  public void observeReads(ReadObserver observer) {}

  @Override
  public ScanPage scan(ScanRequest request) {
    storage.asked();
    var range = visible().subMap(request.start(), true, request.end(), false);
    var ordered = request.reverse() ? range.descendingMap() : range;
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    int limit = Math.min(PAGE, request.limit());
    for (var entry : ordered.entrySet()) {
      if (keys.size() == limit) {
        return new ScanPage(keys, values, true);
      }
      storage.rowsRead.incrementAndGet();
      storage.counts().rowsRead++;
      requireRouted(request.range(), entry.getKey());
      join(request.rows(), entry.getKey(), entry.getValue());
      keys.add(entry.getKey());
      values.add(entry.getValue());
    }
    return new ScanPage(keys, values, false);
  }

  @Override
  public List<RangePart> scanAll(RangesRequest request) {
    storage.asked();
    List<RangePart> parts = new ArrayList<>();
    int left = Math.min(storage.rangesPage, request.limit());
    for (KeyRange range : request.ranges()) {
      int wanted = Math.min(left, request.limitEach());
      List<byte[]> keys = new ArrayList<>();
      List<byte[]> values = new ArrayList<>();
      KeyRange rest = left == 0 ? range : null;
      var rows = visible().subMap(range.start(), true, range.toBefore(), false);
      for (var entry : (request.reverse() ? rows.descendingMap() : rows).entrySet()) {
        if (keys.size() == wanted) {
          boolean enough = wanted == request.limitEach();
          rest = enough || keys.isEmpty() ? rest : range.behind(keys.getLast(), request.reverse());
          break;
        }
        requireRouted(range, entry.getKey());
        keys.add(entry.getKey());
        values.add(entry.getValue());
      }
      storage.rowsRead.addAndGet(keys.size());
      left -= keys.size();
      parts.add(new RangePart(keys, values, rest));
    }
    return parts;
  }

  @Override
  public Supplier<Traffic> meter() {
    long before = storage.requests.get();
    return () -> new Traffic(1, storage.requests.get() - before, 0, 0, 0);
  }

  @Override
  public long writeCount() {
    return written.size();
  }

  @Override
  public WritePage writesIn(KeyRange range, int countMax, long bytesMax) {
    return WritePage.of(
        written.subSet(range.start(), range.toBefore()).iterator(),
        key -> new WritePage.Write(key, visible().get(key)),
        countMax,
        bytesMax);
  }

  @Override
  public long[] commandsOf(List<byte[]> keys) {
    return keys.stream().mapToLong(key -> writers.getOrDefault(key, UNWRITTEN)).toArray();
  }

  @Override
  public Commands commands() {
    return commands;
  }

  @Override
  public boolean canScanAtShards(KeyRange range) {
    return storage.evaluates;
  }

  private PSortedMap<byte[], byte[]> overlaid(List<WritePage.Write> writes) {
    PSortedMap<byte[], byte[]> rows = base;
    for (WritePage.Write write : writes) {
      rows =
          write.value() == null ? rows.minus(write.key()) : rows.plus(write.key(), write.value());
    }
    return rows;
  }

  @Override
  public ShardScan scanAtShards(
      List<KeyRange> ranges, byte[] request, List<WritePage.Write> writes) {
    SampleRequest sample = SampleRequest.of(request);
    if (sample != null) {
      KeyRange range = ranges.getFirst();
      return new InMemorySample(
          base.subMap(range.start(), range.toBefore()),
          sample,
          storage.sampledShards,
          storage.counts());
    }
    KeyRange first = ranges.getFirst();
    return new InMemoryShardScan(
        storage, overlaid(writes), MultiRangeFragment.of(request, first.start(), first.toBefore()));
  }

  @Override
  public void upgradeLocks(List<byte[]> keys) {}

  @Override
  public LockedRows lock(
      List<byte[]> keys, LockStrength strength, LockWait policy, boolean existingOnly) {
    requireWriter();
    if (!sees) {
      if (strength == LockStrength.UPDATE) {
        storage.keptExclusively.incrementAndGet();
        exclusive = true;
      }
      return lockUnlessContended(keys, policy);
    }
    // The newest versions are locked, so the snapshot moves up to them.
    advance(0);
    return LockedRows.uncontended(get(keys));
  }

  private LockedRows lockUnlessContended(List<byte[]> keys, LockWait policy) {
    boolean[] skipped = new boolean[keys.size()];
    for (int i = 0; i < skipped.length; i++) {
      skipped[i] = storage.contended.test(keys.get(i));
      if (skipped[i] && policy != LockWait.SKIP) {
        var conflict = new TxnConflict(TxnConflict.Cause.LOCK_TIMEOUT, "", new byte[0], 0, "wait");
        throw new HalcyonException(new Failure.LockNotAvailable(conflict));
      }
    }
    return new LockedRows(
        Collections.nCopies(keys.size(), null), skipped, new boolean[keys.size()]);
  }

  @Override
  public LockedRows lockRows(List<byte[]> keys, RowLock lock) {
    return lock(keys, lock.strength(), lock.policy(), true);
  }

  @Override
  public LockedRows lockForInsert(List<byte[]> keys, InsertLock kind) {
    return lock(keys, LockStrength.NO_KEY_UPDATE, LockWait.WAIT);
  }

  @Override
  public boolean refusesToWait() {
    return false;
  }

  @Override
  public int lockCount() {
    return 0;
  }

  @Override
  public boolean hasLostLocks() {
    return false;
  }

  @Override
  public void lockRemoved(List<byte[]> keys) {}

  @Override
  public void lockFirst(byte[] key, RowLock lock) {}

  @Override
  public void prefetch(List<byte[]> reads, List<KeyLock> locks) {}

  @Override
  public void endPrefetch() {}

  @Override
  public boolean assumeAbsent(List<byte[]> keys) {
    return presumed.addAll(keys);
  }

  @Override
  public void patch(byte[] key, byte @Nullable [] patch) {
    byte[] row = now.get(key);
    byte[] patched = row == null || patch == null ? row : RowPatch.apply(row, patch);
    if (patched == null || !RowPatch.isFullyInline(patched)) {
      patchFailed = true;
    } else if (patch == null) {
      delete(key);
    } else {
      put(key, patched);
      patchAnswer = RowPatch.returnedValues(patched, patch);
    }
  }

  @Override
  public byte[] patchResult() {
    return Objects.requireNonNullElse(patchAnswer, new byte[0]);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    beforeWrite(key);
    now = now.plus(key, value);
    written.add(key);
    storage.counts().rowsWritten++;
    storage.counts().bytesWritten += value.length;
  }

  @Override
  public void putWithTtl(byte[] key, byte[] value, Duration life) {
    put(key, value);
  }

  @Override
  public void putKeepingKeys(byte[] key, byte[] value) {
    put(key, value);
  }

  @Override
  public void putDerived(byte[] key, byte @Nullable [] value) {
    if (value == null) {
      delete(key);
    } else {
      put(key, value);
    }
  }

  @Override
  public void requireWritable(long keys) {}

  @Override
  public int chooseKey(IntFunction<byte[]> keys) {
    return 0;
  }

  @Override
  public void delete(byte[] key) {
    beforeWrite(key);
    now = now.minus(key);
    deleted.add(key);
    written.add(key);
  }

  @Override
  public void savepoint(String name) {
    savepoints.add(name, now);
    savedWriters.add(name, writers);
    commands.next();
  }

  @Override
  public void rollbackTo(String name) {
    now = savepoints.backTo(name);
    writers = savedWriters.backTo(name);
  }

  @Override
  public void release(String name) {
    savepoints.release(name);
    savedWriters.release(name);
  }

  @Override
  public long commit(long notAfter) {
    if (readTimestamp() > notAfter) {
      throw new HalcyonException(
          new Failure.MustRestart(
              new TxnConflict(TxnConflict.Cause.TOO_LATE, "", new byte[0], 0, "")));
    }
    List<byte[]> changed =
        written.stream()
            .filter(storage.ignored.negate())
            .filter(key -> now.containsKey(key) && !Arrays.equals(base.get(key), now.get(key)))
            .toList();
    changed.forEach(storage.committing);
    synchronized (storage) {
      if (patchFailed || presumed.stream().anyMatch(storage.committed::containsKey)) {
        throw new HalcyonException(
            new Failure.MustRestart(
                new TxnConflict(TxnConflict.Cause.WRITE_CHANGED, "", new byte[0], 0, "")));
      }
      deleted.stream().filter(key -> !now.containsKey(key)).forEach(storage::remove);
      changed.forEach(key -> storage.store(key, Objects.requireNonNull(now.get(key))));
    }
    storage.counts().commits += written.isEmpty() ? 0 : 1;
    storage.commits.addAndGet(written.isEmpty() ? 0 : 1);
    return 1;
  }

  @Override
  public void rollback() {
    if (exclusive) {
      exclusive = false;
      storage.givenBack.release();
    }
  }

  @Override
  public long readTimestamp() {
    return readAt == null ? storage.now : readAt;
  }

  @Override
  public void cancel() {}

  @Override
  public void keepAlive() {}

  @Override
  public void resume() {}

  @Override
  public @Nullable StorageTransaction restart() {
    return null;
  }

  @Override
  public void markBulk() {}

  @Override
  public long spillBytes() {
    return Long.MAX_VALUE;
  }

  @Override
  public DiskMap diskMap() {
    throw new IllegalStateException("this storage has no temporary files");
  }

  private void join(@Nullable RowHint hint, byte[] key, byte @Nullable [] value) {
    if (storage.joinedRows != null && hint != null && value != null) {
      storage.joinedRows.add(new RowKeyMapping(hint.mapping()).rowKey(key, value));
    }
  }
}
