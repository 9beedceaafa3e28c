package io.halcyon.sql.catalog;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.ring.PlacementGroups;

/// Which shards have the keys of a storage id: all unpinned ones, those of a placement group, or
/// the one of a colocation group. The id itself encodes this.
///
/// @param group the placement group; 0 unless the keys are pinned
/// @param colocationGroup {@link ColocationGroups#NONE} unless they are colocated
public record StorageLocation(int group, int colocationGroup) {
  public static final StorageLocation SPREAD = inGroup(PlacementGroups.UNPINNED);

  public StorageLocation {
    if (group != PlacementGroups.UNPINNED && colocationGroup != ColocationGroups.NONE) {
      throw new IllegalArgumentException("pinned keys are not colocated");
    }
  }

  public static StorageLocation of(int storageId) {
    return new StorageLocation(
        StoredKey.groupOf(storageId), StoredKey.colocationGroupOf(storageId));
  }

  /// Returns the location of keys that are spread over the shards of a placement group.
  public static StorageLocation inGroup(int group) {
    return new StorageLocation(group, ColocationGroups.NONE);
  }

  /// Returns the location of a database's colocated tables and its sequences.
  public static StorageLocation colocatedWith(DatabaseDescriptor database) {
    return new StorageLocation(PlacementGroups.UNPINNED, database.colocationGroup());
  }

  public boolean colocated() {
    return colocationGroup != ColocationGroups.NONE;
  }

  /// Returns how `EXPLAIN` and the catalog name it.
  public String word() {
    return (colocated() ? Placement.Mode.COLOCATED : Placement.Mode.SPREAD).word();
  }

  public boolean pinned() {
    return group != PlacementGroups.UNPINNED;
  }
}
