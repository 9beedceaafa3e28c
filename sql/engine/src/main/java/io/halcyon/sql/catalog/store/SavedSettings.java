package io.halcyon.sql.catalog.store;

import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.storage.ReadsAndWrites;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// A copy of the settings of `ALTER SYSTEM`, which only restores read. The settings themselves are
/// in the cluster state. As a row, they reach every kind of backup, and have a history.
///
/// Key: `table 1 | index 0` holds this record as JSON. It is absent until there is a setting.
public record SavedSettings(Map<String, String> values) {
  public static final SavedSettings NONE = new SavedSettings(Map.of());

  public SavedSettings {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
  }

  static SavedSettings parse(byte[] stored) {
    return DescriptorCodec.parse(stored, 0, SavedSettings.class);
  }

  /// Replaces the stored copy, unless it is equal.
  public void store(ReadsAndWrites transaction) {
    byte[] key = CatalogIndex.SAVED_SETTINGS.key().distributedBy(0, 0).toBytes();
    byte[] stored = transaction.getValidated(key);
    if (!equals(stored == null ? NONE : parse(stored))) {
      transaction.put(key, JobStore.format(this));
    }
  }
}
