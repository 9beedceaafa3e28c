package io.halcyon.raftstorage.ratis.rpc;

import static io.halcyon.raftstorage.ratis.rpc.FollowerLatencies.QuorumRole.NEEDED;
import static io.halcyon.raftstorage.ratis.rpc.FollowerLatencies.QuorumRole.SPARE;
import static io.halcyon.raftstorage.ratis.rpc.FollowerLatencies.QuorumRole.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FollowerLatenciesTest {
  private final FollowerLatencies latencies = new FollowerLatencies();

  private void answer(long... nanos) {
    for (int i = 0; i < nanos.length; i++) {
      latencies.recordAck(new NodeId(i + 1), nanos[i]);
    }
  }

  private List<FollowerLatencies.QuorumRole> parts(int voters) {
    return IntStream.range(1, voters)
        .mapToObj(i -> latencies.assignRole(new NodeId(i), voters))
        .toList();
  }

  @Test
  void theFastestThatMakeAMajorityWithTheLeaderAreNeeded() {
    answer(4_000, 1_000, 3_000, 2_000);
    assertThat(parts(5)).containsExactly(SPARE, NEEDED, SPARE, NEEDED);
  }

  @Test
  void placesChangeOnlyForWhoIsClearlyFaster() {
    answer(1_000, 1_100);
    assertThat(parts(3)).containsExactly(NEEDED, SPARE);
    IntStream.range(0, 50).forEach(_ -> answer(1_100, 1_000));
    assertThat(parts(3)).containsExactly(NEEDED, SPARE);
    IntStream.range(0, 50).forEach(_ -> answer(2_000, 1_000));
    assertThat(parts(3)).containsExactly(SPARE, NEEDED);
  }

  @Test
  void whoFallsSilentIsReplacedWithoutAnAnswer() {
    answer(1_000, 2_000);
    latencies.recordOutstanding(new NodeId(1), 20_000);
    assertThat(parts(3)).containsExactly(SPARE, NEEDED);
  }

  @Test
  void nobodyIsSpareForOneWhoIsLost() {
    answer(1_000, 2_000);
    latencies.remove(new NodeId(1));
    assertThat(parts(3)).containsExactly(UNKNOWN, NEEDED);
  }
}
