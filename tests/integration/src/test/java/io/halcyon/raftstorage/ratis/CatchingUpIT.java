package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.Seeds;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.raftstorage.log.TestEntries;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs seeded sequences of restarts, crashes, partitions, leader and membership changes, log
/// purges, and failing or slow checkpoint fetches. Odd seeds use five voters and even seeds three.
/// Afterwards every replica must catch up without a further write. `-Dhalcyon.seeds=N` runs more
/// seeds, starting at `-Dhalcyon.seed`.
@Tag("release")
class CatchingUpIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int STEPS = 30;

  @TempDir static Path shared;
  private static RatisNodes nodes;

  private RatisCluster cluster;
  private final List<NodeId> voters = new ArrayList<>();
  private final Set<NodeId> running = new TreeSet<>();
  private final List<String> acknowledged = new ArrayList<>();
  private final List<String> tried = new ArrayList<>();
  private NodeId learner = new NodeId(6);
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
    nodes.isolate(List.of());
    running.forEach(cluster::stop);
  }

  static LongStream seeds() {
    long first = Seeds.configured().one(200);
    return LongStream.range(first, first + Integer.getInteger("halcyon.seeds", 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyReplicaGetsEverything(long seed) {
    RandomGenerator random = Randomness.seeded(seed);
    IntStream.rangeClosed(1, seed % 2 == 1 ? 5 : 3).mapToObj(NodeId::new).forEach(voters::add);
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
    switch (random.nextInt(18)) {
      case 0 -> write(10);
      case 1, 2, 3 -> IntStream.range(0, 4).forEach(_ -> write(9_000));
      case 4 -> purge();
      case 5 -> {
        mend();
        minority(random).forEach(this::stop);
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
      case 11 -> cutOff(minority(random), random.nextInt(20));
      case 12 -> promoteInPlaceOf(voter);
      case 13 -> {
        mend();
        crash(minority(random));
      }
      case 14 -> {
        crash(List.copyOf(running));
        mend();
      }
      case 15 -> crashAfterFetch(voter, random.nextBoolean());
      case 16 -> leaveBehind(minority(random));
      default -> wipeLearner();
    }
  }

  private List<NodeId> minority(RandomGenerator random) {
    List<NodeId> shuffled = new ArrayList<>(voters);
    Collections.shuffle(shuffled, random);
    return shuffled.subList(0, voters.size() / 2);
  }

  /// Makes the given nodes lag so far that they need a checkpoint, and holds their fetches.
  private void leaveBehind(List<NodeId> side) {
    cutOff(side, 5);
    IntStream.range(0, 4).forEach(_ -> write(9_000));
    purge();
    fetches = nodes.holdFetches(cluster.shard());
    nodes.isolate(List.of());
  }

  /// @param installing whether the node stays connected to the leader, and so starts to install the
  ///   checkpoint
  private void crashAfterFetch(NodeId node, boolean installing) {
    leaveBehind(List.of(node));
    StoreDirectory storeDir = cluster.home(node);
    cluster.await("a fetch, if one is needed", () -> storeDir.receiving() || hasAll(node));
    nodes.silence(installing ? List.of() : List.of(node));
    fetches.letGo();
    cluster.await("the end of the fetch", () -> !storeDir.receiving());
    crash(List.of(node));
    start(node);
  }

  /// Crashes nodes. They are isolated first, so that nothing they do between the crash image and
  /// their stop reaches another node.
  private void crash(List<NodeId> victims) {
    nodes.silence(victims);
    List<CrashImage> images = victims.stream().map(n -> nodes.image(n, cluster.shard())).toList();
    victims.forEach(this::stop);
    images.forEach(CrashImage::restore);
    nodes.isolate(List.of());
  }

  private void mend() {
    nodes.isolate(List.of());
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

  /// Partitions the given nodes from the rest. If one of them leads, they are left with entries
  /// that never commit.
  private void cutOff(List<NodeId> side, int entries) {
    mend();
    nodes.isolate(side);
    for (int i = 0; i < entries; i++) {
      for (NodeId node : side) {
        var _ = propose(node, newKey(), 10);
      }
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
      // A learner is added only once it responds.
      nodes.isolate(List.of());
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

  /// Retries an operation on the current leader until it succeeds.
  private void insist(String what, Function<NodeId, CompletableFuture<Boolean>> attempt) {
    cluster.await(
        what,
        () -> {
          var done = attempt.apply(cluster.leader()).exceptionally(_ -> false);
          assertThat(done).as(this::statuses).succeedsWithin(PATIENCE);
          return done.join();
        });
  }

  private void awaitAll(NodeId node) {
    cluster.await(node + " to catch up", () -> hasAll(node));
  }

  /// Returns whether a replica has applied the leader's whole log, and all running replicas are in
  /// the leader's term.
  private boolean hasAll(NodeId node) {
    assertThat(cluster.listener(node).failures).as("failures of %s", node).isEmpty();
    var led = cluster.log(cluster.leader()).status();
    return cluster.log(node).status().appliedIndex() >= led.progress().lastIndex()
        && running.stream().allMatch(each -> cluster.log(each).status().term() == led.term());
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
