package io.halcyon.sql.engine;

import io.halcyon.sql.bound.TableAccess.RowLock;
import java.util.function.IntFunction;
import io.halcyon.sql.storage.ReadObserver;
import io.halcyon.sql.storage.DiskMap;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.encoding.EntryColumns;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.RowKeyMapping;
import io.halcyon.sql.encoding.RowPatch;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.fragment.FragmentRun;
import io.halcyon.sql.fragment.LocalEntries;
import io.halcyon.sql.fragment.MultiRangeFragment;
import io.halcyon.sql.fragment.PageCounts;
import io.halcyon.sql.fragment.SampleRequest;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.KeyWatch;
import io.halcyon.sql.storage.Savepoints;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.Traffic;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.WritePage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// In-memory storage for transactions that do not write the same keys. Pages are very small, so
/// that tests also cover pagination.
public final class InMemoryStorage implements Storage {
  /// The cluster version.
  public int level = Integer.MAX_VALUE;

  private static final int OWN_WRITES_LEVEL = 16;
  private static final int PAGE = 7;

  private static final PSortedMap<byte[], byte[]> NOTHING = TreePMap.empty(Arrays::compareUnsigned);

  private final InMemoryPlacement placement = new InMemoryPlacement();

  /// The maximum number of rows in one page of a multi-range scan.
  public int rangesPage = 10 * PAGE;

  /// Whether shards evaluate plan fragments.
  public boolean evaluates = true;

  /// The number of shards that a sample pretends to come from.
  public int sampledShards = 1;

  /// The sizes in bytes of the pages that shards have returned.
  public final List<Integer> evaluatedPages = new CopyOnWriteArrayList<>();

  /// The number of read requests.
  public final AtomicInteger requests = new AtomicInteger();

  /// How many transactions have begun that could write.
  public final AtomicInteger transactions = new AtomicInteger();

  /// The number of read requests per thread, because statistics are loaded in the background.
  public final Map<Thread, Integer> requestsOf = new ConcurrentHashMap<>();

  /// The number of keys requested by point reads.
  public final AtomicInteger keysRead = new AtomicInteger();

  /// The number of rows returned by range scans.
  public final AtomicInteger rowsRead = new AtomicInteger();

  /// The keys of the rows that shards would derive from index entries; null to derive none.
  public @Nullable List<byte[]> joinedRows;

  /// Called with each key that a commit is about to store; may throw.
  public volatile Consumer<byte[]> committing = _ -> {};

  /// Called when a lock-holder transaction begins; may block.
  public volatile Runnable keeping = () -> {};

  /// The number of exclusive lock requests by lock-holder transactions.
  public final AtomicInteger keptExclusively = new AtomicInteger();

  /// Gains a permit whenever such a transaction releases its exclusive locks.
  public final Semaphore givenBack = new Semaphore(0);

  /// Called with each key that a bulk load is about to store; may throw.
  public volatile Consumer<byte[]> loading = _ -> {};

  /// Whether interrupted jobs resume from their checkpoints. Their loads are never undone.
  public boolean resumesJobs;

  /// Whether loaded keys are also visible at the previous timestamp. Set it where a whole statement
  /// runs at one timestamp, because a load precedes the commit that references it.
  public boolean loadsBeforeNow;

  /// The timestamp of all reads.
  public long now = 1;

  /// Immutable, so that snapshots and savepoints cost nothing.
  private volatile PSortedMap<byte[], byte[]> committed = NOTHING;

  /// The data at the timestamps that {@link #passTime} has ended.
  private final Map<Long, PSortedMap<byte[], byte[]>> history = new ConcurrentHashMap<>();

  /// The keys in the order in which they were stored.
  private final List<byte[]> log = new ArrayList<>();

  /// Returns the currently committed data.
  public NavigableMap<byte[], byte[]> committed() {
    return committed;
  }

  /// Moves to a later timestamp. The present data stays readable at the present one.
  public synchronized void passTime(long packed) {
    history.put(now, committed);
    now += packed;
  }

  /// Stores a key outside any transaction.
  public synchronized void store(byte[] key, byte[] value) {
    committed = committed.plus(key, value);
    log.add(key);
  }

  /// Removes a key outside any transaction.
  public synchronized void remove(byte[] key) {
    committed = committed.minus(key);
  }

  /// One thread's counts of rows read by `get`, `peek` and `scan`, evaluated by shards, and written
  /// by `put`.
  public static final class Counts {
    public long rowsRead;
    public long rowsEvaluated;
    public long rowsWritten;
    public long bytesWritten;
  }

  private static final ThreadLocal<Counts> COUNTS = ThreadLocal.withInitial(Counts::new);

  /// Starts counting for the calling thread.
  public Counts count() {
    COUNTS.remove();
    return COUNTS.get();
  }

  private void asked() {
    requests.incrementAndGet();
    requestsOf.merge(Thread.currentThread(), 1, Integer::sum);
  }

  @Override
  public synchronized StorageTransaction begin(TransactionMode mode) {
    transactions.incrementAndGet();
    return new InMemoryTransaction(true);
  }

  @Override
  public synchronized StorageTransaction beginQuery() {
    InMemoryTransaction query = new InMemoryTransaction(true);
    query.readOnly = true;
    return query;
  }

  private void join(
      StorageReads.@Nullable RowHint hint, byte[] key, byte @Nullable [] value) {
    if (joinedRows != null && hint != null && value != null) {
      joinedRows.add(new RowKeyMapping(hint.mapping()).rowKey(key, value));
    }
  }

  @Override
  public synchronized StorageTransaction beginAt(long timestamp) {
    InMemoryTransaction past = new InMemoryTransaction(true);
    past.base = history.getOrDefault(timestamp, committed);
    past.now = past.base;
    return past;
  }

  @Override
  public StorageTransaction beginLockHolder(Duration lockTimeout) {
    keeping.run();
    return new InMemoryTransaction(false);
  }

  /// Reports no changes, because no writes run concurrently with DDL here.
  @Override
  public KeyWatch watch(List<byte[]> prefixes, long after) {
    return new KeyWatch() {
      @Override
      public Round next(long wanted, Runnable waiting) {
        return new Round(List.of(), wanted);
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public synchronized boolean mayHave(byte[] prefix) {
    return !committed.subMap(prefix, StoredKey.prefixEnd(prefix)).isEmpty();
  }

  @Override
  public InMemoryPlacement placement() {
    return placement;
  }

  @Override
  public boolean hasDatabases() {
    return true;
  }

  @Override
  public boolean supportsOutOfLineValues() {
    return true;
  }

  @Override
  public int clusterVersion() {
    return level;
  }

  @Override
  public boolean supportsLoadDeadlines() {
    return resumesJobs;
  }

  @Override
  public KeyLoad load(LongSupplier notAfter) {
    return new KeyLoad() {
      @Override
      public void put(byte[] key, byte[] value) {
        loading.accept(key);
        if (loadsBeforeNow) {
          history.computeIfPresent(now - 1, (_, past) -> past.plus(key, value));
        }
        store(key, value);
      }

      @Override
      public void finish() {}

      @Override
      public void close() {}
    };
  }

  @Override
  public synchronized long bytesOf(List<byte[]> prefixes) {
    return prefixes.stream()
        .map(KeyRange::of)
        .flatMap(range -> committed.subMap(range.start(), range.toBefore()).entrySet().stream())
        .mapToLong(pair -> pair.getKey().length + pair.getValue().length)
        .sum();
  }

  @Override
  public synchronized void drop(byte[] start, byte[] end, long readUntil) {
    committed.subMap(start, end).keySet().forEach(this::remove);
  }

  private final class InMemoryTransaction implements StorageTransaction {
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
    private boolean patchFailed;
    private byte @Nullable [] patchAnswer;
    private boolean exclusive;
    private boolean readOnly;

    /// @param sees false for a transaction that only locks
    InMemoryTransaction(boolean sees) {
      this.sees = sees;
      this.base = sees ? committed : NOTHING;
      this.now = base;
      this.seen = sees ? log.size() : 0;
    }

    @Override
    public List<byte @Nullable []> get(List<byte[]> keys) {
      keysRead.addAndGet(keys.size());
      asked();
      return peek(keys);
    }

    @Override
    public List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint rows) {
      keys.forEach(key -> join(rows, key, now.get(key)));
      return get(keys);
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
      return now.get(key);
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
      keys.forEach(key -> values.add(now.get(key)));
      COUNTS.get().rowsRead += keys.size();
      return values;
    }

    /// Makes newly inserted keys and the current catalog version visible.
    @Override
    public void advance(long timestamp) {
      byte[] version = CatalogStore.versionKey();
      synchronized (InMemoryStorage.this) {
        for (; seen < log.size(); seen++) {
          byte[] key = log.get(seen);
          byte[] value = committed.get(key);
          if (value != null && (!base.containsKey(key) || Arrays.equals(key, version))) {
            base = base.plus(key, value);
            now = now.plus(key, value);
            savepoints.replaceAll(saved -> saved.plus(key, value));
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
      asked();
      var range = now.subMap(request.start(), true, request.end(), false);
      var ordered = request.reverse() ? range.descendingMap() : range;
      List<byte[]> keys = new ArrayList<>();
      List<byte[]> values = new ArrayList<>();
      int limit = Math.min(PAGE, request.limit());
      for (var entry : ordered.entrySet()) {
        if (keys.size() == limit) {
          return new ScanPage(keys, values, true);
        }
        rowsRead.incrementAndGet();
        COUNTS.get().rowsRead++;
        requireRouted(request.range(), entry.getKey());
        join(request.rows(), entry.getKey(), entry.getValue());
        keys.add(entry.getKey());
        values.add(entry.getValue());
      }
      return new ScanPage(keys, values, false);
    }

    @Override
    public List<RangePart> scanAll(RangesRequest request) {
      asked();
      List<RangePart> parts = new ArrayList<>();
      int left = Math.min(rangesPage, request.limit());
      for (KeyRange range : request.ranges()) {
        int wanted = Math.min(left, request.limitEach());
        List<byte[]> keys = new ArrayList<>();
        List<byte[]> values = new ArrayList<>();
        KeyRange rest = left == 0 ? range : null;
        var rows = now.subMap(range.start(), true, range.toBefore(), false);
        for (var entry : (request.reverse() ? rows.descendingMap() : rows).entrySet()) {
          if (keys.size() == wanted) {
            boolean enough = wanted == request.limitEach();
            rest =
                enough || keys.isEmpty() ? rest : range.behind(keys.getLast(), request.reverse());
            break;
          }
          requireRouted(range, entry.getKey());
          keys.add(entry.getKey());
          values.add(entry.getValue());
        }
        rowsRead.addAndGet(keys.size());
        left -= keys.size();
        parts.add(new RangePart(keys, values, rest));
      }
      return parts;
    }

    @Override
    public Supplier<Traffic> meter() {
      long before = requests.get();
      return () -> new Traffic(1, requests.get() - before, 0, 0, 0);
    }

    @Override
    public long writeCount() {
      return written.size();
    }

    @Override
    public WritePage writesIn(KeyRange range, int countMax, long bytesMax) {
      return WritePage.of(
          written.subSet(range.start(), range.toBefore()).iterator(),
          key -> new WritePage.Write(key, now.get(key)),
          countMax,
          bytesMax);
    }

    @Override
    public boolean hasWritten(byte[] key) {
      return written.contains(key);
    }

    @Override
    public boolean canScanAtShards(KeyRange range) {
      return evaluates && (level >= OWN_WRITES_LEVEL || writesIn(range, 1, 0).writes().isEmpty());
    }

    private PSortedMap<byte[], byte[]> overlaid(List<WritePage.Write> writes) {
      PSortedMap<byte[], byte[]> rows = base;
      for (WritePage.Write write : writes) {
        rows =
            write.value() == null ? rows.minus(write.key()) : rows.plus(write.key(), write.value());
      }
      return rows;
    }

    private LocalEntries local(NavigableMap<byte[], byte[]> snapshot) {
      return (start, end, decoder, taker) -> {
        int rows = 0;
        boolean longer = true;
        byte[] next = end;
        for (var entry : snapshot.subMap(start, end).entrySet()) {
          byte[] key = entry.getKey();
          if (!longer || rows++ == 9 * PAGE) {
            next = key;
            break;
          }
          longer = decoder.add(key, key.length, entry.getValue(), 0, entry.getValue().length);
        }
        if (rows > 0) {
          taker.accept(decoder.batch());
        }
        return next;
      };
    }

    @Override
    public ShardScan scanAtShards(
        List<KeyRange> ranges, byte[] request, List<WritePage.Write> writes) {
      SampleRequest sample = SampleRequest.of(request);
      if (sample != null) {
        KeyRange range = ranges.getFirst();
        return new InMemorySample(
            base.subMap(range.start(), range.toBefore()), sample, sampledShards, COUNTS.get());
      }
      PSortedMap<byte[], byte[]> rows = overlaid(writes);
      MultiRangeFragment asked =
          MultiRangeFragment.of(request, ranges.getFirst().start(), ranges.getFirst().toBefore());
      byte[] fragment = asked.fragment();
      NavigableMap<byte[], byte[]> left = new TreeMap<>(Arrays::compareUnsigned);
      asked.ranges().forEach(range -> left.putAll(rows.subMap(range.start(), range.toBefore())));
      LocalEntries local = local(rows);
      // Joins keep state from batch to batch.
      int batches = Fragment.of(fragment).joins().isEmpty() ? 1 : 20;
      return new ShardScan() {
        private Consumer<PageCounts> onPage = _ -> {};

        @Override
        public void onPage(Consumer<PageCounts> listener) {
          onPage = listener;
        }

        @Override
        public byte @Nullable [] next() {
          asked();
          if (left.isEmpty()) {
            return null;
          }
          FragmentRun run = FragmentRun.of(fragment, local, () -> {});
          FragmentRun other = FragmentRun.of(fragment, local, () -> {});
          // Use small pages, so that groups are split across pages.
          boolean more = true;
          for (int rows = 0; more && rows < batches * 10 * PAGE && !left.isEmpty(); rows++) {
            var entry = left.pollFirstEntry();
            COUNTS.get().rowsEvaluated++;
            byte[] key = entry.getKey();
            boolean longer = run.add(key, key.length, entry.getValue(), 0, entry.getValue().length);
            if (!longer || (rows + 1) % (10 * PAGE) == 0 || left.isEmpty()) {
              EntryColumns batch = run.batch();
              // Simulates a shard's scan cache: another run uses the batch first and must not
              // modify it.
              var _ = other.take(batch);
              more = run.take(batch);
            }
          }
          byte[] page = run.finish();
          onPage.accept(run.counts());
          evaluatedPages.add(page.length);
          return page;
        }

        @Override
        public byte @Nullable [] nextLowest() {
          return next();
        }

        @Override
        public byte @Nullable [] truncate() {
          byte[] end = left.keySet().stream().skip(10 * PAGE).findFirst().orElse(null);
          if (end != null) {
            left.tailMap(end).clear();
          }
          return end;
        }

        @Override
        public void close() {
          left.clear();
        }
      };
    }

    @Override
    public boolean hasLockModes() {
      return true;
    }

    @Override
    public void upgradeLocks(List<byte[]> keys) {}

    @Override
    public LockedRows lock(
        List<byte[]> keys, LockStrength strength, LockWait policy, boolean existingOnly) {
      requireWriter();
      if (!sees) {
        if (strength == LockStrength.UPDATE) {
          keptExclusively.incrementAndGet();
          exclusive = true;
        }
        return LockedRows.uncontended(Collections.nCopies(keys.size(), null));
      }
      // The newest versions are locked, so the snapshot moves up to them.
      advance(0);
      return LockedRows.uncontended(get(keys));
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
    public boolean supportsOutOfLineValues() {
      return true;
    }

    @Override
    public boolean assumeAbsent(List<byte[]> keys) {
      return presumed.addAll(keys);
    }

    @Override
    public boolean supportsPatch(byte @Nullable [] patch) {
      return true;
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
      requireWriter();
      now = now.plus(key, value);
      written.add(key);
      COUNTS.get().rowsWritten++;
      COUNTS.get().bytesWritten += value.length;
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
      requireWriter();
      now = now.minus(key);
      deleted.add(key);
      written.add(key);
    }

    @Override
    public void savepoint(String name) {
      savepoints.add(name, now);
    }

    @Override
    public void rollbackTo(String name) {
      now = savepoints.backTo(name);
    }

    @Override
    public void release(String name) {
      savepoints.release(name);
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
              .filter(key -> now.containsKey(key) && !Arrays.equals(base.get(key), now.get(key)))
              .toList();
      changed.forEach(committing);
      synchronized (InMemoryStorage.this) {
        if (patchFailed || presumed.stream().anyMatch(committed::containsKey)) {
          throw new HalcyonException(
              new Failure.MustRestart(
                  new TxnConflict(TxnConflict.Cause.WRITE_CHANGED, "", new byte[0], 0, "")));
        }
        deleted.stream().filter(key -> !now.containsKey(key)).forEach(InMemoryStorage.this::remove);
        changed.forEach(key -> store(key, Objects.requireNonNull(now.get(key))));
      }
      return 1;
    }

    @Override
    public void rollback() {
      if (exclusive) {
        exclusive = false;
        givenBack.release();
      }
    }

    @Override
    public long readTimestamp() {
      return InMemoryStorage.this.now;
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
  }
}
