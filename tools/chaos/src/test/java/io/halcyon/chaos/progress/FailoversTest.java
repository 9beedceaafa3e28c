package io.halcyon.chaos.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.proto.v1.ReplicaStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailoversTest {
  private final Failovers failovers = new Failovers();

  private static ReplicaStatus replica(int shard, String role, long term) {
    return ReplicaStatus.newBuilder().setShard(shard).setRole(role).setTerm(term).build();
  }

  private List<Disturbance> read(long at, ReplicaStatus... replicas) {
    return failovers.read(List.of(replicas), at, at + 1);
  }

  @Test
  void aLeaderChangeLastsFromTheLastReadingOfTheOldLeader() {
    assertThat(read(10, replica(1, "leader", 3), replica(2, "leader", 7))).isEmpty();
    assertThat(read(20, replica(1, "leader", 3), replica(2, "leader", 7))).isEmpty();
    assertThat(read(30, replica(1, "candidate", 4), replica(2, "leader", 7))).isEmpty();

    assertThat(read(40, replica(1, "leader", 5), replica(2, "leader", 7)))
        .containsExactly(new Disturbance("leader change of s1", 20, 41, Explains.EVERYTHING));
  }

  @Test
  void aDeposedLeaderIsNoFurtherChange() {
    read(10, replica(1, "leader", 5));

    assertThat(read(20, replica(1, "leader", 4), replica(1, "leader", 5))).isEmpty();
  }
}
