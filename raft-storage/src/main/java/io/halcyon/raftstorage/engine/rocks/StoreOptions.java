package io.halcyon.raftstorage.engine.rocks;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.TablePropertiesCollectorFactory;

/// All of the RocksDB options. Every caller that opens a store must use them, including read-only
/// callers and tools, because other options can damage the store.
///
/// Owns the native option objects. Close it after the database.
public final class StoreOptions implements AutoCloseable {
  private static final long KIB = 1024;
  private static final long MIB = 1024 * KIB;
  private static final int BLOOM_BITS_PER_KEY = 10;

  private static final long SMALL_ARENA_BLOCK_BYTES = 32 * KIB;

  /// A file is compacted when 3/8 of any 8,192 consecutive records are deletions. Queue tables and
  /// resolved intents cause this.
  private static final long DELETION_WINDOW = 8192;

  private static final long DELETION_TRIGGER = 3072;

  /// The base number of level-0 files that triggers a compaction in bucketed families. A bucket
  /// receives writes across its whole key range for a minute, and then none. With the default of
  /// four files, every replica of a busy node would repeatedly rewrite the whole bucket at the same
  /// time. Reads check a few more files instead.
  private static final int BUCKET_FILES = 12;

  /// Outcomes are so small that a file of the usual size would span many buckets. Compacting the
  /// newest bucket would rewrite all of them.
  private static final long OUTCOME_FILE_BYTES = 2 * MIB;

  /// The prefix `bucket | session` of {@link ColumnFamily#OUTCOMES}. A session's outcomes arrive in
  /// ascending order, so the previous insert position is a hint that saves the memtable search.
  private static final String OUTCOME_SESSION = "rocksdb.FixedPrefix.12";

  /// A write stall blocks every table of a shard. With more than three memtables, RocksDB delays
  /// writes in proportion to their size before it stops them, so small writes keep making progress.
  private static final int MEMTABLES_MAX = 5;

  /// The default is the rate limit of compactions, which is too high to prevent a stop.
  private static final long DELAYED_BYTES_PER_SECOND_PER_JOB = 8 * MIB;

  private static final int LEVEL_0_DELAY_FILES = 36;
  private static final int LEVEL_0_STOP_FILES = 60;

  /// When a snapshot is released, RocksDB rewrites every file that has no older data below it, to
  /// drop what snapshots had kept. That includes each file that was just flushed, moved or linked.
  /// After this delay most of those have been merged or dropped anyway.
  private static final Duration LAST_REWRITE_DELAY = Duration.ofHours(1);

  private static final long MANIFEST_BYTES = 4 * MIB;

  /// RocksDB's default.
  private static final int MANIFEST_GROWTH_PERCENT = 500;

  private final DBOptions database;
  private final Map<ColumnFamily, ColumnFamilyOptions> families = new EnumMap<>(ColumnFamily.class);
  private final List<AutoCloseable> owned = new ArrayList<>();

  /// The share that the open store has. {@link OpenStores} serializes changes.
  private StoreShare share;

  StoreOptions(RocksResources resources) {
    share = resources.stores().share();
    RocksSettings settings = resources.settings();
    database = own(new DBOptions());
    database
        .setCreateMissingColumnFamilies(true)
        .setAtomicFlush(true)
        .setParanoidChecks(true)
        .setMaxOpenFiles(share.openFiles())
        .setMaxBackgroundJobs(settings.backgroundJobs())
        .setMaxSubcompactions(Math.max(1, settings.backgroundJobs() / 4))
        .setDelayedWriteRate(DELAYED_BYTES_PER_SECOND_PER_JOB * settings.backgroundJobs())
        .setBytesPerSync(MIB)
        .setMaxManifestFileSize(MANIFEST_BYTES)
        .setManifestPreallocationSize(64 * KIB)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(MIB)
        .setKeepLogFileNum(2)
        // Only the apply thread writes, so support for concurrent writers is pure overhead.
        .setAllowConcurrentMemtableWrite(false)
        .setEnableWriteThreadAdaptiveYield(false);
    resources.shareWith(database);
    // Randomize the size. Replicas get the same writes, so with equal sizes all would flush and
    // compact at the same time, and no quorum would be fast.
    long most = settings.shardWriteBufferBytes();
    long writeBuffer = most - Randomness.unseeded().nextLong(most / 3);
    for (ColumnFamily family : ColumnFamily.values()) {
      families.put(family, own(familyOptions(family, writeBuffer, resources)));
    }
  }

  /// Returns the options with which every flush starts a new MANIFEST, or the normal options.
  /// RocksDB can change them at run time, but the Java builder does not expose them.
  public static MutableDBOptions manifestRolling(boolean always) {
    String[] names = {"max_manifest_file_size", "max_manifest_space_amp_pct"};
    String[] values = {
      Long.toString(always ? 1 : MANIFEST_BYTES),
      Integer.toString(always ? 0 : MANIFEST_GROWTH_PERCENT)
    };
    try {
      var constructor =
          MutableDBOptions.class.getDeclaredConstructor(String[].class, String[].class);
      constructor.setAccessible(true);
      return constructor.newInstance(names, values);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this RocksDB cannot set options by name", e);
    }
  }

  /// Changes the options of the open store. A memtable keeps its sizes until it is flushed.
  void useShare(StoreShare next, RocksDB rocks, Map<ColumnFamily, ColumnFamilyHandle> handles)
      throws RocksDBException {
    if (next.openFiles() != share.openFiles()) {
      rocks.setDBOptions(MutableDBOptions.builder().setMaxOpenFiles(next.openFiles()).build());
    }
    for (var each : handles.entrySet()) {
      ColumnFamily family = each.getKey();
      if (arenaBlockBytes(family, next) != arenaBlockBytes(family, share)
          || filterRatio(family, next) != filterRatio(family, share)) {
        rocks.setOptions(
            each.getValue(),
            MutableColumnFamilyOptions.builder()
                .setArenaBlockSize(arenaBlockBytes(family, next))
                .setMemtablePrefixBloomSizeRatio(filterRatio(family, next))
                .build());
      }
    }
    share = next;
  }

  private static long arenaBlockBytes(ColumnFamily family, StoreShare share) {
    return family.access() == ColumnFamily.Access.SMALL
        ? Math.min(SMALL_ARENA_BLOCK_BYTES, share.arenaBlockBytes())
        : share.arenaBlockBytes();
  }

  private static double filterRatio(ColumnFamily family, StoreShare share) {
    return family.access() == ColumnFamily.Access.POINT ? share.filterRatio() : 0;
  }

  DBOptions database() {
    return database;
  }

  Options of(ColumnFamily family) {
    return new Options(database, Objects.requireNonNull(families.get(family)));
  }

  ColumnFamilyDescriptor descriptor(ColumnFamily family) {
    return new ColumnFamilyDescriptor(
        family.nameBytes(), Objects.requireNonNull(families.get(family)));
  }

  private ColumnFamilyOptions familyOptions(
      ColumnFamily family, long writeBuffer, RocksResources resources) {
    long memtableBytes = resources.settings().shardWriteBufferBytes();
    ColumnFamilyOptions options = withFactories(family, byName(family));
    options
        .setWriteBufferSize(writeBuffer)
        .setArenaBlockSize(arenaBlockBytes(family, share))
        .setMemtablePrefixBloomSizeRatio(filterRatio(family, share))
        .setMaxWriteBufferNumber(MEMTABLES_MAX)
        .setLevel0SlowdownWritesTrigger(LEVEL_0_DELAY_FILES)
        .setLevel0StopWritesTrigger(LEVEL_0_STOP_FILES)
        .setTargetFileSizeBase(Math.clamp(memtableBytes, 16 * MIB, 64 * MIB))
        .setMaxBytesForLevelBase(Math.max(4 * memtableBytes, 64 * MIB))
        .setLevelCompactionDynamicLevelBytes(true)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setTableFormatConfig(table(family, resources));
    // With a compaction filter, RocksDB would by default rewrite every file after 30 days.
    options.setPeriodicCompactionSeconds(0);
    if (family.access() == ColumnFamily.Access.POINT) {
      // Each write looks up its own request id, which is normally absent. The filter skips the
      // memtable search and cuts that cost to a third.
      options.setMemtableWholeKeyFiltering(true);
    }
    if (family == ColumnFamily.NEWEST) {
      // Partition SST files by the first key byte. A file with the last key-value pairs and the
      // first SQL keys would overlap all pairs appended in order, and cause them to be rewritten.
      options.setSstPartitionerFactory(own(new SstPartitionerFixedPrefixFactory(1)));
    }
    if (family == ColumnFamily.BATCHES) {
      // A flush writes the values to a blob file, which is deleted with its last value. Compactions
      // rewrite only the references, even if the batches of several transactions interleave.
      options
          .setEnableBlobFiles(true)
          .setMinBlobSize(0)
          .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
          .setBlobGarbageCollectionAgeCutoff(1);
    }
    boolean outcomes = family == ColumnFamily.OUTCOMES || family == ColumnFamily.REMEMBERED;
    if (outcomes) {
      options.setTargetFileSizeBase(OUTCOME_FILE_BYTES);
    }
    if (outcomes || family == ColumnFamily.HISTORY) {
      // Randomize the trigger. Otherwise all replicas of an evenly loaded cluster would compact at
      // about the same time.
      int files = BUCKET_FILES + Randomness.unseeded().nextInt(BUCKET_FILES);
      options.setLevel0FileNumCompactionTrigger(files);
    }
    if (family == ColumnFamily.HISTORY) {
      // Do not compress the first level: most history is dropped within minutes, before it leaves
      // that level.
      options.setCompressionPerLevel(
          List.of(CompressionType.NO_COMPRESSION, CompressionType.LZ4_COMPRESSION));
    }
    return options;
  }

  /// Returns the options that have no setter in Java.
  private static ColumnFamilyOptions byName(ColumnFamily family) {
    Properties properties = new Properties();
    properties.setProperty(
        "bottommost_file_compaction_delay", Long.toString(LAST_REWRITE_DELAY.toSeconds()));
    if (family == ColumnFamily.OUTCOMES) {
      properties.setProperty("memtable_insert_with_hint_prefix_extractor", OUTCOME_SESSION);
    }
    return Objects.requireNonNull(
        ColumnFamilyOptions.getColumnFamilyOptionsFromProps(properties),
        "RocksDB does not know an option");
  }

  /// Adds the compaction filter, and the family's rule for compacting files with many deletions.
  /// Their factories can be set on {@link Options} only, from which family options are copied.
  private ColumnFamilyOptions withFactories(ColumnFamily family, ColumnFamilyOptions base) {
    TablePropertiesCollectorFactory factory =
        switch (family) {
          case NEWEST, EXPIRY, INTENTS ->
              TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                  DELETION_WINDOW, DELETION_TRIGGER, 0);
          // Each deletion frees a whole batch, and compacting this family moves no values.
          case BATCHES ->
              TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                  DELETION_WINDOW, 1, 0);
          case META, HISTORY, TXNS, OUTCOMES, REMEMBERED -> null;
        };
    Options options = own(new Options(database, own(base)));
    ThreadCompactionFilter.install(options);
    if (factory != null) {
      options.setTablePropertiesCollectorFactory(List.of(own(factory)));
    }
    return new ColumnFamilyOptions(options);
  }

  private BlockBasedTableConfig table(ColumnFamily family, RocksResources resources) {
    BlockBasedTableConfig table =
        new BlockBasedTableConfig()
            .setBlockCache(resources.cache())
            .setBlockSize(family.access() == ColumnFamily.Access.POINT ? 8 * KIB : 16 * KIB)
            .setFormatVersion(6)
            // Indexes and filters count against the cache, or memory would have no bound.
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true)
            .setOptimizeFiltersForMemory(true);
    // Intents are few until a large transaction writes millions, and every write looks one up.
    if (family.access() == ColumnFamily.Access.POINT || family == ColumnFamily.INTENTS) {
      table.setFilterPolicy(own(new BloomFilter(BLOOM_BITS_PER_KEY))).setWholeKeyFiltering(true);
    }
    if (family == ColumnFamily.NEWEST || family == ColumnFamily.INTENTS) {
      // Partition indexes and filters into 4 KiB blocks. Otherwise, once they exceed the cache,
      // each read would load a file's whole filter and index.
      table.setIndexType(IndexType.kTwoLevelIndexSearch).setPartitionFilters(true);
    }
    return table;
  }

  private <T extends AutoCloseable> T own(T resource) {
    owned.add(resource);
    return resource;
  }

  @Override
  public void close() {
    for (AutoCloseable resource : owned.reversed()) {
      NativeResources.close(resource);
    }
    owned.clear();
  }
}
