package io.halcyon.node.replica.ownership;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.raftstorage.engine.ShardStore;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;

/// The size of a replica's store, and of the parts that its shard owns.
///
/// Spread data is even over the tokens, so its owned part is a fraction. A colocation group is one
/// key range with one token, so it is measured, and is owned whole or not at all.
///
/// @param bytes of all table files
/// @param ownedBytes an estimate of `bytes` without other shards' data; 0 if the store has none
/// @param colocatedBytes the newest versions, in files and memtables, of each owned colocation
///   group that has any
public record StoreSize(long bytes, long ownedBytes, Map<Integer, Long> colocatedBytes) {
  /// How many records in memtables are measured for each group.
  private static final int RECORDS_MAX = 64;

  /// @param ownedFraction see {@link Purge#ownedFraction}
  /// @param withGroups whether `colocatedBytes` is wanted
  static StoreSize of(
      ShardStore store, IntPredicate ownsGroup, double ownedFraction, boolean withGroups) {
    long bytes = store.measurements().stats().sstBytes();
    long ownedInFiles = 0;
    long foreignInFiles = 0;
    Map<Integer, Long> groups = new HashMap<>();
    if ((withGroups || ownedFraction < 1)
        && store.measurements().bytesOf(start(0), start(ColocationGroups.COUNT), 1) > 0) {
      for (int group = 0; group < ColocationGroups.COUNT; group++) {
        long inFiles = store.measurements().bytesInFiles(start(group), start(group + 1));
        if (!ownsGroup.test(group)) {
          foreignInFiles += inFiles;
          continue;
        }
        ownedInFiles += inFiles;
        long all =
            withGroups
                ? store.measurements().bytesOf(start(group), start(group + 1), RECORDS_MAX)
                : 0;
        if (all > 0) {
          groups.put(group, all);
        }
      }
    }
    long spread = Math.max(0, bytes - ownedInFiles - foreignInFiles);
    // At least 1, because 0 would say that the shard owns everything.
    long estimate = Math.max(1, ownedInFiles + Math.round(spread * ownedFraction));
    boolean whole = bytes == 0 || (ownedFraction == 1 && foreignInFiles == 0);
    return new StoreSize(bytes, whole ? 0 : estimate, Map.copyOf(groups));
  }

  private static byte[] start(int group) {
    return ByteBuffer.allocate(1 + Integer.BYTES)
        .put(StoredKey.SQL)
        .putInt(StoredKey.firstColocatedStorageId(group))
        .array();
  }
}
