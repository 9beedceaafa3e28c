package io.halcyon.sql.restore;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.DatabaseRows;
import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.catalog.store.SavedRows;
import io.halcyon.sql.engine.InMemoryStorage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The keys that a storage held at one moment, restored as the command does.
final class MemoryBackup {
  private final List<SavedCatalog.Row> rows;
  private final long catalogBytesMax;

  MemoryBackup(InMemoryStorage source) {
    this(source, Long.MAX_VALUE);
  }

  MemoryBackup(InMemoryStorage source, long catalogBytesMax) {
    this.catalogBytesMax = catalogBytesMax;
    rows =
        source.committed().entrySet().stream()
            .map(row -> new SavedCatalog.Row(row.getKey(), row.getValue()))
            .toList();
  }

  private MemoryBackup(List<SavedCatalog.Row> rows) {
    this.rows = rows;
    this.catalogBytesMax = Long.MAX_VALUE;
  }

  /// Returns a backup with the catalog of one database.
  static MemoryBackup ofDatabase(InMemoryStorage source, String name) {
    var own =
        new DatabaseRows(
            DatabaseStorage.of(source.readSnapshot(CatalogStore::load), name).objectIds());
    List<SavedCatalog.Row> rows = new ArrayList<>();
    for (SavedCatalog.Row row : new MemoryBackup(source).rows) {
      byte[] value = SavedCatalog.contains(row.key()) ? own.saved(row) : row.value();
      if (value != null) {
        rows.add(new SavedCatalog.Row(row.key(), value));
      }
    }
    return new MemoryBackup(rows);
  }

  /// @return the notes for the user
  List<String> restore(RestoreScope scope, InMemoryStorage target) {
    List<SavedCatalog.Row> catalog =
        rows.stream().filter(row -> SavedCatalog.contains(row.key())).toList();
    SavedCatalog saved = scope.read(new SavedRows(catalog::forEach, catalogBytesMax));
    TableRestore restore = new TableRestore(saved, scope);
    Map<Integer, Integer> storageIds = restore.begin(target);
    List<String> notes = restore.notes(target);
    for (SavedCatalog.Row row : rows) {
      ByteBuffer key = ByteBuffer.wrap(row.key().clone());
      Integer storageId = key.get(0) == StoredKey.SQL ? storageIds.get(key.getInt(1)) : null;
      if (storageId != null) {
        target.store(key.putInt(1, storageId).array(), row.value());
      }
    }
    target.update(transaction -> {
      var _ = restore.finish(transaction, restore.inspect(target, storageIds));
    });
    return notes;
  }
}
