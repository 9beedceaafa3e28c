package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.testing.BadSectors;
import io.halcyon.core.testing.Eventually;
import io.halcyon.raftstorage.engine.format.AppliedPosition;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import io.halcyon.raftstorage.log.LogStatus.Role;
import io.halcyon.raftstorage.log.RecordingListener;
import io.halcyon.raftstorage.log.ReplicatedLog;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.raftstorage.log.TestEntries;
import io.halcyon.raftstorage.ratis.files.LogSegments;
import io.halcyon.raftstorage.ratis.files.MembersFile;
import io.halcyon.raftstorage.ratis.files.SyncMark;
import io.halcyon.raftstorage.ratis.internal.RatisProbe;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One replica's failures stay its own, and are told.
@Tag("smoke")
class RatisFailureIT {
  private static final NodeId NODE = new NodeId(1);
  private static final List<NodeId> ALONE = List.of(NODE);

  /// More entries than fit into a segment.
  private static final int SEGMENT_ENTRIES_MAX = 1_500;

  @TempDir static Path directory;
  private static RatisNodes nodes;

  private ShardId bad;
  private ShardId good;
  private RecordingListener badListener = new RecordingListener();
  private RecordingListener goodListener = new RecordingListener();

  @BeforeAll
  static void startNodes() {
    nodes = new RatisNodes(directory);
  }

  @AfterAll
  static void stopNodes() {
    nodes.close();
  }

  @BeforeEach
  void nameShards() {
    bad = nodes.newShard();
    good = nodes.newShard();
  }

  private ReplicatedLog open(ShardId shard, RecordingListener listener) {
    ReplicatedLog log = nodes.open(NODE, shard, ALONE, listener);
    Eventually.holds("leader of " + shard, () -> listener.ledTerm > 0);
    return log;
  }

  private static Outcome write(ReplicatedLog log, RecordingListener listener, String key) {
    var outcome = log.propose(TestEntries.put(listener.ledTerm, key, "v"));
    Eventually.holds("an outcome", outcome::isDone);
    return outcome.join();
  }

  private Path openSegment(ShardId shard) throws IOException {
    Path groups = nodes.nodeDirectory(NODE).resolve("groups");
    Path group = groups.resolve(GroupNames.of("test").group(shard).getUuid().toString());
    try (var files = Files.list(group.resolve("current"))) {
      return files
          .filter(f -> f.getFileName().toString().startsWith("log_"))
          .sorted()
          .findFirst()
          .orElseThrow();
    }
  }

  @Test
  void aFlippedByteInALogStopsItsShardOnlyAndIsNamed() throws IOException {
    ReplicatedLog badLog = open(bad, badListener);
    ReplicatedLog goodLog = open(good, goodListener);
    for (int i = 0; i < 10; i++) {
      write(badLog, badListener, "k" + i);
      write(goodLog, goodListener, "k" + i);
    }
    Path segment = openSegment(bad);
    badLog.close();
    goodLog.close();
    goodListener = new RecordingListener();
    flip(segment, 200);
    byte[] evidence = Files.readAllBytes(segment);

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> nodes.open(NODE, bad, ALONE, badListener))
          .isInstanceOfSatisfying(
              HalcyonException.class,
              e -> assertThat(e.failure()).isInstanceOf(Failure.Corrupted.class));
    }
    goodLog = open(good, goodListener);
    assertThat(write(goodLog, goodListener, "after")).isInstanceOf(Outcome.Applied.class);
    assertThat(Files.readAllBytes(segment)).isEqualTo(evidence);
    assertThat(nodes.host(NODE).existing()).contains(bad, good);
  }

  /// Returns a closed log's files, the oldest first.
  private List<Path> closedAfterThreeFiles(ShardId shard) throws IOException {
    ReplicatedLog log = open(shard, badListener);
    Path current = Objects.requireNonNull(openSegment(shard).getParent());
    // Large, and too few for the log to be purged.
    for (int i = 0; i < 3; i++) {
      assertThat(write(log, badListener, i + "k".repeat(9_000)))
          .isInstanceOf(Outcome.Applied.class);
    }
    log.close();
    badListener = new RecordingListener();
    assertThat(LogSegments.files(current)).hasSize(3);
    return LogSegments.files(current);
  }

  @Test
  void s1TheNameOfEachLogFileIsForcedBeforeItsEntriesAre() throws IOException {
    Path recorded = directory.resolve(bad + ".jfr");
    Path current;
    try (var recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      current = Objects.requireNonNull(closedAfterThreeFiles(bad).getFirst().getParent());
      recording.dump(recorded);
    }
    String forced =
        RecordingFile.readAllEvents(recorded).stream()
            .filter(force -> force.getThread().getJavaName().contains("SegmentedRaftLogWorker"))
            .sorted(Comparator.comparing(RecordedEvent::getStartTime))
            .map(force -> Path.of(force.getString("path")))
            .filter(path -> path.startsWith(current))
            .map(path -> path.equals(current) ? "name " : "file ")
            .collect(Collectors.joining());
    assertThat(forced).as("header, name, entries").matches("(file name (file )+){3}");
  }

  @Test
  void aLogFileRenameLostInAPowerFailureIsRedone() throws IOException {
    Path closed = closedAfterThreeFiles(bad).get(1);
    String name = closed.getFileName().toString();
    Files.move(closed, closed.resolveSibling(name.replaceAll("_([0-9]+)-.*", "_inprogress_$1")));

    ReplicatedLog log = open(bad, badListener);

    assertThat(closed).exists();
    assertThat(write(log, badListener, "after")).isInstanceOf(Outcome.Applied.class);
  }

  @Test
  void aLogFileThatIsMissingAndNeededIsDamage() throws IOException {
    Files.delete(closedAfterThreeFiles(bad).get(1));
    // As if nothing had been flushed.
    StoreDirectory.deleteTree(nodes.nodeDirectory(NODE).resolve("store" + bad));

    assertThatThrownBy(() -> nodes.open(NODE, bad, ALONE, badListener))
        .isInstanceOfSatisfying(
            HalcyonException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Corrupted.class));
  }

  @Test
  void readingAStoppedLogWithAMissingFileReportsCorruption() throws IOException {
    List<Path> closed = closedAfterThreeFiles(bad);
    Path root = nodes.nodeDirectory(NODE);
    var nothing = new AppliedPosition(0, 0);
    assertThat(StoppedLog.read(root, "test", bad, nothing, _ -> {}).voters()).isEqualTo(ALONE);

    // First one in the middle, then all before it.
    for (Path missing : List.of(closed.get(1), closed.get(0))) {
      Files.delete(missing);
      assertThatThrownBy(() -> StoppedLog.read(root, "test", bad, nothing, _ -> {}))
          .isInstanceOfSatisfying(
              HalcyonException.class,
              e -> assertThat(e.failure()).isInstanceOf(Failure.Corrupted.class));
    }
  }

  /// The notice of a checkpoint names members whose entry the replica has never got.
  @Test
  void aSurvivorThatKnowsOfLaterMembersThanItsLogBecomesTheOnlyVoter() throws IOException {
    open(bad, badListener).close();
    Path current = Objects.requireNonNull(openSegment(bad).getParent());
    var members = MembersFile.read(current).orElseThrow().getConfigurationEntry().toBuilder();
    var lost = GroupNames.peer(new NodeId(2)).toByteString();
    new MembersFile(current)
        .save(1_000, members.addPeers(members.getPeers(0).toBuilder().setId(lost)).build());
    String address = members.getPeers(0).getAddress();

    StoppedLog.read(nodes.nodeDirectory(NODE), "test", bad, new AppliedPosition(0, 0), _ -> {})
        .makeOnlyVoter(NODE, address, term -> TestEntries.put(term, "k", "v"));

    ReplicatedLog log = nodes.open(NODE, bad, List.of(), goodListener);
    assertThat(log.status().membership().members()).isEqualTo(ALONE);
  }

  private static void flip(Path file, long position) throws IOException {
    try (var access = new RandomAccessFile(file.toFile(), "rw")) {
      access.seek(position);
      int value = access.read();
      access.seek(position);
      access.write(value ^ 0x10);
    }
  }

  @Test
  void aFailingApplyStopsItsReplicaOnlyAndTheProposerDoesNotLearnSuccess() {
    ReplicatedLog badLog = open(bad, badListener);
    ReplicatedLog goodLog = open(good, goodListener);
    badListener.poison = "poison";
    assertThat(write(badLog, badListener, "poison")).isInstanceOf(Outcome.Unknown.class);
    Eventually.holds("the failure", () -> !badListener.failures.isEmpty());
    assertThat(badListener.failures).hasSize(1).first().isInstanceOf(Failure.Internal.class);
    assertThat(badListener.ledTerm).isZero();
    Eventually.holds("the stop", () -> badLog.status().role() == Role.STOPPED);
    assertThat(badLog.propose(TestEntries.put(1, "k", "v")).join())
        .isInstanceOf(Outcome.Rejected.class);
    assertThat(write(goodLog, goodListener, "k")).isInstanceOf(Outcome.Applied.class);
    assertThat(goodListener.failures).isEmpty();
  }

  @Test
  void aLogThatTheDiskRefusesIsNotDamagedAndOpensAgain() throws IOException {
    ReplicatedLog log = open(bad, badListener);
    assertThat(write(log, badListener, "before")).isInstanceOf(Outcome.Applied.class);
    List<Path> inTheWay = blockNextSegments(openSegment(bad).resolveSibling("."));
    int written = 0;
    while (write(log, badListener, "k" + written) instanceof Outcome.Applied) {
      written++;
    }
    Eventually.holds("the failure", () -> !badListener.failures.isEmpty());
    assertThat(badListener.failures).hasSize(1).first().isInstanceOf(Failure.Unavailable.class);
    log.close();
    for (Path each : inTheWay) {
      Files.delete(each);
    }

    badListener = new RecordingListener();
    ReplicatedLog again = open(bad, badListener);
    assertThat(TestEntries.read(again.store(), "before")).isEqualTo("v");
    for (int i = 0; i < written; i++) {
      assertThat(TestEntries.read(again.store(), "k" + i)).isEqualTo("v");
    }
    assertThat(write(again, badListener, "after")).isInstanceOf(Outcome.Applied.class);
  }

  /// Takes the names of the files that the log will need next, as a full disk takes the space.
  private static List<Path> blockNextSegments(Path logs) throws IOException {
    List<Path> inTheWay = new ArrayList<>();
    for (int first = 2; first < SEGMENT_ENTRIES_MAX; first++) {
      inTheWay.add(Files.createDirectory(logs.resolve("log_inprogress_" + first)));
    }
    return inTheWay;
  }

  @Test
  void aReplicaThatRatisClosesByItselfIsReported() throws IOException {
    open(bad, badListener);
    Objects.requireNonNull(nodes.host(NODE).division(bad)).close();
    Eventually.holds("the failure", () -> !badListener.failures.isEmpty());
    assertThat(badListener.failures).hasSize(1);
    assertThat(badListener.ledTerm).isZero();
  }

  @Test
  void aServerThatRatisClosesByItselfAsAfterALongPauseReportsAllReplicas() throws IOException {
    open(bad, badListener);
    open(good, goodListener);
    nodes.host(NODE).server().close();
    Eventually.holds(
        "the failures", () -> !badListener.failures.isEmpty() && !goodListener.failures.isEmpty());
    nodes.stop(NODE);
  }

  @Test
  void aClosedReplicaIsNotAFailureAndOpensAgain() {
    ReplicatedLog log = open(bad, badListener);
    write(log, badListener, "k");
    log.close();
    log.close();
    assertThat(badListener.failures).isEmpty();
    badListener = new RecordingListener();
    ReplicatedLog again = open(bad, badListener);
    assertThat(TestEntries.read(again.store(), "k")).isEqualTo("v");
    assertThat(write(again, badListener, "k2")).isInstanceOf(Outcome.Applied.class);
  }

  @Test
  void aRemovedReplicaLeavesNothingAndCanBeRecreated() {
    ReplicatedLog log = open(bad, badListener);
    write(log, badListener, "k");
    nodes.host(NODE).remove(bad, true);
    assertThat(nodes.host(NODE).existing()).doesNotContain(bad);
    badListener = new RecordingListener();
    ReplicatedLog again = open(bad, badListener);
    assertThat(TestEntries.read(again.store(), "k")).isNull();
  }

  @Test
  void aStoreWithoutItsLogIsRefused() throws IOException {
    ReplicatedLog log = open(bad, badListener);
    write(log, badListener, "k");
    log.store().flush();
    nodes.host(NODE).remove(bad, false);
    assertThatThrownBy(() -> nodes.open(NODE, bad, ALONE, badListener))
        .isInstanceOfSatisfying(
            HalcyonException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Corrupted.class));
  }

  @Test
  void aTornTailIsTruncatedAndTheRestIsKept() throws IOException {
    ReplicatedLog log = open(bad, badListener);
    for (int i = 0; i < 10; i++) {
      write(log, badListener, "k" + i);
    }
    Path segment = openSegment(bad);
    nodes.stop(NODE);
    badListener = new RecordingListener();
    tear(segment);
    log = open(bad, badListener);
    for (int i = 0; i < 10; i++) {
      assertThat(TestEntries.read(log.store(), "k" + i)).isEqualTo("v");
    }
    assertThat(write(log, badListener, "after")).isInstanceOf(Outcome.Applied.class);
  }

  /// Writes the first part of an entry of 6000 bytes, up to a page boundary, over the zeros.
  private static void tear(Path segment) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    try (var access = new RandomAccessFile(segment.toFile(), "rw")) {
      access.seek(end);
      access.write(new byte[] {(byte) ((6000 & 0x7f) | 0x80), (byte) (6000 >> 7)});
      while (access.getFilePointer() % 4096 != 0) {
        access.write(0x55);
      }
    }
  }

  @Test
  void aReplicaThatFailsWhileItIsBeingClosedOpensAgain() {
    ReplicatedLog log = open(bad, badListener);
    Thread closer = Thread.ofPlatform().daemon().unstarted(log::close);
    badListener.poison = "poison";
    badListener.beforePoison =
        () -> {
          closer.start();
          Eventually.holds("a wait for this entry", RatisFailureIT::closeWaitsForApply);
        };

    var _ = log.propose(TestEntries.put(badListener.ledTerm, "poison", "v"));

    Eventually.holds("the close", () -> closer.getState() == Thread.State.TERMINATED);
    assertThat(write(open(bad, goodListener), goodListener, "after"))
        .isInstanceOf(Outcome.Applied.class);
  }

  private static boolean closeWaitsForApply() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .anyMatch(frame -> frame.getMethodName().equals("stopAndJoin"));
  }

  @Test
  @Tag("environment")
  void aFullDiskCostsNeitherTermNorVote() throws IOException {
    Path full = Path.of("/dev/full");
    assertThat(full).exists();
    ReplicatedLog log = open(bad, badListener);
    Path file = openSegment(bad).resolveSibling("raft-meta");
    String before = Files.readString(file);
    List<Path> drafts =
        List.of(file.resolveSibling("raft-meta.tmp"), file.resolveSibling("raft-meta.new"));
    for (Path draft : drafts) {
      Files.createSymbolicLink(draft, full);
    }
    var division = Objects.requireNonNull(nodes.host(NODE).division(bad));
    var vote = RaftStorageMetadata.valueOf(9, division.getId());

    assertThatThrownBy(() -> division.getRaftLog().persistMetadata(vote))
        .isInstanceOf(IOException.class);

    Eventually.holds("the failure", () -> !badListener.failures.isEmpty());
    assertThat(file).hasContent(before);
    log.close();
    for (Path draft : drafts) {
      Files.deleteIfExists(draft);
    }
    assertThat(write(open(bad, goodListener), goodListener, "after"))
        .isInstanceOf(Outcome.Applied.class);
  }

  @Test
  void theTermIsNeverBelowTheLogsAndALostOneIsDamage() throws IOException {
    ReplicatedLog log = open(bad, badListener);
    long term = badListener.ledTerm;
    Path file = openSegment(bad).resolveSibling("raft-meta");
    log.close();

    Files.writeString(file, "term=0\nvotedFor=\n");
    log = open(bad, goodListener);
    assertThat(goodListener.ledTerm).isGreaterThan(term);
    log.close();

    Files.writeString(file, "");
    assertThatThrownBy(() -> nodes.open(NODE, bad, ALONE, badListener))
        .isInstanceOfSatisfying(
            HalcyonException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Corrupted.class));
  }

  @Test
  void aLogWithoutAConfigurationHasTheMembersThatItIsOpenedWith() throws IOException {
    nodes.open(NODE, bad, List.of(NODE, new NodeId(2), new NodeId(3)), badListener).close();
    List<NodeId> others = List.of(NODE, new NodeId(2), new NodeId(4));

    assertThat(nodes.open(NODE, bad, others, goodListener).status().membership().members())
        .containsExactlyInAnyOrderElementsOf(others);
  }

  @Test
  void theLogIsNotPurgedOfTheOnlyCopyOfItsMembers() throws IOException {
    ReplicatedLog log = open(bad, badListener);
    Path file = openSegment(bad).resolveSibling("raft-meta.conf");
    Files.writeString(file, "");
    var entries = Objects.requireNonNull(nodes.host(NODE).division(bad)).getRaftLog();

    Eventually.holds(
        "a purge",
        () ->
            write(log, badListener, "k".repeat(1_000)) instanceof Outcome.Applied
                && entries.getStartIndex() > 0);

    log.close();
    assertThat(nodes.open(NODE, bad, List.of(), goodListener).status().membership().members())
        .isEqualTo(ALONE);
  }

  @Test
  void aCheckpointDoesNotTakeThePlaceOfTheOnlyCopyOfTheMembers() throws IOException {
    List<NodeId> all = List.of(NODE, new NodeId(2), new NodeId(3));
    List<RecordingListener> others = List.of(new RecordingListener(), new RecordingListener());
    List<ReplicatedLog> logs =
        List.of(
            nodes.open(all.get(1), bad, all, others.get(0)),
            nodes.open(all.get(2), bad, all, others.get(1)));
    Eventually.holds("a leader", () -> others.stream().anyMatch(other -> other.ledTerm > 0));
    int leader = others.getFirst().ledTerm > 0 ? 0 : 1;
    Runnable write = () -> write(logs.get(leader), others.get(leader), "k".repeat(1_000));
    ReplicatedLog behind = nodes.open(NODE, bad, all, badListener);
    write.run();
    Eventually.holds("the entry", () -> !badListener.applied.isEmpty());
    long last = behind.status().progress().lastIndex();
    behind.close();
    Path file = openSegment(bad).resolveSibling("raft-meta.conf");
    var entries =
        Objects.requireNonNull(nodes.host(all.get(leader + 1)).division(bad)).getRaftLog();
    while (entries.getStartIndex() <= last + 1) {
      write.run();
    }

    behind = nodes.open(NODE, bad, List.of(), goodListener);
    Eventually.holds("the checkpoint", () -> goodListener.restored.get() > 1);
    behind.close();
    logs.forEach(ReplicatedLog::close);
    // A full disk leaves this.
    Files.writeString(file, "");

    behind = nodes.open(NODE, bad, List.of(), badListener);
    assertThat(behind.status().membership().members()).containsExactlyInAnyOrderElementsOf(all);
  }

  private void assertRefusedAsDamaged() {
    assertThatThrownBy(() -> nodes.open(NODE, bad, ALONE, new RecordingListener()))
        .isInstanceOfSatisfying(
            HalcyonException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Corrupted.class));
  }

  @Test
  void anAcknowledgedEntryThatLooksTornIsDamageUntilItIsCut() throws IOException {
    ReplicatedLog log = open(bad, badListener);
    write(log, badListener, "kept");
    write(log, badListener, "k".repeat(6_000));
    Path segment = openSegment(bad);
    long acknowledged = log.status().appliedIndex();
    Path current = Objects.requireNonNull(segment.getParent());
    log.close();
    assertThat(SyncMark.read(current).orElseThrow().index()).isEqualTo(acknowledged);
    // As if nothing had been flushed.
    StoreDirectory.deleteTree(nodes.nodeDirectory(NODE).resolve("store" + bad));
    Files.write(segment, Arrays.copyOf(Arrays.copyOf(Files.readAllBytes(segment), 4096), 8192));

    assertRefusedAsDamaged();

    LogCut.plan(nodes.nodeDirectory(NODE), "test", bad, new AppliedPosition(0, 0))
        .orElseThrow()
        .apply(Files.createDirectory(directory.resolve("originals" + bad)));
    assertThat(TestEntries.read(open(bad, goodListener).store(), "kept")).isEqualTo("v");
  }

  private static void makeUnreadable(Path file) throws IOException {
    Files.delete(file);
    Files.createSymbolicLink(file, BadSectors.UNREADABLE);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  @Tag("environment") // Linux
  void aLogFileThatCannotBeReadAtTheStartIsDamage(int file) throws IOException {
    makeUnreadable(closedAfterThreeFiles(bad).get(file));

    assertRefusedAsDamaged();
  }

  @Test
  @Tag("environment") // Linux
  void aScrubThatCannotReadTheLogFailsAndStopsTheReplica() throws Exception {
    Path closed = closedAfterThreeFiles(bad).getFirst();
    ShardStateMachine machine = ((RatisLog) open(bad, badListener)).machine();
    assertThat(machine.scrub(_ -> true)).isTrue();
    makeUnreadable(closed);

    assertThat(machine.scrub(_ -> true)).isFalse();

    Eventually.holds("the failure", () -> !badListener.failures.isEmpty());
    assertThat(badListener.failures).singleElement().matches(ReadErrors::isReadError);
    assertThat(machine.scrub(_ -> true)).as("a stopped replica").isFalse();
  }

  @Test
  @Tag("environment") // Linux
  void aLeaderThatCannotReadItsLogForAFollowerStops() throws IOException {
    ReplicatedLog log = open(bad, badListener);
    NodeId learner = new NodeId(2);
    try (var follower = nodes.open(learner, bad, List.of(), goodListener)) {
      log.changeMembers(ALONE, List.of(learner)).join();
      // One write at a time: twenty would let the leader purge its log and send a checkpoint.
      while (goodListener.applied.isEmpty()) {
        write(log, badListener, "k");
        long written = log.status().appliedIndex();
        Eventually.holds("the entry", () -> follower.status().appliedIndex() >= written);
      }
    }
    // For a connected node, the leader would read the entries ahead, while they are still cached.
    nodes.stop(learner);
    Eventually.holds("no connection", () -> nodes.transport(NODE).connected(learner).isEmpty());
    for (int i = 0; i < 3; i++) {
      write(log, badListener, i + "k".repeat(9_000));
    }
    List<Path> files = LogSegments.inOrder(openSegment(bad).resolveSibling("."));
    makeUnreadable(files.get(files.size() - 2));
    RaftLog entries = Objects.requireNonNull(nodes.host(NODE).division(bad)).getRaftLog();
    RatisProbe.evictClosedSegments(entries);

    nodes.open(learner, bad, List.of(), new RecordingListener());

    Eventually.holds("the failure", () -> !badListener.failures.isEmpty());
    assertThat(badListener.failures).singleElement().matches(ReadErrors::isReadError);
  }
}
