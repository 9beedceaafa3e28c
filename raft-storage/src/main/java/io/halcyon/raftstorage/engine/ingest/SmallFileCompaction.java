package io.halcyon.raftstorage.engine.ingest;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyMetaData;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;

/// Merges adjacent small files of `newest`. RocksDB never compacts ingested files that overlap
/// nothing, so a long load would leave more files than the store keeps open.
public final class SmallFileCompaction {
  private static final long SMALL_BYTES = 4 << 20;
  private static final int RUN_FILES_MIN = 4;
  private static final int RUN_FILES_MAX = 16;

  private SmallFileCompaction() {}

  /// Merges one run if there are more than `filesMax` files; returns whether there are fewer now.
  public static boolean step(Database database, int filesMax) {
    ColumnFamilyMetaData family =
        database.rocks().getColumnFamilyMetaData(database.handle(ColumnFamily.NEWEST));
    if (family.fileCount() > filesMax) {
      for (LevelMetaData level : family.levels().reversed()) {
        List<String> run = firstRun(level);
        if (level.level() > 0 && run.size() >= RUN_FILES_MIN) {
          return merge(database, run, level.level());
        }
      }
    }
    return false;
  }

  private static List<String> firstRun(LevelMetaData level) {
    List<String> run = new ArrayList<>();
    for (SstFileMetaData file : level.files()) {
      if (file.size() < SMALL_BYTES && !file.beingCompacted() && run.size() < RUN_FILES_MAX) {
        run.add(file.fileName());
      } else if (run.size() >= RUN_FILES_MIN) {
        break;
      } else {
        run.clear();
      }
    }
    return run;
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
