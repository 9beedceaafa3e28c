package io.halcyon.raftstorage.engine.maintenance;

import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.List;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/// Verifies the checksum of every block of an open store's SST and blob files, bypassing caches.
/// Otherwise damage to unread data would go unnoticed until that replica is the last copy.
///
/// Verifies one file at a time, because RocksDB's check of a whole store cannot be throttled.
public final class TableScrub {
  private TableScrub() {}

  /// Returns false if the throttle stopped the scrub early.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException with `Corrupted`; the store then rejects all
  ///   calls
  public static boolean run(Database database, ScrubThrottle throttle) {
    for (LiveFileMetaData table : tables(database)) {
      verify(database, table);
      if (!throttle.onRead(table.size())) {
        return false;
      }
    }
    return BlobFiles.verify(database, throttle);
  }

  private static List<LiveFileMetaData> tables(Database database) {
    database.gate().enter();
    try {
      return database.rocks().getLiveFilesMetaData();
    } finally {
      database.gate().leave();
    }
  }

  private static void verify(Database database, LiveFileMetaData table) {
    database.gate().enter();
    try (Options options = new Options();
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(table.path() + table.fileName());
      reader.verifyChecksum();
    } catch (RocksDBException e) {
      // A compaction may have replaced the table meanwhile.
      if (isLive(database, table)) {
        throw database.failure(e);
      }
    } finally {
      database.gate().leave();
    }
  }

  private static boolean isLive(Database database, LiveFileMetaData table) {
    return database.rocks().getLiveFilesMetaData().stream()
        .anyMatch(live -> live.fileName().equals(table.fileName()));
  }
}
