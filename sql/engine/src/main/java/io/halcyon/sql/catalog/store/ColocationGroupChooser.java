package io.halcyon.sql.catalog.store;

import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.storage.ClusterPlacement;
import io.halcyon.sql.storage.RowLocks;
import io.halcyon.sql.storage.Storage;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Chooses the colocation groups of new databases: on the shard that has the least colocated data,
/// the group that has the fewest databases. Owned by one thread.
public final class ColocationGroupChooser {
  /// What a database counts for besides its data, so that empty ones are dealt out evenly.
  static final long DATABASE_BYTES = 64L << 20;

  private final List<Integer> shards;
  private final Map<Integer, Long> shardBytes = new HashMap<>();
  private final int[] databases = new int[ColocationGroups.COUNT];

  public ColocationGroupChooser(ClusterPlacement cluster) {
    this.shards = cluster.colocationShards();
    // With one shard the sizes would not change the choice.
    if (shards.stream().distinct().count() > 1) {
      cluster.colocatedBytes().forEach(this::addBytes);
    }
  }

  /// Counts databases that have their group in later choices.
  public void count(Collection<DatabaseDescriptor> existing) {
    for (DatabaseDescriptor database : existing) {
      databases[database.colocationGroup()]++;
      // The first database often stays empty, so it only breaks ties.
      addBytes(
          database.colocationGroup(),
          database.id() == DatabaseDescriptor.FIRST_ID ? DATABASE_BYTES / 2 : DATABASE_BYTES);
    }
  }

  /// Returns the group of a database that a transaction creates. Other such transactions wait until
  /// it has ended, so each one counts all databases before its own.
  ///
  /// @param known a committed catalog
  public static int chooseInTurn(
      Storage storage, RowLocks transaction, CatalogSnapshot known, int database) {
    var chooser = new ColocationGroupChooser(storage.placement());
    byte[] turn = CatalogIndex.SCRATCH.key().distributedBy(0, 0).toBytes();
    var _ = transaction.lock(List.of(turn), LockStrength.UPDATE, LockWait.WAIT);
    chooser.count(storage.readSnapshot(now -> CatalogStore.load(storage, now, known)).databases());
    return chooser.choose(database);
  }

  /// Returns the group of a new database, and counts the database in later choices.
  ///
  /// @param database its id, which breaks ties, so that the storage ids of all groups are used
  public int choose(int database) {
    int chosen =
        IntStream.range(0, ColocationGroups.COUNT)
            .mapToObj(step -> (database + step) % ColocationGroups.COUNT)
            .min(
                Comparator.<Integer>comparingLong(
                        group -> shardBytes.getOrDefault(shards.get(group), 0L))
                    .thenComparingInt(group -> databases[group]))
            .orElseThrow();
    databases[chosen]++;
    addBytes(chosen, DATABASE_BYTES);
    return chosen;
  }

  private void addBytes(int group, long bytes) {
    shardBytes.merge(shards.get(group), bytes, Long::sum);
  }
}
