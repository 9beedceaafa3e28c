package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import io.halcyon.raftstorage.log.TestEntries;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Seeded sequences of restarts, cuts, new leaders and members, purges, and fetches that fail or
/// take long. Afterwards every replica must get everything, with no further write to help it.
/// `-Dhalcyon.seeds=N` runs more of them, from `-Dhalcyon.seed` on.
class CatchingUpIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int STEPS = 30;

  @TempDir static Path shared;
  private static RatisNodes nodes;

  private RatisCluster cluster;
  private final List<NodeId> voters =
      new ArrayList<>(List.of(new NodeId(1), new NodeId(2), new NodeId(3)));
  private final Set<NodeId> running = new TreeSet<>();
  private final List<String> acknowledged = new ArrayList<>();
  private final List<String> tried = new ArrayList<>();
  private NodeId learner = new NodeId(4);
  private boolean learns;
  private RatisNodes.Held fetches;

  @BeforeAll
  static void startNodes() {
    nodes = new RatisNodes(shared);
  }

  @AfterAll
  static void stopNodes() {
    nodes.close();
  }

  @BeforeEach
  void newShard() {
    cluster = new RatisCluster(nodes);
    fetches = nodes.holdFetches(cluster.shard());
  }

  @AfterEach
  void stopShard() {
    nodes.isolate(null);
    running.forEach(cluster::stop);
  }

  static IntStream seeds() {
    int first = Integer.getInteger("halcyon.seed", 1);
    return IntStream.range(first, first + Integer.getInteger("halcyon.seeds", 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyReplicaGetsEverything(int seed) {
    RandomGenerator random = Randomness.seeded(seed);
    voters.forEach(this::start);
    for (int i = 0; i < STEPS; i++) {
      step(random);
    }
    mend();
    addLearner();

    for (NodeId node : running) {
      awaitAll(node);
    }
    List<String> kept = keys(learner);
    assertThat(kept).containsAll(acknowledged);
    for (NodeId node : running) {
      assertThat(keys(node)).as("the keys of %s", node).isEqualTo(kept);
    }
  }

  private void step(RandomGenerator random) {
    NodeId voter = voters.get(random.nextInt(voters.size()));
    switch (random.nextInt(14)) {
      case 0 -> write(10);
      case 1, 2, 3 -> IntStream.range(0, 4).forEach(_ -> write(9_000));
      case 4 -> purge();
      case 5 -> {
        mend();
        stop(voter);
      }
      case 6 -> voters.forEach(this::start);
      case 7 -> {
        if (running.contains(learner)) {
          stop(learner);
        } else {
          addLearner();
        }
      }
      case 8 -> {
        var _ = cluster.log(cluster.leader()).transferLeadership(voter);
      }
      case 9 -> fetches.refuse(random.nextInt(6));
      case 10 -> {
        mend();
        fetches = nodes.holdFetches(cluster.shard());
      }
      case 11 -> cutOff(voter, random.nextInt(20));
      case 12 -> promoteInPlaceOf(voter);
      default -> wipeLearner();
    }
  }

  private void mend() {
    nodes.isolate(null);
    fetches.letGo();
    voters.forEach(this::start);
  }

  private void start(NodeId node) {
    if (running.add(node)) {
      cluster.start(node, voters.contains(node) ? voters : List.of());
    }
  }

  private void stop(NodeId node) {
    assertThat(cluster.listener(node).failures).as("failures of %s", node).isEmpty();
    running.remove(node);
    cluster.stop(node);
  }

  /// If it leads, it is left with entries that will not be committed.
  private void cutOff(NodeId node, int entries) {
    mend();
    nodes.isolate(node);
    for (int i = 0; i < entries; i++) {
      var _ = propose(node, newKey(), 10);
    }
  }

  private void addLearner() {
    start(learner);
    if (!learns) {
      change(voters, List.of(learner));
      learns = true;
    }
  }

  private void wipeLearner() {
    start(learner);
    change(voters, List.of());
    wipe(learner);
  }

  private void promoteInPlaceOf(NodeId voter) {
    mend();
    addLearner();
    awaitAll(learner);
    voters.add(learner);
    change(voters, List.of());
    voters.remove(voter);
    insist(
        "the removal",
        leader ->
            leader.equals(voter)
                ? cluster.log(leader).transferLeadership(learner).thenApply(_ -> false)
                : cluster.log(leader).changeMembers(voters, List.of()).thenApply(_ -> true));
    learner = voter;
    wipe(voter);
  }

  private void wipe(NodeId node) {
    running.remove(node);
    cluster.wipe(node);
    learns = false;
  }

  private void change(List<NodeId> members, List<NodeId> learners) {
    if (!learners.isEmpty()) {
      // A learner is taken in when it answers.
      nodes.isolate(null);
    }
    insist(
        "the change",
        leader -> cluster.log(leader).changeMembers(members, learners).thenApply(_ -> true));
  }

  private void write(int bytes) {
    String key = newKey();
    insist(key, leader -> propose(leader, key, bytes));
    acknowledged.add(key);
  }

  private String newKey() {
    tried.add("k" + tried.size());
    return tried.getLast();
  }

  private CompletableFuture<Boolean> propose(NodeId node, String key, int bytes) {
    return cluster
        .log(node)
        .propose(
            TestEntries.put(Math.max(1, cluster.listener(node).ledTerm), key, "x".repeat(bytes)))
        .thenApply(Outcome.Applied.class::isInstance);
  }

  private void purge() {
    NodeId leader = cluster.leader();
    var store = cluster.log(leader).store();
    store.flush();
    var _ =
        Objects.requireNonNull(nodes.host(leader).division(cluster.shard()))
            .getRaftLog()
            .purge(store.durableIndex());
  }

  /// Tries at whoever leads until it is done.
  private void insist(String what, Function<NodeId, CompletableFuture<Boolean>> attempt) {
    cluster.await(
        what,
        () -> {
          var done = attempt.apply(cluster.leader()).exceptionally(_ -> false);
          assertThat(done).as(this::statuses).succeedsWithin(PATIENCE);
          return done.join();
        });
  }

  /// Waits until a replica has applied the whole log of a leader that all follow.
  private void awaitAll(NodeId node) {
    cluster.await(
        node + " to catch up",
        () -> {
          assertThat(cluster.listener(node).failures).as("failures of %s", node).isEmpty();
          var led = cluster.log(cluster.leader()).status();
          return cluster.log(node).status().appliedIndex() >= led.progress().lastIndex()
              && running.stream().allMatch(each -> cluster.log(each).status().term() == led.term());
        });
  }

  private List<String> keys(NodeId node) {
    return tried.stream()
        .filter(key -> TestEntries.read(cluster.log(node).store(), key) != null)
        .toList();
  }

  private String statuses() {
    return running.stream()
        .map(node -> node + " " + cluster.log(node).status())
        .collect(Collectors.joining("\n"));
  }
}
