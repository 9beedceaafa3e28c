package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.wire.PairWriter;
import io.halcyon.raftstorage.engine.ingest.FileRetention;
import io.halcyon.raftstorage.engine.ingest.StagedFiles;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.entry.Ingestion;
import io.halcyon.raftstorage.entry.SstFile;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import io.halcyon.raftstorage.transport.PeerMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Staged files over real logs and connections, with a fault between any two steps.
class FileReplicationIT {
  private static final List<NodeId> VOTERS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  private static final int VALUE_BYTES = 400_000;
  private static final int STAGE_SERVICE = 6;

  @AutoClose private static RatisNodes nodes;
  private RatisCluster cluster;
  private int loaded;

  @BeforeAll
  static void startNodes(@TempDir Path directory) {
    nodes = RatisNodes.withSettings(directory, "--idle-purge-after=0s", "--log-bytes-max=4194304");
  }

  @BeforeEach
  void newShard() {
    cluster = new RatisCluster(nodes);
    VOTERS.forEach(node -> cluster.start(node, VOTERS));
  }

  private static byte[] value(int number) {
    byte[] value = new byte[VALUE_BYTES];
    Randomness.seeded(number).nextBytes(value);
    return value;
  }

  private static byte[] key(int number) {
    return new byte[] {1, (byte) (number >> 8), (byte) number};
  }

  private CompletableFuture<Ingestion> stage(NodeId leader) {
    PairWriter pairs = new PairWriter();
    pairs.add(key(loaded), value(loaded));
    return cluster.log(leader).stage(pairs.toBytes(), loaded + 1);
  }

  private Outcome propose(NodeId leader, Ingestion ingestion) {
    var entry = new EntryWriter().begin(cluster.listener(leader).ledTerm);
    entry.ingest(ingestion);
    return cluster.log(leader).propose(entry.finish(0, 0)).join();
  }

  private static boolean succeeds(CompletableFuture<?> call) {
    if (call.handle((_, failure) -> failure == null).join()) {
      return true;
    }
    LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
    return false;
  }

  private void load() {
    load((_, _) -> {});
  }

  /// Loads one key at whichever replica leads.
  ///
  /// @param beforeEntry is given the leader and the staged file
  private void load(BiConsumer<NodeId, SstFile> beforeEntry) {
    cluster.await(
        "a load",
        () -> {
          NodeId leader = cluster.leader();
          CompletableFuture<Ingestion> staging = stage(leader);
          if (!succeeds(staging)) {
            return false;
          }
          beforeEntry.accept(leader, staging.join().file());
          return propose(leader, staging.join()) instanceof Outcome.Applied;
        });
    loaded++;
  }

  private void awaitAllKeys(List<NodeId> replicas) {
    for (NodeId node : replicas) {
      cluster.await("all keys at " + node, () -> hasLastKey(node));
      for (int i = 0; i < loaded; i++) {
        assertThat(Objects.requireNonNull(cluster.log(node).store().newest(key(i))).value())
            .isEqualTo(value(i));
      }
      assertThat(cluster.listener(node).failures).isEmpty();
    }
  }

  private boolean hasLastKey(NodeId node) {
    try {
      return cluster.log(node).store().newest(key(loaded - 1)) != null;
    } catch (HalcyonException e) {
      assertThat(e.failure())
          .as("while a checkpoint is installed")
          .isInstanceOf(Failure.Unavailable.class);
      return false;
    }
  }

  private static List<NodeId> others(NodeId node) {
    return VOTERS.stream().filter(other -> !other.equals(node)).toList();
  }

  private FileRetention retention(NodeId node) {
    return cluster.home(node).staged().retention();
  }

  private Path stagedDirectory(NodeId node) {
    return nodes.store(node, cluster.shard(), StagedFiles.SUFFIX);
  }

  @Test
  void filesReachAMajorityBeforeTheirEntriesAndSurviveACrashOfAll() {
    load((_, file) ->
        assertThat(VOTERS)
            .filteredOn(node -> retention(node).contains(file))
            .hasSizeGreaterThan(1));
    assertThat(cluster.log(cluster.leader()).status().progress().logBytes())
        .isLessThan(VALUE_BYTES);
    cluster.await("a file without an entry", () -> succeeds(stage(cluster.leader())));

    var images = VOTERS.stream().map(node -> nodes.image(node, cluster.shard())).toList();
    VOTERS.forEach(cluster::stop);
    images.forEach(CrashImage::restore);
    VOTERS.forEach(node -> cluster.start(node, VOTERS));

    awaitAllKeys(VOTERS);
    assertThat(VOTERS).allMatch(node -> cluster.log(node).store().newest(key(loaded)) == null);
    load();
    awaitAllKeys(VOTERS);
  }

  @Test
  void aSilentFollowerGetsTheFilesFromTheNextLeader() {
    NodeId silent = others(cluster.leader()).getFirst();
    nodes.silence(List.of(silent));
    try {
      for (int i = 0; i < 4; i++) {
        load();
      }
      NodeId leader = cluster.leader();
      cluster.stop(leader);
      nodes.silence(List.of());
      awaitAllKeys(others(leader));
    } finally {
      nodes.silence(List.of());
    }
  }

  @Test
  void followersThatDroppedTheFileAndANewLearnerGetItBeforeTheEntry() {
    NodeId learner = new NodeId(4);
    cluster.start(learner, List.of());
    load((leader, _) -> {
      cluster.await(
          "the learner",
          () -> succeeds(cluster.log(cluster.leader()).changeMembers(VOTERS, List.of(learner))));
      others(leader).forEach(this::expireUnclaimed);
    });
    awaitAllKeys(VOTERS);
    awaitAllKeys(List.of(learner));
  }

  private void expireUnclaimed(NodeId node) {
    try {
      for (int i = 0; i <= FileRetention.GRACE_SWEEPS; i++) {
        cluster.home(node).staged().sweep(0, () -> Long.MAX_VALUE);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void stagingFailsWithoutAMajorityOfWritableDisks() throws IOException {
    NodeId leader = cluster.leader();
    for (NodeId follower : others(leader)) {
      Files.createFile(stagedDirectory(follower));
    }
    assertThat(succeeds(stage(leader))).isFalse();
    assertThat(propose(leader, new Ingestion(new SstFile(1, 2, 3), 1, key(0), key(0))))
        .isInstanceOf(Outcome.Rejected.class);

    for (NodeId follower : others(leader)) {
      Files.delete(stagedDirectory(follower));
    }
    load();
    awaitAllKeys(VOTERS);
  }

  @Test
  void filesCountTowardsTheLogsBoundAndGoWithIt() {
    NodeId absent = others(cluster.leader()).getFirst();
    cluster.stop(absent);
    List<SstFile> files = new ArrayList<>();
    load((_, file) -> files.add(file));
    for (int i = 0; i < 11; i++) {
      load();
    }
    cluster.await(
        "the first file's deletion",
        () -> {
          ((RatisLog) cluster.log(cluster.leader())).appendNoOp();
          LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
          return others(absent).stream()
              .noneMatch(node -> retention(node).contains(files.getLast()));
        });

    cluster.start(absent, VOTERS);
    load();
    awaitAllKeys(VOTERS);
    assertThat(cluster.listener(absent).restored).hasValueGreaterThan(1);
  }

  @Test
  void aLeaderThatHasLostAFileOfItsLogStopsAsDamaged() throws IOException {
    NodeId absent = others(cluster.leader()).getFirst();
    cluster.stop(absent);
    load();
    awaitAllKeys(others(absent));
    for (NodeId node : others(absent)) {
      Files.move(stagedDirectory(node), nodes.store(node, cluster.shard(), ".lost"));
    }
    cluster.start(absent, VOTERS);

    cluster.await(
        "the damage",
        () ->
            others(absent).stream()
                .flatMap(node -> cluster.listener(node).failures.stream())
                .anyMatch(Failure.Corrupted.class::isInstance));
    assertThat(cluster.listener(absent).applied).isEmpty();
  }

  @Test
  void onlyIntactFilesOfTheLeaderAreAccepted() {
    cluster.await(
        "a refusal of each kind",
        () -> {
          NodeId leader = cluster.leader();
          long term = cluster.listener(leader).ledTerm;
          NodeId to = others(leader).getFirst();
          return refusal(leader, to, new byte[3]).contains("too short")
              && refusal(leader, to, damagedTransfer(term)).contains("checksum")
              && refusal(leader, to, damagedTransfer(term - 1))
                  .contains("not this replica's leader")
              && refusal(others(leader).getLast(), to, damagedTransfer(term))
                  .contains("not this replica's leader");
        });
    assertThat(VOTERS).noneMatch(node -> Files.exists(stagedDirectory(node)));
  }

  private byte[] damagedTransfer(long term) {
    UUID group = GroupNames.of("test").group(cluster.shard()).getUuid();
    ByteBuffer message =
        ByteBuffer.allocate(41)
            .putLong(group.getMostSignificantBits())
            .putLong(group.getLeastSignificantBits())
            .putLong(term);
    new SstFile(1, 1, 1).encode(message);
    return message.array();
  }

  private static String refusal(NodeId from, NodeId to, byte[] message) {
    return nodes
        .transport(from)
        .request(to, STAGE_SERVICE, PeerMessage.of(message), Duration.ofSeconds(30))
        .handle((_, failure) -> String.valueOf(failure))
        .join();
  }
}
