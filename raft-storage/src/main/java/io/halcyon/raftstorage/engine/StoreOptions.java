package io.halcyon.raftstorage.engine;

import io.halcyon.core.runtime.Randomness;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.Options;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.TablePropertiesCollectorFactory;

/// The one place that holds RocksDB's options: whoever opens a store, also read-only or as a tool,
/// opens it with these, because other options can damage it.
///
/// Owns the native option objects; closed after the database.
final class StoreOptions implements AutoCloseable {
  private static final long KIB = 1024;
  private static final long MIB = 1024 * KIB;
  private static final int BLOOM_BITS_PER_KEY = 10;

  /// Share of a memtable that its bloom filter has: about 12 bits for a record of 75 bytes.
  private static final double MEMTABLE_FILTER_SHARE = 0.02;

  /// A file is compacted when 3/8 of any 8,192 consecutive records are deletions: queue tables and
  /// resolved intents.
  private static final long DELETION_WINDOW = 8192;

  private static final long DELETION_TRIGGER = 3072;

  /// A bucket of history or of outcomes is written for a minute, all over its keys, and then no
  /// more: the usual four files would be merged into the whole bucket again and again, at every
  /// replica of a busy node at the same time. Reads look into a few more files instead.
  private static final int BUCKET_FILES = 12;

  /// Outcomes are so small that a file of the usual size has many buckets, which would all be
  /// written again with the newest.
  private static final long OUTCOME_FILE_BYTES = 2 * MIB;

  /// `bucket | session` of {@link ColumnFamily#OUTCOMES}: a session's outcomes come in ascending
  /// order, so the place of the last one is the place of the next, and the search for it is spared.
  private static final String OUTCOME_SESSION = "rocksdb.FixedPrefix.12";

  /// A write stall holds up every table of a shard. With more than three memtables RocksDB delays
  /// writes in proportion to their size before it stops them, so small ones keep moving.
  private static final int MEMTABLES_MAX = 5;

  /// The default is the rate limit of compactions, which is too high to prevent a stop.
  private static final long DELAYED_BYTES_PER_SECOND_PER_JOB = 8 * MIB;

  private static final int LEVEL_0_DELAY_FILES = 36;
  private static final int LEVEL_0_STOP_FILES = 60;

  private static final long MANIFEST_BYTES = 4 * MIB;

  /// RocksDB's default.
  private static final int MANIFEST_GROWTH_PERCENT = 500;

  private final DBOptions database;
  private final Map<ColumnFamily, ColumnFamilyOptions> families = new EnumMap<>(ColumnFamily.class);
  private final List<AutoCloseable> owned = new ArrayList<>();

  StoreOptions(StorageEnvironment environment) {
    StorageConfig config = environment.config();
    database = own(new DBOptions());
    database
        .setCreateMissingColumnFamilies(true)
        .setAtomicFlush(true)
        .setParanoidChecks(true)
        .setMaxOpenFiles(config.openFilesMax())
        .setMaxBackgroundJobs(config.backgroundJobs())
        .setMaxSubcompactions(Math.max(1, config.backgroundJobs() / 4))
        .setDelayedWriteRate(DELAYED_BYTES_PER_SECOND_PER_JOB * config.backgroundJobs())
        .setBytesPerSync(MIB)
        .setMaxManifestFileSize(MANIFEST_BYTES)
        .setManifestPreallocationSize(64 * KIB)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(MIB)
        .setKeepLogFileNum(2)
        // One thread applies, so the machinery for concurrent writers only costs.
        .setAllowConcurrentMemtableWrite(false)
        .setEnableWriteThreadAdaptiveYield(false);
    environment.shareWith(database);
    // Replicas get the same writes. With the same size all would flush, and compact, at the same
    // moments, and no majority would be quick then.
    long most = config.shardWriteBufferBytes();
    long writeBuffer = most - Randomness.unseeded().nextLong(most / 3);
    for (ColumnFamily family : ColumnFamily.values()) {
      families.put(family, own(familyOptions(family, writeBuffer, environment)));
    }
  }

  /// Returns the options with which every flush starts a new MANIFEST, or else the usual ones.
  /// RocksDB can change them while it runs, but the Java builder does not list them.
  static MutableDBOptions manifestRolling(boolean always) {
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

  DBOptions database() {
    return database;
  }

  Options of(ColumnFamily family) {
    return new Options(database, Objects.requireNonNull(families.get(family)));
  }

  List<ColumnFamilyDescriptor> descriptors() {
    List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
    families.forEach((family, options) ->
        descriptors.add(new ColumnFamilyDescriptor(family.nameBytes(), options)));
    return descriptors;
  }

  private ColumnFamilyOptions familyOptions(
      ColumnFamily family, long writeBuffer, StorageEnvironment environment) {
    boolean small = family.access() == ColumnFamily.Access.SMALL;
    long memtableBytes = environment.config().shardWriteBufferBytes();
    ColumnFamilyOptions options =
        family == ColumnFamily.OUTCOMES ? insertedInOrder() : compactedOnDeletion(family);
    options
        .setWriteBufferSize(writeBuffer)
        // Small arena blocks: eight families of several shards share one memtable budget.
        .setArenaBlockSize(small ? 32 * KIB : 128 * KIB)
        .setMaxWriteBufferNumber(MEMTABLES_MAX)
        .setLevel0SlowdownWritesTrigger(LEVEL_0_DELAY_FILES)
        .setLevel0StopWritesTrigger(LEVEL_0_STOP_FILES)
        .setTargetFileSizeBase(Math.clamp(2 * memtableBytes, 16 * MIB, 64 * MIB))
        .setMaxBytesForLevelBase(Math.max(8 * memtableBytes, 64 * MIB))
        .setLevelCompactionDynamicLevelBytes(true)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setTableFormatConfig(table(family, environment));
    if (family.access() == ColumnFamily.Access.POINT) {
      // Each write looks for its own id, in vain; that costs a third without the walk in the
      // memtable.
      options
          .setMemtableWholeKeyFiltering(true)
          .setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_SHARE);
    }
    if (family == ColumnFamily.NEWEST) {
      // A table with the last pairs and the first keys of SQL would overlap all pairs that are
      // added in order, and have them written once more.
      options.setSstPartitionerFactory(own(new SstPartitionerFixedPrefixFactory(1)));
    }
    boolean outcomes = family == ColumnFamily.OUTCOMES || family == ColumnFamily.REMEMBERED;
    if (outcomes) {
      options.setTargetFileSizeBase(OUTCOME_FILE_BYTES);
    }
    if (outcomes || family == ColumnFamily.HISTORY) {
      // With the same number, all replicas of a cluster under even load compact at about one time.
      int files = BUCKET_FILES + Randomness.unseeded().nextInt(BUCKET_FILES);
      options.setLevel0FileNumCompactionTrigger(files);
    }
    if (family == ColumnFamily.HISTORY) {
      // Most of it is dropped within minutes, before it has left the first level.
      options.setCompressionPerLevel(
          List.of(CompressionType.NO_COMPRESSION, CompressionType.LZ4_COMPRESSION));
    }
    return options;
  }

  /// The option has no setter in Java.
  private static ColumnFamilyOptions insertedInOrder() {
    Properties properties = new Properties();
    properties.setProperty("memtable_insert_with_hint_prefix_extractor", OUTCOME_SESSION);
    return Objects.requireNonNull(
        ColumnFamilyOptions.getColumnFamilyOptionsFromProps(properties),
        "RocksDB does not know an option");
  }

  /// The factory can be set on {@link Options} only, from which family options are copied.
  private ColumnFamilyOptions compactedOnDeletion(ColumnFamily family) {
    if (family != ColumnFamily.NEWEST
        && family != ColumnFamily.EXPIRY
        && family != ColumnFamily.INTENTS) {
      return new ColumnFamilyOptions();
    }
    TablePropertiesCollectorFactory factory =
        own(
            TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                DELETION_WINDOW, DELETION_TRIGGER, 0));
    Options options = own(new Options());
    options.setTablePropertiesCollectorFactory(List.of(factory));
    return new ColumnFamilyOptions(options);
  }

  private BlockBasedTableConfig table(ColumnFamily family, StorageEnvironment environment) {
    BlockBasedTableConfig table =
        new BlockBasedTableConfig()
            .setBlockCache(environment.cache())
            .setBlockSize(family.access() == ColumnFamily.Access.POINT ? 8 * KIB : 16 * KIB)
            .setFormatVersion(6)
            // Indexes and filters count against the cache, or memory would have no bound.
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true)
            .setOptimizeFiltersForMemory(true);
    // Intents are few until a large transaction writes millions, and every write looks for one.
    if (family.access() == ColumnFamily.Access.POINT || family == ColumnFamily.INTENTS) {
      table.setFilterPolicy(own(new BloomFilter(BLOOM_BITS_PER_KEY))).setWholeKeyFiltering(true);
    }
    if (family == ColumnFamily.NEWEST || family == ColumnFamily.INTENTS) {
      // In pieces of 4 KiB: once they no longer fit the cache, each read would else load the whole
      // filter and index of a table.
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
