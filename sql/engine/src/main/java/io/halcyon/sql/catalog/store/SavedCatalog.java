package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.version.Finalization;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.InvalidIndexes;
import io.halcyon.sql.catalog.PlacementOptions;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.storage.LockingAccess;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// The catalog in a backup: its objects, its next object id and the settings of `ALTER SYSTEM`. The
/// other rows of the catalog's table belong to the source cluster and are ignored. Immutable.
public final class SavedCatalog {
  /// A row of the catalog's table.
  public record Row(byte[] key, byte[] value) {
    boolean isObjectOrGrant() {
      return index() == CatalogIndex.OBJECTS.number();
    }

    int index() {
      return (key[TABLE.length] & 0xFF) << 8 | (key[TABLE.length + 1] & 0xFF);
    }
  }

  private static final byte[] TABLE = Arrays.copyOf(CatalogIndex.OBJECTS.key().toBytes(), 5);

  private final List<Descriptor> objects;
  private final CatalogSnapshot snapshot;
  private final int nextId;
  private final SavedSettings settings;

  /// The cluster version that each object needs, by id.
  private final Map<Integer, Integer> versions;

  /// @param stored as decoded, so their user-defined types may be unresolved
  private SavedCatalog(
      List<Descriptor> stored, int nextId, Map<Integer, Integer> versions, SavedSettings settings) {
    this.settings = settings;
    this.versions = versions;
    this.snapshot = new CatalogSnapshot(0, stored);
    this.objects = Lists.map(stored, each -> Objects.requireNonNull(snapshot.find(each.id())));
    this.nextId = nextId;
  }

  /// Returns whether a stored key belongs to the catalog's table.
  public static boolean contains(byte[] key) {
    return key.length >= StoredKey.SQL_PREFIX_BYTES
        && Arrays.equals(key, 0, TABLE.length, TABLE, 0, TABLE.length);
  }

  /// Reads the catalog's rows.
  ///
  /// @param rows the rows whose keys satisfy {@link #contains}
  /// @throws io.halcyon.sql.error.SqlError if an object is corrupt
  public static SavedCatalog read(List<Row> rows) {
    CatalogRows objects = new CatalogRows(null);
    int nextId = CatalogSnapshot.FIRST_USER_ID;
    Map<Integer, Integer> versions = new HashMap<>();
    SavedSettings settings = SavedSettings.NONE;
    for (Row row : rows) {
      if (row.isObjectOrGrant()) {
        objects.add(row.value());
        int version = DescriptorCodec.neededVersion(row.value());
        objectOf(row.value()).ifPresent(object -> versions.put(object.id(), version));
      } else if (row.index() == CatalogIndex.NEXT_ID.number()) {
        nextId = ByteBuffer.wrap(row.value()).getInt();
      } else if (row.index() == CatalogIndex.SAVED_SETTINGS.number()) {
        settings = SavedSettings.parse(row.value());
      }
    }
    return new SavedCatalog(objects.objects(), nextId, versions, settings);
  }

  /// Decodes one row of the catalog's objects, without resolving its types; empty for a grant row.
  public static Optional<Descriptor> objectOf(byte[] value) {
    CatalogRows row = new CatalogRows(null);
    row.add(value);
    return row.objects().stream().findAny();
  }

  /// Returns a copy for a temporary cluster: without settings, and with tablespaces that have no
  /// placement constraints.
  public SavedCatalog forTrial() {
    return new SavedCatalog(
        Lists.map(
            objects,
            each ->
                each instanceof TablespaceDescriptor tablespace
                    ? tablespace.with(PlacementOptions.NONE)
                    : each),
        nextId,
        versions,
        SavedSettings.NONE);
  }

  /// Returns a copy in which the indexes that an earlier release has computed are invalid. The
  /// tables of a partition tree count as one, because a valid partitioned index is read in all
  /// partitions.
  public SavedCatalog withInvalidIndexes() {
    Set<Integer> roots = new HashSet<>();
    for (Descriptor object : objects) {
      if (object instanceof TableDescriptor table && isOfEarlierRelease(table)) {
        roots.add(rootOf(table));
      }
    }
    return new SavedCatalog(
        Lists.map(
            objects,
            each ->
                each instanceof TableDescriptor table && roots.contains(rootOf(table))
                    ? InvalidIndexes.invalidated(table)
                    : each),
        nextId,
        versions,
        settings);
  }

  /// Release 0.4.0 or an earlier one may have written the entries of a table with a lower mark.
  private boolean isOfEarlierRelease(TableDescriptor table) {
    return versions.getOrDefault(table.id(), 0) < Finalization.BEFORE;
  }

  /// Returns whether an object may have a format that the previous release would misread.
  public boolean needsFinalizedCluster() {
    return versions.values().stream().anyMatch(Finalization::isDone);
  }

  private int rootOf(TableDescriptor table) {
    return snapshot.whole().partitions().withAncestors(table).getLast().id();
  }

  public SavedSettings settings() {
    return settings;
  }

  public CatalogSnapshot snapshot() {
    return snapshot;
  }

  /// Returns the stored objects, with resolved types. The snapshot also contains the built-in
  /// objects.
  public List<Descriptor> objects() {
    return objects;
  }

  /// Advances the cluster's id counter past the backup's ids, for a restore in which objects keep
  /// their ids.
  public void takeIds(LockingAccess transaction) {
    int next = CatalogStore.allocateIds(transaction, 0);
    var _ = CatalogStore.allocateIds(transaction, Math.max(0, nextId - next));
  }
}
