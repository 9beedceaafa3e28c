package io.halcyon.backup.restore;

import io.halcyon.backup.KeyRange;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.RecordFileReader;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.key.StoredKey;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Finds the rows of SQL's catalog in a chain of backups: its objects, and the next id. Stateless.
final class SavedCatalogRows {
  private static final KeyRange CATALOG =
      new KeyRange(new byte[] {StoredKey.SQL, 0, 0, 0, 1}, new byte[] {StoredKey.SQL, 0, 0, 0, 2});

  /// `table 1 | index 1` and `table 1 | index 3`, see `io.halcyon.sql.catalog.store.CatalogStore`.
  private static final List<byte[]> NEEDED =
      List.of(
          new byte[] {StoredKey.SQL, 0, 0, 0, 1, 0, 1},
          new byte[] {StoredKey.SQL, 0, 0, 0, 1, 0, 3});

  private SavedCatalogRows() {}

  private static boolean needed(byte[] key) {
    return NEEDED.stream().anyMatch(prefix -> Arrays.mismatch(prefix, key) == prefix.length);
  }

  /// Returns them as records, as the newest backup has them.
  ///
  /// @throws io.halcyon.backup.BackupException if a file is damaged
  static byte[] read(Chain chain) throws IOException {
    TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    for (Chain.Link link : chain.links()) {
      for (DataFile file : link.manifest().files()) {
        if (CATALOG.meets(file.firstKey(), file.lastKey())) {
          try (RecordFileReader reader = RecordFileReader.open(link.directory(), file)) {
            for (byte[] block = reader.block(); block.length > 0; block = reader.block()) {
              take(new RecordReader(block), rows);
            }
          }
        }
      }
    }
    RecordWriter all = new RecordWriter(64 << 10);
    for (byte[] row : rows.values()) {
      RecordReader record = new RecordReader(row);
      var _ = record.next();
      all.copy(record);
    }
    return Arrays.copyOf(all.buffer(), all.size());
  }

  private static void take(RecordReader record, Map<byte[], byte[]> rows) {
    while (record.next()) {
      byte[] key = record.key();
      if (!needed(key)) {
        continue;
      }
      if (record.isDeletion()) {
        rows.remove(key);
      } else {
        RecordWriter one = new RecordWriter(256);
        one.copy(record);
        rows.put(key, Arrays.copyOf(one.buffer(), one.size()));
      }
    }
  }
}
