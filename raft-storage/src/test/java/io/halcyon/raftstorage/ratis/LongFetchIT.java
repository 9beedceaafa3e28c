package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.log.TestEntries;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Fetching a large store takes hours, in which anything may happen to its group.
class LongFetchIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final List<NodeId> MEMBERS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  private static final NodeId NEW = new NodeId(4);

  @TempDir static Path shared;
  private static RatisNodes nodes;

  private RatisCluster cluster;
  private RatisNodes.Held fetches;
  private NodeId leader;
  private NodeId heir;
  private NodeId third;

  @BeforeAll
  static void startNodes() {
    nodes = new RatisNodes(shared);
  }

  @AfterAll
  static void stopNodes() {
    nodes.close();
  }

  @BeforeEach
  void startShard() {
    cluster = new RatisCluster(nodes);
    fetches = nodes.holdFetches(cluster.shard());
    MEMBERS.forEach(node -> cluster.start(node, MEMBERS));
    leader = cluster.leader();
    List<NodeId> followers = MEMBERS.stream().filter(node -> !node.equals(leader)).toList();
    heir = followers.getFirst();
    third = followers.getLast();
    write("before", "v");
    awaitAll(third);
  }

  @Test
  void theShardCanBeHandedOverWhileANewReplicaIsFetched() {
    addLearner();

    handOver();

    fetches.letGo();
    write("after", "v");
    awaitAll(NEW);
    assertThat(TestEntries.read(cluster.log(NEW).store(), "before")).isEqualTo("v");
  }

  @Test
  void aVoterCanBeTakenOutWhileANewReplicaIsFetched() {
    addLearner();

    succeeds(cluster.log(leader).changeMembers(List.of(leader, heir), List.of(NEW)));
  }

  @Test
  void aReplicaThatIsClosedFetchesNoMore() {
    cluster.start(NEW, List.of());
    var _ = cluster.log(leader).changeMembers(MEMBERS, List.of(NEW));
    cluster.await("the fetch", () -> fetches.waiting() == 1);

    cluster.stop(NEW);

    assertThat(fetches.waiting()).isZero();
  }

  /// The next leader either asks for an older checkpoint, or sees no need for one.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFetchEndsUnderALeaderWhoseLogIsLonger(boolean purgedToo) throws Exception {
    cluster.stop(third);
    long early = 0;
    for (int i = 0; i < 6; i++) {
      write("large" + i, "x".repeat(9_000));
      early = i == 2 ? cluster.log(leader).status().commitIndex() : early;
    }
    awaitAll(heir);
    long begin = purge(leader, cluster.log(leader).status().commitIndex());
    if (purgedToo) {
      assertThat(purge(heir, early)).isPositive().isLessThan(begin);
    }
    cluster.start(third, MEMBERS);
    cluster.await("the fetch", () -> fetches.waiting() == 1);

    handOver();

    fetches.letGo();
    write("after", "v");
    awaitAll(third);
  }

  @Test
  void aReplicaKnowsThatItIsBehind() {
    assertThat(cluster.log(third).behind()).isFalse();
    addLearner();
    assertThat(cluster.log(NEW).behind()).isTrue();

    fetches.letGo();

    awaitAll(NEW);
    assertThat(cluster.log(NEW).behind()).isFalse();
  }

  @Test
  void aReplicaLearnsWhatIsCommittedBeforeItHasIt() {
    addLearner();
    var group = Objects.requireNonNull(nodes.host(NEW).division(cluster.shard())).getMemberId();

    assertThat(nodes.host(NEW).transport().dueIndex(group.getGroupId())).isPositive();
  }

  private void addLearner() {
    cluster.start(NEW, List.of());
    succeeds(cluster.log(leader).changeMembers(MEMBERS, List.of(NEW)));
    cluster.await("the fetch", () -> fetches.waiting() == 1);
  }

  private void handOver() {
    succeeds(cluster.log(leader).transferLeadership(heir));
    cluster.await("the new leader", () -> cluster.listener(heir).ledTerm > 0);
    leader = heir;
  }

  /// Returns where the log begins afterwards.
  private long purge(NodeId node, long upTo) throws Exception {
    cluster.log(node).store().flush();
    var log = Objects.requireNonNull(nodes.host(node).division(cluster.shard())).getRaftLog();
    succeeds(log.purge(upTo));
    return log.getStartIndex();
  }

  private void write(String key, String value) {
    long term = cluster.listener(leader).ledTerm;
    succeeds(cluster.log(leader).propose(TestEntries.put(term, key, value)));
  }

  private void awaitAll(NodeId node) {
    long commit = cluster.log(leader).status().commitIndex();
    cluster.await(
        node + " at " + commit, () -> cluster.log(node).status().appliedIndex() >= commit);
  }

  private static void succeeds(CompletableFuture<?> future) {
    assertThat(future).succeedsWithin(PATIENCE);
  }
}
