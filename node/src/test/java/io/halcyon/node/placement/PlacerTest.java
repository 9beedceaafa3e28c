package io.halcyon.node.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.core.version.Finalization;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.Peers;
import io.halcyon.node.repair.ReplicaSteps;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class PlacerTest {
  private static final int GAINING = 4;

  private final ClusterView view = new ClusterView();

  /// It votes before the cluster's state lists it, and may be elected in between.
  @Test
  void aMoveGoesOnIfTheNewReplicaLeadsBeforeItIsListed() {
    ClusterState.Builder state = ClusterState.newBuilder().setVersion(1);
    var shard = state.addShardsBuilder();
    shard.getMoveBuilder().setFrom(1).setTo(GAINING);
    for (int node = 1; node <= GAINING; node++) {
      state
          .addNodesBuilder()
          .setId(node)
          .setRpcAddress("n" + node)
          .setLiveness(NodeRecord.Liveness.ACTIVE);
      if (node != GAINING) {
        shard.addReplicasBuilder().setNode(node);
      }
    }
    view.offer(state.build());
    var steps = new ReplicaSteps(view, ledBy("n" + GAINING));

    new Placer(
            new Records(),
            () -> Optional.of(Disks.UNLIMITED),
            steps,
            PlacementConfig.DEFAULT,
            new FakeClock(),
            Runnable::run)
        .round();

    assertThat(Layout.replicas(view.current().getShards(0))).contains((long) GAINING);
  }

  @Test
  void aRemovalWaitsForANodeThatTheRestNeedAndTakesThatNodeOnceItIsLost() {
    ClusterState.Builder state =
        ClusterState.newBuilder()
            .setVersion(1)
            .setLevel(Finalization.AFTER)
            .putSettings(ClusterSettings.REPLICATION, "1");
    var shard = state.addShardsBuilder().setId(1);
    shard.getMoveBuilder().setFrom(3);
    for (int node = 1; node <= 3; node++) {
      state
          .addNodesBuilder()
          .setId(node)
          .setRpcAddress("n" + node)
          .setLiveness(node == 2 ? NodeRecord.Liveness.DOWN : NodeRecord.Liveness.ACTIVE);
      shard.addReplicasBuilder().setNode(node);
    }
    view.offer(state.build());
    FakeClock clock = new FakeClock();
    Placer placer =
        new Placer(
            new Records(),
            () -> Optional.of(Disks.UNLIMITED),
            new ReplicaSteps(view, ledBy("n1")),
            PlacementConfig.DEFAULT,
            clock,
            Runnable::run);

    placer.round();
    assertThat(view.current()).isEqualTo(state.build());

    clock.advance(PlacementConfig.DEFAULT.lostAfter());
    placer.round();
    placer.round();
    assertThat(Layout.replicas(view.current().getShards(0))).containsExactly(1L, 3L);
  }

  private static Peers ledBy(String address) {
    return (Peers)
        Proxy.newProxyInstance(
            Peers.class.getClassLoader(),
            new Class<?>[] {Peers.class},
            (_, _, arguments) -> {
              if (!address.equals(Objects.requireNonNull(arguments)[0])) {
                throw new HalcyonException(new Failure.NotLeader(ShardId.SYSTEM, null));
              }
              return GetClusterResponse.getDefaultInstance();
            });
  }

  private final class Records implements Placer.Records {
    @Override
    public ClusterState current() {
      return view.current();
    }

    @Override
    public ClusterState change(UnaryOperator<ClusterState> change) {
      view.offer(
          change.apply(current()).toBuilder().setVersion(current().getVersion() + 1).build());
      return current();
    }
  }
}
