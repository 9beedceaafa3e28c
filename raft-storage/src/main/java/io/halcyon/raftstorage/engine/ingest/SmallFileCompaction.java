package io.halcyon.raftstorage.engine.ingest;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.StoreProperties;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.ColumnFamilyMetaData;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;

/// Merges adjacent small files of `newest`. RocksDB never compacts linked files that overlap
/// nothing, so a long load would leave more files than the store keeps open.
public final class SmallFileCompaction {
  private static final long SMALL_BYTES = 4 << 20;
  private static final int RUN_FILES_MIN = 4;
  private static final int RUN_FILES_MAX = 256;
  private static final long RUN_BYTES_MAX = 16 << 20;

  /// A merge's result is this many times as large as any of its inputs, unless it is no longer
  /// small. Otherwise one file would be rewritten again and again with a few tiny ones.
  private static final int GROWTH_MIN = 3;

  /// Linking a file takes time in proportion to the number of files. For files below this size that
  /// soon costs more than merging them, so they do not wait for the limit.
  private static final long TINY_BYTES = 1 << 20;

  private SmallFileCompaction() {}

  /// Merges one run if there are more than `filesMax` files, or a full run of tiny files; returns
  /// whether there are fewer files now.
  public static boolean step(Database database, int filesMax) {
    ColumnFamilyMetaData family =
        database.rocks().getColumnFamilyMetaData(database.handle(ColumnFamily.NEWEST));
    boolean early = family.fileCount() <= filesMax;
    // Two kinds of merges wait until they are urgent. Files above the last level are merged
    // when they move down anyway. A file of two indexes keeps rows appended to the first out of its
    // level.
    boolean urgent = family.fileCount() > filesMax * 3L / 2;
    for (LevelMetaData level : family.levels().reversed()) {
      if (level.level() == StoreProperties.LEVELS - 1 || (urgent && level.level() > 0)) {
        List<SstFileMetaData> run = firstRun(level.files(), early, urgent);
        if (!run.isEmpty()) {
          return merge(database, Lists.map(run, SstFileMetaData::fileName), level.level());
        }
      }
    }
    return false;
  }

  /// Returns the first adjacent small files that are worth merging; none if there are no such.
  private static List<SstFileMetaData> firstRun(
      List<SstFileMetaData> files, boolean early, boolean acrossIndexes) {
    long fileBytesMax = early ? TINY_BYTES : SMALL_BYTES;
    for (int from = 0; from < files.size(); from++) {
      long bytes = 0;
      long largest = 0;
      int to = from;
      while (to < files.size()
          && to - from < RUN_FILES_MAX
          && bytes < RUN_BYTES_MAX
          && files.get(to).size() < fileBytesMax
          && !files.get(to).beingCompacted()
          && (acrossIndexes || !separates(files.get(from), files.get(to)))) {
        bytes += files.get(to).size();
        largest = Math.max(largest, files.get(to).size());
        to++;
      }
      long bytesMin = early ? RUN_BYTES_MAX : Math.min(SMALL_BYTES, GROWTH_MIN * largest);
      if (to - from >= RUN_FILES_MIN && bytes >= bytesMin) {
        return files.subList(from, to);
      }
    }
    return List.of();
  }

  /// Returns whether two files begin in different SQL indexes.
  private static boolean separates(SstFileMetaData first, SstFileMetaData later) {
    int shared = Arrays.mismatch(first.smallestKey(), later.smallestKey());
    return first.smallestKey()[0] == StoredKey.SQL
        && shared >= 0
        && shared < StoredKey.SQL_PREFIX_BYTES;
  }

  private static boolean merge(Database database, List<String> run, int level) {
    try (var options = new CompactionOptions()) {
      options.setCompression(CompressionType.LZ4_COMPRESSION);
      List<String> merged =
          database
              .rocks()
              .compactFiles(options, database.handle(ColumnFamily.NEWEST), run, level, 0, null);
      return merged.size() < run.size();
    } catch (RocksDBException e) {
      Status status = e.getStatus();
      if (status != null
          && (status.getCode() == Status.Code.Aborted
              || status.getCode() == Status.Code.InvalidArgument)) {
        return false; // another compaction has taken one of the files
      }
      throw database.failure(e);
    }
  }
}
