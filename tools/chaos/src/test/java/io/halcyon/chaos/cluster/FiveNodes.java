package io.halcyon.chaos.cluster;

import io.halcyon.core.id.Epoch;
import io.halcyon.core.ring.Ring;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Five nodes and two routers. n1 leads the system shard, n2 leads s1, and n3 leads s2.
public final class FiveNodes {
  public static final List<ServerId> SERVERS =
      Stream.concat(
              nodes(1, 2, 3, 4, 5).stream(), Stream.of(ServerId.router(1), ServerId.router(2)))
          .toList();

  public static final Topology TOPOLOGY =
      new Topology(
          Ring.of(new Epoch(1), new long[] {0, Long.MIN_VALUE}, new int[] {1, 2}),
          List.of(shard(0, nodes(1, 2, 3)), shard(1, nodes(2, 3, 4)), shard(2, nodes(3, 4, 5))));

  private FiveNodes() {}

  public static List<ServerId> nodes(int... numbers) {
    return Arrays.stream(numbers).mapToObj(ServerId::node).toList();
  }

  private static Topology.Shard shard(int id, List<ServerId> replicas) {
    return new Topology.Shard(id, replicas, Optional.of(replicas.getFirst()), 1);
  }
}
