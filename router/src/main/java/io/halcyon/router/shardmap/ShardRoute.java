package io.halcyon.router.shardmap;

import java.util.Arrays;
import java.util.function.LongPredicate;

/// One shard's replicas and its cached leader.
///
/// The cached leader is only a guess, which the receiving node verifies. A wrong guess costs one
/// hop. Thread-safe; each shard has its own object, so shards share nothing on the hot path.
public final class ShardRoute {
  private final int shard;
  private final long[] replicas;
  private volatile long leader;
  private volatile long timedOut;

  ShardRoute(int shard, long[] replicas, long leader) {
    this.shard = shard;
    this.replicas = replicas;
    this.leader = leader;
  }

  public int shard() {
    return shard;
  }

  /// Returns how many nodes hold a replica.
  public int replicaCount() {
    return replicas.length;
  }

  /// Returns the cached leader; 0 if unknown.
  public long leader() {
    return leader;
  }

  /// Returns the node to try: the cached leader, or else a replica chosen by `index`, so that
  /// successive values cover all replicas. Returns 0 if the shard has no replica.
  public long candidate(int index) {
    long known = leader;
    return known != 0 ? known : replica(index);
  }

  /// Returns a replica chosen by `index`, regardless of the leader; 0 if the shard has none.
  public long replica(int index) {
    return replicas.length == 0 ? 0 : replicas[Math.floorMod(index, replicas.length)];
  }

  /// Records that `node` responded as the leader.
  public void confirmLeader(long node) {
    if (leader != node) {
      leader = node;
    }
    if (timedOut == node) {
      timedOut = 0;
    }
  }

  /// Records that `node` is not the leader.
  ///
  /// @param hint the leader according to `node`; 0 if it does not know
  public void onNotLeader(long node, long hint) {
    if (hint != 0 && hint != node) {
      leader = hint;
    } else {
      invalidateLeader(node);
    }
  }

  /// Records that `node` could not be reached, so that the next attempt goes to another replica.
  public void invalidateLeader(long node) {
    if (leader == node) {
      leader = 0;
    }
  }

  /// Records that an attempt to `node` timed out.
  public void timedOut(long node) {
    timedOut = node;
    invalidateLeader(node);
  }

  /// Returns whether `node` was the last to time out, and has not responded as the leader since.
  public boolean isUnresponsive(long node) {
    return timedOut == node;
  }

  /// Returns the first replica from `index` on that is not avoided, or any if all are.
  public long replicaAvoiding(int index, LongPredicate avoided) {
    for (int i = 0; i < replicas.length; i++) {
      long node = replica(index + i);
      if (!avoided.test(node)) {
        return node;
      }
    }
    return replica(index);
  }

  boolean sameReplicas(long[] others) {
    return Arrays.equals(replicas, others);
  }

  boolean hasReplica(long node) {
    return Arrays.stream(replicas).anyMatch(replica -> replica == node);
  }
}
