package io.halcyon.raftstorage.engine.rocks;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.txn.participant.WouldBlockException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactionOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// One open RocksDB with its column families. Translates RocksDB's exceptions into failures and
/// records the fatal ones.
///
/// Thread-safe. Callers must be inside {@link #gate} while they use the database or its iterators.
public final class Database implements AutoCloseable {
  /// The cost of a get, in iterator steps.
  private static final int GET_STEPS = 4;

  private final ShardId shard;
  private final Path directory;
  private final StoreOptions options;
  private final OpenStores stores;
  private final MemtableBudget memtables;
  private final ReadPool readPool;
  private final RocksDB rocks;

  /// Replaced, never modified.
  private volatile Map<ColumnFamily, ColumnFamilyHandle> byFamily;

  /// Flushes hold the read lock. One that missed a new family would not be atomic (S1).
  private final ReadWriteLock familyLock = new ReentrantReadWriteLock();

  private final StoreGate gate = new StoreGate();

  /// The set's monitor serializes snapshot releases with closing the database.
  private final Set<Snapshot> longSnapshots = new HashSet<>();

  /// Shared by all threads, since RocksDB only reads it. Block checksums are verified by default.
  /// The option is set explicitly because all corruption detection depends on it.
  private final ReadOptions reads = new ReadOptions().setVerifyChecksums(true);

  private final ReadOptions cachedReads = new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER);
  private final WriteOptions writes = new WriteOptions().setDisableWAL(true);
  private final FlushOptions flushes = new FlushOptions().setWaitForFlush(true);
  private final CompactRangeOptions compactions =
      new CompactRangeOptions()
          .setExclusiveManualCompaction(false)
          .setCanceled(false)
          .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kSkip);
  private final CompactRangeOptions rewrites =
      new CompactRangeOptions()
          .setExclusiveManualCompaction(false)
          .setCanceled(false)
          .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForce);
  private final ReentrantLock fileDrops = new ReentrantLock();
  private final ReentrantLock compactingFiles = new ReentrantLock();
  private final AtomicBoolean closing = new AtomicBoolean();
  private final LongAdder iterators = new LongAdder();

  private Database(
      ShardId shard,
      Path directory,
      StoreOptions options,
      RocksResources resources,
      RocksDB rocks,
      Map<ColumnFamily, ColumnFamilyHandle> byFamily) {
    this.shard = shard;
    this.directory = directory;
    this.options = options;
    this.stores = resources.stores();
    this.memtables = resources.memtables();
    this.readPool = resources.readPool();
    this.rocks = rocks;
    this.byFamily = byFamily;
  }

  public static Database open(ShardId shard, Path directory, RocksResources resources) {
    Mode mode;
    try {
      Files.createDirectories(directory);
      mode = isNew(shard, directory) ? Mode.CREATE : Mode.WRITE;
    } catch (ReadErrors.UnreadableFileException e) {
      throw new HalcyonException(e.failure(shard), e);
    } catch (IOException e) {
      throw new HalcyonException(
          new Failure.Unavailable("cannot open " + directory + ": " + e.getMessage()), e);
    }
    Database database = open(shard, directory, resources, mode);
    resources.stores().add(database);
    return database;
  }

  private enum Mode {
    CREATE,
    WRITE,
    READ_ONLY
  }

  /// By default, RocksDB creates an empty store if it cannot find `CURRENT`, and then deletes the
  /// existing SST files.
  private static boolean isNew(ShardId shard, Path directory) throws IOException {
    if (ReadErrors.exists(directory.resolve("CURRENT"))) {
      return false;
    }
    if (StrictFiles.list(directory).stream().anyMatch(file -> file.toString().endsWith(".sst"))) {
      throw new HalcyonException(
          new Failure.Corrupted(shard, "store " + directory + " has tables, but no file CURRENT"));
    }
    return true;
  }

  public static Database openReadOnly(ShardId shard, Path directory, RocksResources resources) {
    return open(shard, directory, resources, Mode.READ_ONLY);
  }

  private static Database open(ShardId shard, Path directory, RocksResources resources, Mode mode) {
    StoreOptions options = new StoreOptions(resources);
    options.database().setCreateIfMissing(mode == Mode.CREATE);
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try {
      List<ColumnFamily> families = familiesOf(directory, mode);
      List<ColumnFamilyDescriptor> descriptors =
          families.stream().map(options::descriptor).toList();
      RocksDB rocks =
          mode == Mode.READ_ONLY
              ? RocksDB.openReadOnly(options.database(), directory.toString(), descriptors, handles)
              : RocksDB.open(options.database(), directory.toString(), descriptors, handles);
      Map<ColumnFamily, ColumnFamilyHandle> byFamily = new EnumMap<>(ColumnFamily.class);
      Iterator<ColumnFamilyHandle> inOrder = handles.iterator();
      families.forEach(family -> byFamily.put(family, inOrder.next()));
      return new Database(shard, directory, options, resources, rocks, byFamily);
    } catch (RocksDBException e) {
      options.close();
      throw new HalcyonException(classify(shard, directory, e), e);
    }
  }

  /// Returns the families that every store has, and the optional ones that this store has.
  private static List<ColumnFamily> familiesOf(Path directory, Mode mode) throws RocksDBException {
    List<byte[]> stored;
    try (Options listing = new Options()) {
      stored =
          mode == Mode.CREATE
              ? List.of()
              : RocksDB.listColumnFamilies(listing, directory.toString());
    }
    return Arrays.stream(ColumnFamily.values())
        .filter(family ->
            !family.isOptional()
                || stored.stream().anyMatch(name -> Arrays.equals(name, family.nameBytes())))
        .toList();
  }

  public List<ColumnFamily> families() {
    return List.copyOf(byFamily.keySet());
  }

  public boolean has(ColumnFamily family) {
    return byFamily.containsKey(family);
  }

  /// Creates an optional family. Waits for flushes in progress; a failure is fatal.
  public void create(ColumnFamily family) {
    familyLock.writeLock().lock();
    try {
      Map<ColumnFamily, ColumnFamilyHandle> more = new EnumMap<>(byFamily);
      more.put(family, rocks.createColumnFamily(options.descriptor(family)));
      byFamily = more;
    } catch (RocksDBException e) {
      throw fatal(e);
    } finally {
      familyLock.writeLock().unlock();
    }
  }

  /// Applies a share. After a failure, the next call does.
  void useShare(StoreShare share) {
    try {
      options.useShare(share, rocks, byFamily);
    } catch (RocksDBException e) {
      throw failure(e);
    }
  }

  public ShardId shard() {
    return shard;
  }

  public Path directory() {
    return directory;
  }

  /// Returns the options for a family's files outside the store; the caller closes them.
  public Options optionsOf(ColumnFamily family) {
    return options.of(family);
  }

  /// Returns the lock for dropping whole SST files. That also drops their tombstones, so a
  /// concurrent {@link FilePurge} would keep the records that the tombstones hid.
  public ReentrantLock fileDrops() {
    return fileDrops;
  }

  public StoreGate gate() {
    return gate;
  }

  /// Returns the raw database for operations that this class does not wrap. Pass its exceptions to
  /// {@link #failure}.
  public RocksDB rocks() {
    return rocks;
  }

  public ColumnFamilyHandle handle(ColumnFamily family) {
    return Objects.requireNonNull(byFamily.get(family));
  }

  /// Returns a copy of a record's value; one native call, one allocation.
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    try {
      byte[] value = rocks.get(handle(family), readOptions(), key);
      ReadScope.current().copied(value == null ? 0 : value.length);
      return value;
    } catch (RocksDBException e) {
      throw failure(e);
    }
  }

  /// Copies as much of a record's value as fits. Returns the value's full length, or {@link
  /// RocksDB#NOT_FOUND}. Costs one native call and no heap allocation.
  public int get(ColumnFamily family, byte[] buffer, int offset, int length, byte[] target) {
    try {
      int found =
          rocks.get(
              handle(family), readOptions(), buffer, offset, length, target, 0, target.length);
      ReadScope.current().copied(found);
      return found;
    } catch (RocksDBException e) {
      throw failure(e);
    }
  }

  RocksIterator newIterator(ColumnFamily family, ReadOptions how) {
    iterators.increment();
    return rocks.newIterator(handle(family), how);
  }

  /// Returns how many iterators have been opened.
  public long iteratorsOpened() {
    return iterators.sum();
  }

  private ReadOptions readOptions() {
    ReadScope scope = ReadScope.current();
    if (scope.isCacheOnly()) {
      scope.charge(GET_STEPS);
      return cachedReads;
    }
    beforeBlockingRead();
    ReadScope.View view = scope.view();
    return view == null ? reads : view.options();
  }

  /// Must be called before every get and iterator that may wait for the disk.
  public void beforeBlockingRead() {
    readPool.blockingReads().increment();
  }

  public ReadPool readPool() {
    return readPool;
  }

  /// Writes a batch without a write-ahead log. A failure is fatal, because the entry's effect on
  /// the store is then unknown.
  public void write(byte[] serialized) {
    try (WriteBatch batch = new WriteBatch(serialized)) {
      rocks.write(writes, batch);
    } catch (RocksDBException e) {
      throw fatal(e);
    }
    memtables.written(serialized.length);
  }

  /// Starts a flush of all families. Does nothing during a write stall, which would block the
  /// caller too.
  void beginFlush() {
    if (property(ColumnFamily.META, StoreProperties.WRITES_STOPPED) > 0
        || property(ColumnFamily.META, StoreProperties.DELAYED_WRITE_RATE) > 0) {
      return;
    }
    try (FlushOptions background = new FlushOptions()) {
      flush(background.setWaitForFlush(false).setAllowWriteStall(true));
    }
  }

  /// Flushes all families atomically and waits; a failure is fatal.
  public void flush() {
    flush(flushes);
  }

  private void flush(FlushOptions how) {
    familyLock.readLock().lock();
    try {
      rocks.flush(how, List.copyOf(byFamily.values()));
    } catch (RocksDBException e) {
      throw fatal(e);
    } finally {
      familyLock.readLock().unlock();
    }
  }

  /// Compacts all families and waits; {@link #close} cancels it.
  public void compact() {
    compact(compactions);
  }

  /// As {@link #compact()}, but also rewrites the files that are in the last level already.
  public void rewrite() {
    compact(rewrites);
  }

  private void compact(CompactRangeOptions how) {
    try {
      for (ColumnFamilyHandle handle : byFamily.values()) {
        rocks.compactRange(handle, null, null, how);
      }
    } catch (RocksDBException e) {
      throw failure(e);
    }
  }

  /// Compacts files on the calling thread, and returns the new ones; {@link #close} cancels it.
  public List<String> compactFiles(
      ColumnFamily family, List<String> files, int level, CompactionOptions how)
      throws RocksDBException {
    compactingFiles.lock();
    try {
      if (closing.get()) {
        throw new HalcyonException(new Failure.Unavailable("the replica's store is closed"));
      }
      return rocks.compactFiles(how, handle(family), files, level, 0, null);
    } finally {
      compactingFiles.unlock();
    }
  }

  private void cancelCompactFiles() {
    if (compactingFiles.isLocked()) {
      rocks.abortAllCompactions();
      compactingFiles.lock();
      try {
        // A flush that is in progress may wait for a compaction.
        rocks.resumeAllCompactions();
      } finally {
        compactingFiles.unlock();
      }
    }
  }

  /// Returns whether a snapshot is in use that does not see the write with this sequence number.
  public boolean hasSnapshotBefore(long sequence) {
    return property(ColumnFamily.META, "rocksdb.num-snapshots") > 0
        && property(ColumnFamily.META, "rocksdb.oldest-snapshot-sequence") < sequence;
  }

  public Snapshot snapshot() {
    return rocks.getSnapshot();
  }

  public void release(Snapshot snapshot) {
    rocks.releaseSnapshot(snapshot);
    snapshot.close();
  }

  /// Takes a snapshot that may be held outside the gate. {@link #close} releases it if the caller
  /// has not.
  public Snapshot longSnapshot() {
    synchronized (longSnapshots) {
      Snapshot snapshot = snapshot();
      longSnapshots.add(snapshot);
      return snapshot;
    }
  }

  /// Idempotent. May be called outside the gate.
  public void releaseLongSnapshot(Snapshot snapshot) {
    synchronized (longSnapshots) {
      if (longSnapshots.remove(snapshot)) {
        release(snapshot);
      }
    }
  }

  public long property(ColumnFamily family, String name) {
    try {
      return rocks.getLongProperty(handle(family), name);
    } catch (RocksDBException e) {
      throw failure(e);
    }
  }

  /// Returns a property's sum over all families.
  public long property(String name) {
    long sum = 0;
    for (ColumnFamily family : byFamily.keySet()) {
      sum += property(family, name);
    }
    return sum;
  }

  /// Returns the number of SST files at a level. RocksDB reports it only as text.
  public long filesAtLevel(int level) {
    long sum = 0;
    try {
      for (ColumnFamilyHandle handle : byFamily.values()) {
        sum += Long.parseLong(rocks.getProperty(handle, StoreProperties.filesAtLevel(level)));
      }
    } catch (RocksDBException e) {
      throw failure(e);
    }
    return sum;
  }

  /// Translates the exception of a read. Corruption and read errors also fail the gate.
  public RuntimeException failure(RocksDBException e) {
    Status status = e.getStatus();
    if (status != null
        && status.getCode() == Status.Code.Incomplete
        && ReadScope.current().isCacheOnly()) {
      return new WouldBlockException();
    }
    Failure failure = classify(shard, directory, e);
    if (failure instanceof Failure.Corrupted) {
      gate.fail(failure);
    }
    return new HalcyonException(failure, e);
  }

  /// Fails the gate and translates the exception. Used for errors after which the store must stop
  /// serving.
  public HalcyonException fatal(RocksDBException e) {
    Failure failure = classify(shard, directory, e);
    gate.fail(failure);
    return new HalcyonException(failure, e);
  }

  private static Failure classify(ShardId shard, Path directory, RocksDBException e) {
    Status status = e.getStatus();
    String detail = "store " + directory + ": " + e.getMessage();
    if (status != null && (isCorruption(status) || isMissingFile(status, detail))) {
      return new Failure.Corrupted(shard, detail);
    }
    if (status == null || status.getCode() != Status.Code.IOError) {
      return new Failure.Internal(detail);
    }
    // Other I/O errors, such as a full disk, leave the stored data intact.
    return ReadErrors.describesReadError(String.valueOf(e.getMessage()))
        ? ReadErrors.failure(shard, detail)
        : new Failure.Unavailable(detail);
  }

  private static boolean isCorruption(Status status) {
    return status.getCode() == Status.Code.Corruption;
  }

  /// Returns whether an SST or blob file listed in the manifest is missing. RocksDB's Java API has
  /// no status code for this.
  private static boolean isMissingFile(Status status, String detail) {
    return status.getCode() == Status.Code.IOError
        && (detail.contains(".sst") || detail.contains(".blob"))
        && detail.contains("No such file or directory");
  }

  /// Waits for calls in progress, then frees all native resources. Idempotent.
  @Override
  public void close() {
    if (closing.getAndSet(true)) {
      return;
    }
    compactions.setCanceled(true);
    rewrites.setCanceled(true);
    cancelCompactFiles();
    gate.close();
    stores.remove(this);
    synchronized (longSnapshots) {
      longSnapshots.forEach(this::release);
      longSnapshots.clear();
    }
    for (ColumnFamilyHandle handle : byFamily.values()) {
      handle.close();
    }
    rocks.close();
    reads.close();
    cachedReads.close();
    writes.close();
    flushes.close();
    compactions.close();
    rewrites.close();
    options.close();
  }
}
