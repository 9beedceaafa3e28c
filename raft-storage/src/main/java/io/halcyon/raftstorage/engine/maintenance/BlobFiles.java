package io.halcyon.raftstorage.engine.maintenance;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;

/// Maintains the blob files, which hold the values of {@link ColumnFamily#BATCHES}. RocksDB's
/// checksum verification and compactions read only the SST files that refer to them.
final class BlobFiles {
  private BlobFiles() {}

  /// Reads every value, which verifies its checksum. Returns false if the throttle stopped early.
  static boolean verify(Database database, ScrubThrottle throttle) {
    byte[] next = {};
    while (database.has(ColumnFamily.BATCHES)) {
      int bytes;
      database.gate().enter();
      try (var values =
          new BoundedIterator(
              database, ColumnFamily.BATCHES, null, next, null, BoundedIterator.Caching.BYPASS)) {
        if (!values.seekToFirst()) {
          break;
        }
        next = Layout.successor(values.key());
        bytes = values.value().length;
      } finally {
        database.gate().leave();
      }
      if (!throttle.onRead(bytes)) {
        return false;
      }
    }
    return true;
  }

  /// Sets whether compactions copy the values to new files, and so drop the deleted ones beside
  /// them. Called inside the gate.
  static void setRewriting(Database database, boolean rewriting) throws RocksDBException {
    if (database.has(ColumnFamily.BATCHES)) {
      database
          .rocks()
          .setOptions(
              database.handle(ColumnFamily.BATCHES),
              MutableColumnFamilyOptions.builder()
                  .setEnableBlobGarbageCollection(rewriting)
                  .build());
    }
  }

  /// Returns the files that the store refers to. Called inside the gate.
  static Set<Path> live(Database database) throws RocksDBException {
    return database.rocks().getLiveFiles(false).files.stream()
        .filter(name -> name.endsWith(".blob"))
        .map(name -> database.directory().resolve(name.replace("/", "")))
        .collect(Collectors.toSet());
  }
}
