package io.halcyon.backup;

import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.key.StoredKey;

/// The SQL catalog keys that a restore needs: the settings of `ALTER SYSTEM`, the catalog objects
/// and the next ID. See `io.halcyon.sql.catalog.store.CatalogIndex`. Stateless.
public final class CatalogKeys {
  private static final KeyRange SETTINGS = indexes(0, 1);
  public static final KeyRange OBJECTS = indexes(1, 2);
  private static final KeyRange NEXT_ID = indexes(3, 4);

  /// Covers all three.
  public static final KeyRange RANGE = indexes(0, 4);

  private CatalogKeys() {}

  private static KeyRange indexes(int from, int to) {
    return new KeyRange(
        new byte[] {StoredKey.SQL, 0, 0, 0, 1, 0, (byte) from},
        new byte[] {StoredKey.SQL, 0, 0, 0, 1, 0, (byte) to});
  }

  public static boolean contain(RecordReader record) {
    return SETTINGS.contains(record) || OBJECTS.contains(record) || NEXT_ID.contains(record);
  }
}
