package io.halcyon.integration.cluster;

import static io.halcyon.integration.ClusterStates.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.AsyncClient;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Scan;
import io.halcyon.client.Write;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.Ring;
import io.halcyon.integration.ClusterStates;
import io.halcyon.integration.Traffic;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.placement.PlacementConfig;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.MoveVnode;
import io.halcyon.proto.v1.RemoveShard;
import io.halcyon.proto.v1.SetRebalanceRequest;
import io.halcyon.proto.v1.TokenMove;
import io.halcyon.proto.v1.TransferLeaderRequest;
import io.halcyon.proto.v1.UndoRingChange;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that token moves between the shards of a running cluster are invisible to clients.
class TokenMovementIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int KEYS = 3_000;

  @TempDir Path directory;

  @Test
  void oneVnodeMoves() throws Exception {
    try (var cluster =
            Halcyon.cluster(1).shards(2).directory(directory).readyWithin(PATIENCE).start();
        var counting = Traffic.counting(cluster.client(), PATIENCE)) {
      fill(cluster.client());
      int from = state(cluster).getRing().getShards(0);
      int to = 3 - from;
      change(
          cluster, ChangeRingRequest.newBuilder().setMoveVnode(MoveVnode.newBuilder().setTo(to)));
      ClusterStates.await(cluster, state -> settled(state) && state.getRing().getShards(0) == to);
      counting.goesOn();
      complete(cluster.client());
    }
  }

  @Test
  @Tag("release")
  void aPausedChangeMovesNothingAndIsUndone() throws Exception {
    try (var cluster =
            Halcyon.cluster(1).shards(2).directory(directory).readyWithin(PATIENCE).start();
        var counting = Traffic.counting(cluster.client(), PATIENCE)) {
      fill(cluster.client());
      List<Integer> before = state(cluster).getRing().getShardsList();
      cluster.admin().rebalance(SetRebalanceRequest.newBuilder().setPaused(true).build(), PATIENCE);
      // Throttled so that the change is still in progress when it is undone.
      change(
          cluster,
          ChangeRingRequest.newBuilder()
              .setAddShard(AddShard.getDefaultInstance())
              .setBytesPerSecond(40_000));
      counting.goesOn();
      assertThat(vnodes(state(cluster), 3)).isZero();

      cluster
          .admin()
          .rebalance(SetRebalanceRequest.newBuilder().setPaused(false).build(), PATIENCE);
      ClusterStates.await(cluster, state -> vnodes(state, 3) > 0);
      change(cluster, ChangeRingRequest.newBuilder().setUndo(UndoRingChange.getDefaultInstance()));
      ClusterStates.await(
          cluster, state -> settled(state) && state.getRing().getShardsList().equals(before));
      assertThat(state(cluster).getShardsList()).noneMatch(shard -> shard.getId() == 3);
      counting.goesOn();
      complete(cluster.client());
    }
  }

  /// A shard that is being removed does not delete the data that it has handed over.
  @Test
  @Tag("release")
  void writesDuringAShardRemovalSurviveItsUndo() throws Exception {
    try (var cluster =
        Halcyon.cluster(1).shards(3).directory(directory).readyWithin(PATIENCE).start()) {
      HalcyonClient client = cluster.client().withTimeout(PATIENCE);
      fill(client);
      List<Integer> before = state(cluster).getRing().getShardsList();
      long all = vnodes(state(cluster), 1);
      // Throttled so that the change is still in progress when it is paused.
      change(
          cluster,
          ChangeRingRequest.newBuilder()
              .setRemoveShard(RemoveShard.newBuilder().setShard(1))
              .setBytesPerSecond(10_000));
      ClusterStates.await(cluster, state -> vnodes(state, 1) < all);
      cluster.admin().rebalance(SetRebalanceRequest.newBuilder().setPaused(true).build(), PATIENCE);
      List<Write> changes = new ArrayList<>();
      for (int i = 0; i < KEYS; i++) {
        String key = "key%05d".formatted(i);
        changes.add(i % 2 == 0 ? Write.delete(key) : Write.put(key, "changed"));
      }
      client.batch(changes);

      change(cluster, ChangeRingRequest.newBuilder().setUndo(UndoRingChange.getDefaultInstance()));
      cluster
          .admin()
          .rebalance(SetRebalanceRequest.newBuilder().setBytesPerSecond(0).build(), PATIENCE);
      ClusterStates.await(
          cluster, state -> settled(state) && state.getRing().getShardsList().equals(before));
      assertThat(client.scan(Scan.prefix("key")).toList())
          .hasSize(KEYS / 2)
          .allMatch(entry -> entry.text().equals("changed"));
    }
  }

  @Test
  @Tag("release")
  void aCopyContinuesAfterALeaderChangeOfTheTarget() throws Exception {
    try (var cluster =
            Halcyon.cluster(3).shards(2).directory(directory).readyWithin(PATIENCE).start();
        var counting = Traffic.counting(cluster.client(), PATIENCE)) {
      HalcyonClient client = cluster.client().withTimeout(PATIENCE);
      fill(client);
      for (int i = 0; i < 40; i++) {
        client.put("ballast" + i, "b".repeat(300_000));
      }
      change(
          cluster,
          ChangeRingRequest.newBuilder()
              .setRemoveShard(RemoveShard.newBuilder().setShard(1))
              .setBytesPerSecond(500_000));
      ClusterStates.await(cluster, state -> state.getTokenMove().getBytes() > 2_000_000);
      throttle(cluster, 1);
      TokenMove before = state(cluster).getTokenMove();
      // Repeat until an attempt fails, because a leader change between two slices has no effect.
      for (int turn = 0;
          state(cluster).getTokenMove().getAttempt() == before.getAttempt();
          turn++) {
        assertThat(turn).isLessThan(5_000);
        handOver(cluster, 2, 1 + turn % 3);
      }
      counting.goesOn();
      long taken = state(cluster).getTokenMove().getBytes();
      ClusterStates.await(cluster, state -> state.getTokenMove().getBytes() != taken);
      assertThat(state(cluster).getTokenMove().getBytes()).isGreaterThan(before.getBytes());

      throttle(cluster, 0);
      ClusterStates.await(cluster, TokenMovementIT::settled);
      counting.goesOn();
      complete(client);
      assertThat(client.scan(Scan.prefix("ballast")).toList()).hasSize(40);
    }
  }

  @Test
  @Tag("release")
  void aShardIsAddedAndAnotherRemovedWhileANodeDies() throws Exception {
    try (var cluster =
            Halcyon.cluster(3).shards(2).directory(directory).readyWithin(PATIENCE).start();
        var counting = Traffic.counting(cluster.client(), PATIENCE);
        var bank = Traffic.bank(cluster.client(), PATIENCE);
        var inserting = Traffic.inserting(cluster.client(), PATIENCE)) {
      fill(cluster.client());
      change(cluster, ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance()));
      cluster.node(2).kill();
      ClusterStates.await(cluster, state -> settled(state) && vnodes(state, 3) == 85);
      cluster.node(2).start();
      counting.goesOn();
      bank.goesOn();
      inserting.goesOn();
      complete(cluster.client());

      change(
          cluster,
          ChangeRingRequest.newBuilder().setRemoveShard(RemoveShard.newBuilder().setShard(1)));
      ClusterStates.await(
          cluster,
          state ->
              settled(state)
                  && vnodes(state, 1) == 0
                  && state.getShardsList().stream().noneMatch(shard -> shard.getId() == 1));
      counting.goesOn();
      bank.goesOn();
      inserting.goesOn();
      complete(cluster.client());
    }
  }

  @Test
  @Tag("release")
  void aShardThatIsMuchBusierThanTheOtherGivesSomeOfItsLoadAway() throws Exception {
    PlacementConfig soon =
        new PlacementConfig(Duration.ZERO, 2, false, Duration.ofSeconds(1), 0, 0);
    try (var cluster =
        Halcyon.cluster(1)
            .shards(2)
            .nodeSettings(config -> config.withPlacement(soon))
            .directory(directory)
            .readyWithin(PATIENCE)
            .start()) {
      fill(cluster.client());
      Ring before = RingCodec.parse(state(cluster).getRing());
      List<String> hot =
          IntStream.range(0, KEYS)
              .mapToObj("key%05d"::formatted)
              .filter(key -> before.ownerOf(token(key)).value() == 1)
              .limit(40)
              .toList();
      AsyncClient client = cluster.client().withTimeout(PATIENCE).async();
      ClusterStates.await(
          cluster,
          state -> {
            for (int round = 0; round < 50; round++) {
              CompletableFuture.allOf(
                      hot.stream().map(client::get).toArray(CompletableFuture[]::new))
                  .join();
            }
            Ring now = RingCodec.parse(state.getRing());
            return hot.stream().anyMatch(key -> now.ownerOf(token(key)).value() == 2);
          });
      ClusterStates.await(cluster, TokenMovementIT::settled);
      complete(cluster.client());
    }
  }

  private static void handOver(EmbeddedCluster cluster, int shard, int node) {
    try {
      cluster
          .admin()
          .transfer(
              TransferLeaderRequest.newBuilder().setShard(shard).setTargetNode(node).build(),
              PATIENCE);
    } catch (HalcyonException e) {
      // The previous transfer is still in progress.
      assertThat(e.failure()).isInstanceOfAny(Failure.Unavailable.class, Failure.NotLeader.class);
    }
  }

  private static void throttle(EmbeddedCluster cluster, long bytesPerSecond) {
    cluster
        .admin()
        .rebalance(
            SetRebalanceRequest.newBuilder().setBytesPerSecond(bytesPerSecond).build(), PATIENCE);
  }

  private static long token(String key) {
    return StoredKey.token(StoredKey.kv(key.getBytes(StandardCharsets.UTF_8)));
  }

  private static void fill(HalcyonClient shared) {
    HalcyonClient client = shared.withTimeout(PATIENCE);
    List<Write> writes = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      writes.add(Write.put("key%05d".formatted(i), "value" + i));
      if (writes.size() == 500) {
        client.batch(writes);
        writes.clear();
      }
    }
  }

  private static void complete(HalcyonClient client) {
    assertThat(client.withTimeout(PATIENCE).scan(Scan.prefix("key")).toList()).hasSize(KEYS);
  }

  private static void change(EmbeddedCluster cluster, ChangeRingRequest.Builder request)
      throws InterruptedException {
    long end = SystemClock.INSTANCE.monotonicNanos() + PATIENCE.toNanos();
    while (true) {
      try {
        assertThat(cluster.admin().changeRing(request.build(), PATIENCE).getVnodes()).isPositive();
        return;
      } catch (HalcyonException e) {
        // The system shard may be without a leader for a moment.
        if (!e.failure().safeToRetry() || SystemClock.INSTANCE.monotonicNanos() > end) {
          throw e;
        }
        new CountDownLatch(1).await(100, TimeUnit.MILLISECONDS);
      }
    }
  }

  private static long vnodes(ClusterState state, int shard) {
    return state.getRing().getShardsList().stream().filter(owner -> owner == shard).count();
  }

  private static boolean settled(ClusterState state) {
    return !state.hasRingChange() && !state.hasTokenMove();
  }
}
