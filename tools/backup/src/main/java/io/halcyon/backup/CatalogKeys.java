package io.halcyon.backup;

import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.key.StoredKey;

/// The keys of SQL's catalog that a restore needs: its objects, and the next id. See
/// `io.halcyon.sql.catalog.store.CatalogIndex`. Stateless.
public final class CatalogKeys {
  public static final KeyRange OBJECTS = indexes(1, 2);
  private static final KeyRange NEXT_ID = indexes(3, 4);

  /// Covers both.
  public static final KeyRange RANGE = indexes(1, 4);

  private CatalogKeys() {}

  private static KeyRange indexes(int from, int to) {
    return new KeyRange(
        new byte[] {StoredKey.SQL, 0, 0, 0, 1, 0, (byte) from},
        new byte[] {StoredKey.SQL, 0, 0, 0, 1, 0, (byte) to});
  }

  public static boolean contain(RecordReader record) {
    return OBJECTS.contains(record) || NEXT_ID.contains(record);
  }
}
