package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.PlacementOptions;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.storage.StorageTransaction;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The catalog as a backup has it: its objects, and which ids were given out. What else is stored
/// beside it belongs to the cluster that it was taken in, and is passed over. Immutable.
public final class SavedCatalog {
  /// A row that is stored beside the catalog.
  public record Row(byte[] key, byte[] value) {}

  private static final byte[] TABLE = Arrays.copyOf(CatalogIndex.OBJECTS.key().toBytes(), 5);

  private final List<Descriptor> objects;
  private final CatalogSnapshot snapshot;
  private final int nextId;

  private SavedCatalog(List<Descriptor> objects, int nextId) {
    this.objects = List.copyOf(objects);
    this.snapshot = new CatalogSnapshot(0, objects);
    this.nextId = nextId;
  }

  /// Returns whether a stored key is one of the catalog's.
  public static boolean contains(byte[] key) {
    return key.length >= StoredKey.SQL_PREFIX_BYTES
        && Arrays.equals(key, 0, TABLE.length, TABLE, 0, TABLE.length);
  }

  /// Reads the catalog's rows.
  ///
  /// @param rows of keys of which {@link #contains} holds
  /// @throws io.halcyon.sql.error.SqlError if an object is damaged
  public static SavedCatalog read(List<Row> rows) {
    CatalogRows objects = new CatalogRows(null);
    int nextId = CatalogSnapshot.FIRST_USER_ID;
    for (Row row : rows) {
      byte[] key = row.key();
      int index = (key[TABLE.length] & 0xFF) << 8 | (key[TABLE.length + 1] & 0xFF);
      if (index == CatalogIndex.OBJECTS.number()) {
        objects.add(row.value());
      } else if (index == CatalogIndex.NEXT_ID.number()) {
        nextId = ByteBuffer.wrap(row.value()).getInt();
      }
    }
    return new SavedCatalog(objects.objects(), nextId);
  }

  /// Decodes one row of the catalog's objects; empty for that of a grant.
  public static Optional<Descriptor> objectOf(byte[] value) {
    CatalogRows row = new CatalogRows(null);
    row.add(value);
    return row.objects().stream().findAny();
  }

  /// Returns it with tablespaces that any node may store.
  public SavedCatalog withoutPlacement() {
    return new SavedCatalog(
        Lists.map(
            objects,
            each ->
                each instanceof TablespaceDescriptor tablespace
                    ? tablespace.with(PlacementOptions.NONE)
                    : each),
        nextId);
  }

  public CatalogSnapshot snapshot() {
    return snapshot;
  }

  /// Returns the objects that were stored; the snapshot has also those that are always there.
  public List<Descriptor> objects() {
    return objects;
  }

  /// Takes the ids that were given out, for a cluster in which the objects keep theirs.
  public void takeIds(StorageTransaction transaction) {
    int next = CatalogStore.takeIds(transaction, 0);
    var _ = CatalogStore.takeIds(transaction, Math.max(0, nextId - next));
  }
}
