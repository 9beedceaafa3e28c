package io.halcyon.chaos.probe;

import static io.halcyon.chaos.cluster.FiveNodes.TOPOLOGY;
import static io.halcyon.chaos.cluster.ServerId.router;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.Topology;
import io.halcyon.chaos.nemesis.Impact;
import io.halcyon.core.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ShardStallsTest {
  private static final List<Probe.Lane> LANES = List.of(lane(1, 1), lane(2, 1), lane(2, 2));
  private static final List<Sample> SAMPLES =
      List.of(
          new Sample(1, true, 0, 90, ""), // before the fault
          new Sample(0, true, 110, 130, "Ambiguous"),
          new Sample(0, true, 140, 170, ""),
          new Sample(0, false, 110, 111, ""),
          new Sample(1, true, 91, 102, ""),
          new Sample(1, true, 180, 183, ""),
          new Sample(1, false, 110, 115, ""),
          new Sample(2, true, 110, 111, ""),
          new Sample(2, false, 160, 161, "Unavailable"));

  private static Probe.Lane lane(int shard, int router) {
    return new Probe.Lane(TOPOLOGY.keysOn(shard, "k").findFirst().orElseThrow(), router(router));
  }

  private static ShardStalls stalls(int affected, ServerId... routers) {
    return ShardStalls.of(
        new Impact(Set.of(affected), Set.of(routers)), TOPOLOGY, LANES, SAMPLES, 100, 200);
  }

  @Test
  void aStallLastsFromTheFirstFailedCallToTheNextSuccess() {
    assertThat(stalls(1).affected())
        .isEqualTo(new ShardStalls.Group(List.of(1), Optional.of(Duration.ofNanos(60))));
  }

  @Test
  void aStallWithoutASuccessLastsToTheEnd() {
    assertThat(stalls(1).unaffected())
        .isEqualTo(new ShardStalls.Group(List.of(0, 2), Optional.of(Duration.ofNanos(40))));
  }

  @Test
  void aHitRouterAndTheTimeBetweenCallsDoNotCount() {
    assertThat(stalls(1, router(2)).unaffected().longest()).contains(Duration.ofNanos(5));
  }

  @Test
  void theSystemShardHasNoStallOfItsOwn() {
    assertThat(stalls(0).affected().longest()).isEmpty();
    assertThat(stalls(0).unaffected().longest()).contains(Duration.ofNanos(60));
  }

  @Test
  void aPinnedShardGetsNoProbeKeys() {
    Ring pinned = Ring.of(TOPOLOGY.ring().epoch(), new long[] {0}, new int[] {3});
    List<Topology.Shard> shards = new ArrayList<>(TOPOLOGY.shards());
    shards.add(new Topology.Shard(3, List.of(), Optional.empty(), 0));

    assertThat(Probe.keys(new Topology(TOPOLOGY.ring().withGroup(1, pinned), shards)))
        .isEqualTo(Probe.keys(TOPOLOGY));
  }

  @Test
  void everyDataShardIsProbed() {
    assertThat(
            Probe.keys(TOPOLOGY).stream()
                .collect(Collectors.groupingBy(TOPOLOGY::shardOf, Collectors.counting())))
        .isEqualTo(Map.of(1, 6L, 2, 6L));
  }
}
