package io.halcyon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.node.membership.MembershipConfig;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeCapacity;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.FreePorts;
import io.halcyon.rpc.state.ShardCapacity;
import io.halcyon.testkit.Halcyon;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What nodes report of their memory and disks reaches placement.
class CapacityIT {
  private static final long GIB = 1L << 30;
  private static final int REPLICAS_MAX = 8;

  @TempDir Path directory;

  private final List<String> addresses =
      Stream.generate(FreePorts::take).limit(10).sorted().map(port -> "127.0.0.1:" + port).toList();
  private final List<Node> nodes = new ArrayList<>();
  private final Map<Integer, Long> usedGibibytes = new ConcurrentHashMap<>();

  @AfterEach
  void stop() {
    try (ExecutorService closing = Executors.newVirtualThreadPerTaskExecutor()) {
      nodes.forEach(node -> closing.execute(node::close));
    }
  }

  private void start() throws IOException {
    int number = nodes.size() + 1;
    // The fifth knows only the first, which has no replica of the system shard by then.
    List<String> join = addresses.subList(0, number == 5 ? 1 : 3);
    Node node =
        Node.start(
            NodeConfig.DEFAULT.at(
                directory.resolve("n" + number),
                addresses.get(number - 1),
                addresses.get(number + 4),
                "127.0.0.1:0",
                new MembershipConfig(join, number <= 3 ? 3 : 0, 1, 3)),
            SystemClock.INSTANCE,
            NioSocketChannel::new,
            () ->
                NodeCapacity.newBuilder()
                    .setReplicasMax(REPLICAS_MAX)
                    .setDiskBytes(100 * GIB)
                    .setDiskUsedBytes(usedGibibytes.getOrDefault(number, 0L) * GIB)
                    .build());
    nodes.add(node);
  }

  private ClusterState await(String what, Predicate<ClusterState> condition) {
    Node watcher = nodes.get(1);
    Eventually.holds(
        what,
        () -> {
          ClusterState state = watcher.view().current();
          return condition.test(state)
              && state.getShardsList().stream().noneMatch(ShardRecord::hasMove);
        });
    return watcher.view().current();
  }

  @Test
  void aClusterIsNotCreatedWithMoreShardsThanFit() {
    assertThatThrownBy(() -> Halcyon.cluster(3).shards(1_000).start())
        .hasMessageContaining("1000 shards do not fit: the memory of these nodes holds ");
  }

  @Test
  void replicasLeaveAFullDiskAndAFifthMemberEnlargesTheSystemShard() throws IOException {
    usedGibibytes.put(1, 95L);
    for (int i = 0; i < 3; i++) {
      start();
    }
    await("the cluster", _ -> nodes.stream().allMatch(Node::ready));

    start();
    ClusterState state =
        await("n1 to be empty", now -> !ShardCapacity.replicasByNode(now).containsKey(1L));
    assertThat(state.getNodesList())
        .extracting(NodeRecord::getReplicasMax)
        .containsExactly(8, 8, 8, 8);

    usedGibibytes.clear();
    start();
    await("five grantors", now -> now.getGrantors().getCurrentCount() == 5);
  }
}
