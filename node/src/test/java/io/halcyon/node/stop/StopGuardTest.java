package io.halcyon.node.stop;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.proto.v1.ReplicaStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StopGuardTest {
  private static final long COMMIT_INDEX = 50_000;

  private final FakeClock clock = new FakeClock();
  private final List<Member> members = new ArrayList<>();

  /// One of these runs after each survey, before the guard sees the answers.
  private final Queue<Runnable> afterSurvey = new ArrayDeque<>();

  private boolean hasLeader = true;

  /// A node with a replica of s1.
  private final class Member {
    final NodeId id;
    final StopGuard guard = new StopGuard(this::shards, StopGuardTest.this::survey, clock);
    final ReplicaStatus.Builder replica =
        ReplicaStatus.newBuilder()
            .setLeaderNode(1)
            .setCommitIndex(COMMIT_INDEX)
            .setAppliedIndex(COMMIT_INDEX);
    boolean answers = true;
    boolean active = true;

    Member(int id) {
      this.id = new NodeId(id);
    }

    List<ShardQuorum> shards() {
      List<NodeId> others = members.stream().map(m -> m.id).filter(n -> !n.equals(id)).toList();
      return List.of(new ShardQuorum(new ShardId(1), others, hasLeader, COMMIT_INDEX));
    }
  }

  private Map<NodeId, PeerReport> survey(Set<NodeId> nodes) {
    Map<NodeId, PeerReport> reports = new HashMap<>();
    for (Member each : members) {
      if (each.answers && nodes.contains(each.id)) {
        reports.put(
            each.id,
            new PeerReport(each.guard.phase(), each.active, Map.of(1, each.replica.build())));
      }
    }
    if (!afterSurvey.isEmpty()) {
      afterSurvey.remove().run();
    }
    return reports;
  }

  private void cluster(int replicas) {
    members.clear();
    IntStream.rangeClosed(1, replicas).forEach(id -> members.add(new Member(id)));
  }

  private Member node(int id) {
    return members.get(id - 1);
  }

  private String stop(int id) {
    return node(id).guard.requestStop().orElse("granted");
  }

  private String stopLater(int id) {
    clock.advance(StopGuard.FUTILE_AFTER);
    return stop(id);
  }

  @Test
  void waitsUntilTheMissingReplicaIsBackAndHasCaughtUp() {
    cluster(3);
    Member missing = node(1);
    missing.answers = false;
    assertThat(stop(3)).isEqualTo("s1 would have no quorum: n1 does not answer");
    assertThat(stopLater(3)).endsWith("n1 does not answer");
    missing.answers = true;
    missing.active = false;
    assertThat(stopLater(3)).endsWith("n1 is not active");
    missing.active = true;
    missing.replica.setProblem("damaged");
    assertThat(stopLater(3)).endsWith("n1 has a failed replica");
    missing.replica.clearProblem().setAppliedIndex(7);
    assertThat(stopLater(3)).endsWith("n1 is catching up");
    missing.replica.setAppliedIndex(COMMIT_INDEX).setBehind(true);
    assertThat(stopLater(3)).endsWith("n1 is catching up");
    missing.replica.setBehind(false);
    assertThat(stop(3)).isEqualTo("granted");
  }

  @Test
  void fiveReplicasCanSpareTwo() {
    cluster(5);
    node(1).answers = false;
    assertThat(stop(5)).isEqualTo("granted");
    assertThat(stop(4)).endsWith("n1 does not answer, n5 is stopping");
  }

  @Test
  void aShardThatCanSpareNoReplicaHoldsUpNothing() {
    for (int replicas : List.of(1, 2)) {
      cluster(replicas);
      assertThat(stop(1)).isEqualTo("granted");
    }
  }

  @Test
  void ofTwoSimultaneousRequestsOneIsGrantedWhereverTheyInterleave() {
    for (int surveysBefore = 0; surveysBefore < 2; surveysBefore++) {
      cluster(3);
      List<String> answers = new ArrayList<>();
      for (int i = 0; i < surveysBefore; i++) {
        afterSurvey.add(() -> {});
      }
      afterSurvey.add(() -> answers.add(stop(2)));
      answers.add(stop(3));
      assertThat(answers).hasSize(2).containsOnlyOnce("granted");
    }
  }

  @Test
  void aNodeThatShutsDownWithoutAskingCountsAsStopping() {
    cluster(3);
    node(2).guard.shutdownBegan();
    assertThat(stop(3)).endsWith("n2 is stopping");
  }

  @Test
  void aGrantThatIsNotUsedExpires() {
    cluster(3);
    assertThat(stop(2)).isEqualTo("granted");
    clock.advance(StopGuard.PHASE_LIFETIME);
    assertThat(stop(3)).isEqualTo("granted");
  }

  @Test
  void allNodesOfADegradedClusterCanBeStoppedTogether() {
    cluster(3);
    node(1).answers = false;
    assertThat(stop(2)).isNotEqualTo("granted");
    assertThat(stop(3)).isNotEqualTo("granted");
    assertThat(stop(2)).isNotEqualTo("granted");
    assertThat(stopLater(3)).isEqualTo("granted");
    node(3).answers = false;
    assertThat(stop(2)).isEqualTo("granted");
  }

  @Test
  void aShardThatStaysWithoutLeaderHoldsUpNothing() {
    cluster(3);
    hasLeader = false;
    members.forEach(each -> each.replica.setLeaderNode(0));
    assertThat(stop(3)).endsWith("n1 knows no leader, n2 knows no leader");
    assertThat(stopLater(3)).isEqualTo("granted");
  }

  @Test
  void callsThatFailNowAndThenDoNotEndTheWait() {
    cluster(3);
    node(1).answers = false;
    for (int i = 0; i < 6; i++) {
      node(2).answers = i % 2 == 1;
      assertThat(stopLater(3)).contains("would have no quorum");
    }
  }
}
