package io.halcyon.node.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.node.placement.Disks;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.ShardRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Balancing of spread data. {@link ColocationBalanceTest} has colocation groups.
class BalancePlanTest {
  private static final ShardId BUSY = new ShardId(1);
  private static final Ring RING =
      Ring.initial(new TreeMap<>(Map.of(BUSY, 16, new ShardId(2), 16, new ShardId(3), 16)));

  private final Map<Long, Double> rates = new HashMap<>();

  private Disks disks = Disks.UNLIMITED;

  /// Gives each virtual node of a shard this rate.
  private void load(int shard, double rate) {
    IntStream.range(0, RING.size())
        .filter(i -> RING.shard(i).value() == shard)
        .forEach(i -> rates.put(RING.token(i), rate));
  }

  /// Returns the ring after the next move, if each shard has its own leader.
  private Optional<Ring> better(Ring ring) {
    ReplicaStatus.Builder replica = ReplicaStatus.newBuilder();
    rates.forEach(
        (token, rate) -> replica.getLoadBuilder().addVnodesBuilder().setToken(token).setRate(rate));
    List<ShardUsage> shards =
        ring.shards().stream()
            .map(shard ->
                ShardRecord.newBuilder()
                    .setId(shard.value())
                    .addReplicas(ReplicaRecord.newBuilder().setNode(shard.value()))
                    .build())
            .map(shard ->
                new ShardUsage(
                    shard,
                    shard.getId(),
                    0,
                    0,
                    false,
                    new ShardUsage.Load(0, 0, 0, 0),
                    List.of(),
                    List.of()))
            .toList();
    return BalancePlan.next(
            new ClusterUsage(ring, shards, Map.of()),
            TokenRange.of(ring, List.of(replica.build())),
            ModelCluster.CONFIG.splitBytes(),
            disks)
        .map(BalancePlan.Move::goal);
  }

  private static double rate(Ring ring, int shard, Map<Long, Double> rates) {
    return IntStream.range(0, ring.size())
        .filter(i -> ring.shard(i).value() == shard)
        .mapToDouble(i -> rates.getOrDefault(ring.token(i), 0.0))
        .sum();
  }

  @Test
  void theIdlestShardTakesFromTheBusiestUntilOneOfThemIsAtTheMean() {
    load(1, 300);
    load(2, 100);
    load(3, 50);
    Ring better = better(RING).orElseThrow();
    double mean = 16 * 450 / 3.0;
    assertThat(rate(better, 1, rates)).isBetween(mean, 16 * 300.0 - 1);
    assertThat(rate(better, 3, rates)).isBetween(mean - 300, mean);
    assertThat(rate(better, 2, rates)).isEqualTo(16 * 100);
  }

  @Test
  void afterSomeChangesNothingMovesAnyMore() {
    load(1, 300);
    Ring ring = RING;
    int changes = 0;
    for (var next = better(ring); next.isPresent(); next = better(ring)) {
      ring = next.get();
      changes++;
    }
    assertThat(changes).isBetween(1, 3);
    assertThat(rate(ring, 1, rates)).isLessThan(16 * 300 / 2.0);
  }

  @Test
  void slightlyUnevenLoadStaysWhereItIs() {
    load(1, 140);
    load(2, 100);
    load(3, 100);
    assertThat(better(RING)).isEmpty();
  }

  @Test
  void nothingMovesWhileThereIsLittleToDo() {
    load(1, 50);
    assertThat(better(RING)).isEmpty();
  }

  @Test
  void oneHotVnodeWouldBeAsHotElsewhere() {
    load(1, 1);
    load(2, 1);
    load(3, 1);
    rates.put(RING.token(RING.entryOf(0)), 10_000.0);
    assertThat(better(RING)).isEmpty();
  }

  @Test
  void noTokensMoveToAFullDisk() {
    load(1, 500);
    assertThat(better(RING)).isPresent();

    var full = new Disks.Volume(100, 81, Map.of());
    disks = new Disks(Map.of(2L, full, 3L, full), _ -> true, Map.of());
    assertThat(better(RING)).isEmpty();
  }
}
