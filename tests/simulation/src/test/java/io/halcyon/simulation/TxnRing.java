package io.halcyon.simulation;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.movement.MoveRecord;
import io.halcyon.txn.record.Key;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The system shard's state: which shard owns each key, and the move in progress. It is changed by
/// compare-and-set and never lost. The system shard's failover is simulated separately.
final class TxnRing {
  /// One version of the ring.
  ///
  /// @param owned the epoch of each shard's last ownership change
  record Version(long epoch, Map<Key, ShardId> owners, Map<ShardId, Long> owned) {
    ShardId shardOf(Key key) {
      ShardId owner = owners.get(key);
      return owner == null ? SimulatedCluster.FIRST : owner;
    }

    List<ShardId> shards() {
      return ownedEpoch(SimulatedCluster.SECOND) == 0
          ? List.of(SimulatedCluster.FIRST)
          : List.of(SimulatedCluster.FIRST, SimulatedCluster.SECOND);
    }

    long ownedEpoch(ShardId shard) {
      return owned.getOrDefault(shard, 1L);
    }

    Set<Key> keysOf(ShardId shard) {
      Set<Key> keys = new TreeSet<>(owners.keySet());
      keys.removeIf(key -> !shard.equals(owners.get(key)));
      return keys;
    }
  }

  /// A move of keys in progress.
  record Move(MoveRecord record, ShardId from, ShardId to, Set<Key> keys) {
    Move with(MoveRecord next) {
      return new Move(next, from, to, keys);
    }
  }

  private Version current;
  private @Nullable Move move;
  private long moves;

  TxnRing(Collection<Key> keys) {
    Map<Key, ShardId> owners = new TreeMap<>();
    int place = 0;
    for (Key key : keys) {
      owners.put(key, place++ % 2 == 0 ? SimulatedCluster.FIRST : SimulatedCluster.SECOND);
    }
    this.current = new Version(1, owners, Map.of());
  }

  /// Gives each key the owner of its token.
  void colocate(TxnColocation colocation) {
    Map<Key, ShardId> owners = new TreeMap<>(current.owners());
    owners.replaceAll((key, _) -> current.shardOf(colocation.token(key)));
    current = new Version(1, owners, Map.of());
  }

  /// Assigns all keys to the first shard, and returns the ring as it will be after the split.
  Version unsplit() {
    Version split =
        at(2, current.owners(), Set.of(SimulatedCluster.FIRST, SimulatedCluster.SECOND));
    Map<Key, ShardId> owners = new TreeMap<>(current.owners());
    owners.replaceAll((_, _) -> SimulatedCluster.FIRST);
    current = new Version(1, owners, Map.of(SimulatedCluster.SECOND, 0L));
    return split;
  }

  Version current() {
    return current;
  }

  @Nullable Move move() {
    return move;
  }

  void begin(ShardId from, ShardId to, Set<Key> keys) {
    moves++;
    move = new Move(new MoveRecord(moves, 0, MoveRecord.Phase.COPYING, 0), from, to, keys);
  }

  /// Replaces the move's record if it still equals `before`.
  boolean swap(MoveRecord before, MoveRecord after) {
    Move now = move;
    if (now == null || !now.record().equals(before)) {
      return false;
    }
    move = now.with(after);
    return true;
  }

  void end() {
    move = null;
  }

  /// Returns the ring in which the target owns the move's keys.
  Version handedOver(Move moving, long epoch) {
    Map<Key, ShardId> owners = new TreeMap<>(current.owners());
    moving.keys().forEach(key -> owners.put(key, moving.to()));
    return at(epoch, owners, Set.of(moving.from(), moving.to()));
  }

  /// Returns the same ring with a later epoch, which applies only to the source.
  Version reopened(ShardId source, long epoch) {
    return at(epoch, current.owners(), Set.of(source));
  }

  private Version at(long epoch, Map<Key, ShardId> owners, Set<ShardId> changed) {
    Map<ShardId, Long> owned = new HashMap<>(current.owned());
    changed.forEach(shard -> owned.put(shard, epoch));
    return new Version(epoch, owners, owned);
  }

  void publish(Version next) {
    current = next;
  }
}
