package io.halcyon.sql.engine;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.version.Finalization;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.KeyWatch;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// In-memory storage for transactions that do not write the same keys. Pages are very small, so
/// that tests also cover pagination.
public final class InMemoryStorage implements Storage {
  /// The cluster version.
  public int level = Finalization.AFTER;

  static final int PAGE = 7;

  static final PSortedMap<byte[], byte[]> NOTHING = TreePMap.empty(Arrays::compareUnsigned);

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

  /// How many transactions have committed writes, in all threads.
  public final AtomicInteger commits = new AtomicInteger();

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

  /// The keys that commits do not store.
  volatile Predicate<byte[]> ignored = _ -> false;

  /// Called when a lock-holder transaction begins; may block.
  public volatile Runnable keeping = () -> {};

  /// The keys on which no lock-holder transaction gets a lock.
  public volatile Predicate<byte[]> contended = _ -> false;

  /// The number of exclusive lock requests by lock-holder transactions.
  public final AtomicInteger keptExclusively = new AtomicInteger();

  /// Gains a permit whenever such a transaction releases its exclusive locks.
  public final Semaphore givenBack = new Semaphore(0);

  /// Called with each key that a bulk load is about to store; may throw.
  public volatile Consumer<byte[]> loading = _ -> {};

  /// Whether loaded keys are also visible at the previous timestamp. Set it where a whole statement
  /// runs at one timestamp, because a load precedes the commit that references it.
  public boolean loadsBeforeNow;

  /// The timestamp of all reads.
  public long now = 1;

  /// Immutable, so that snapshots and savepoints cost nothing.
  volatile PSortedMap<byte[], byte[]> committed = NOTHING;

  /// The data at the timestamps that {@link #passTime} has ended.
  private final Map<Long, PSortedMap<byte[], byte[]>> history = new ConcurrentHashMap<>();

  /// The keys in the order in which they were stored.
  final List<byte[]> log = new ArrayList<>();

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

    /// How many pages of lookups the shards have evaluated.
    public long lookups;

    /// How many transactions the thread has begun.
    public long transactions;

    /// How many of them have committed writes.
    public long commits;
  }

  private static final ThreadLocal<Counts> COUNTS = ThreadLocal.withInitial(Counts::new);

  /// Starts counting for the calling thread.
  public Counts count() {
    COUNTS.remove();
    return COUNTS.get();
  }

  Counts counts() {
    return COUNTS.get();
  }

  void asked() {
    requests.incrementAndGet();
    requestsOf.merge(Thread.currentThread(), 1, Integer::sum);
  }

  @Override
  public synchronized StorageTransaction begin(TransactionMode mode) {
    transactions.incrementAndGet();
    counts().transactions++;
    Long readAt = mode.readAt();
    var data = readAt == null ? committed : history.getOrDefault(readAt, committed);
    var transaction = new InMemoryTransaction(this, data, false);
    transaction.readAt = readAt;
    return transaction;
  }

  @Override
  public synchronized StorageTransaction beginQuery() {
    return new InMemoryTransaction(this, committed, true);
  }

  @Override
  public synchronized StorageTransaction beginAt(long timestamp) {
    return new InMemoryTransaction(this, history.getOrDefault(timestamp, committed), false);
  }

  @Override
  public StorageTransaction beginLockHolder(Duration lockTimeout) {
    keeping.run();
    return new InMemoryTransaction(this, null, false);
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

  /// See {@link #watch}.
  @Override
  public boolean isUnchanged(List<KeyRange> ranges, long after, long upTo) {
    return true;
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
  public int clusterVersion() {
    return level;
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
  public synchronized long[] liveBytesOf(List<byte[]> prefixes, int blocks) {
    return prefixes.stream().mapToLong(prefix -> bytesOf(List.of(prefix))).toArray();
  }

  @Override
  public synchronized void drop(byte[] start, byte[] end, long readUntil) {
    committed.subMap(start, end).keySet().forEach(this::remove);
  }
}
