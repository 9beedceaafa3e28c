package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import io.halcyon.raftstorage.log.TestCluster;
import io.halcyon.raftstorage.log.TestEntries;
import io.halcyon.raftstorage.ratis.files.ClosedSegment;
import io.halcyon.raftstorage.ratis.files.LogSegments;
import io.halcyon.raftstorage.ratis.files.MembersFile;
import io.halcyon.raftstorage.ratis.internal.RatisProbe;
import io.halcyon.raftstorage.ratis.rpc.ElectionRequests;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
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

  /// A running replica has an election timer. At its timeout, the learner would find that it knows
  /// no members, and close.
  @Test
  void anEmptyLearnerKeepsInitializingUnderANewLeader() {
    addLearner();
    handOver();
    write("after", "v");
    long commit = cluster.log(leader).status().commitIndex();
    var group = division(NEW).getMemberId().getGroupId();

    cluster.await(
        "appends of the new leader", () -> nodes.host(NEW).transport().dueIndex(group) >= commit);

    assertThat(division(NEW).getInfo().getLifeCycleState()).isEqualTo(LifeCycle.State.STARTING);
  }

  /// The apply thread writes that file through the same temporary one, and fails if it is gone.
  @Test
  void aNoticeSavesItsMembersWithoutWritingRatissFile() throws IOException {
    addLearner();
    Path current = division(NEW).getRaftStorage().getStorageDir().getCurrentDir().toPath();

    cluster.await("the saved members", () -> Files.exists(current.resolve("members")));

    assertThat(current.resolve("raft-meta.conf")).doesNotExist();
    assertThat(MembersFile.read(current).orElseThrow().getConfigurationEntry().getPeersCount())
        .isEqualTo(MEMBERS.size());
    assertThat(division(NEW).getRaftConf().getCurrentPeers()).hasSameSizeAs(MEMBERS);
  }

  @Test
  void aFailedFetchIsReportedToTheLeaderAsNothingToInstall() {
    TermIndex last = entries(third).getLastEntryTermIndex();
    var first = TermIndex.valueOf(last.getTerm(), last.getIndex() + 1);
    notice(third, first);
    cluster.await("the fetch", () -> fetches.waiting() == 1);

    fetches.refuse(Integer.MAX_VALUE);
    fetches.letGo();

    cluster.await(
        "the answer", () -> notice(third, first) == InstallSnapshotResult.SNAPSHOT_UNAVAILABLE);
    write("after", "v");
    awaitAll(third);
    assertThat(cluster.listener(third).failures).isEmpty();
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
  void writesGoOnWhileOldEntriesAreReadForAFollower() {
    // The leader may hold the entries from a try to send them while the follower was away.
    for (int tries = 1; !writesBesideARead(); tries++) {
      assertThat(tries).as("tries in which no file was read").isLessThan(5);
    }
    awaitAll(third);
  }

  /// Returns false if the follower has got an old entry without a read of its file.
  private boolean writesBesideARead() {
    awaitAll(third);
    cluster.stop(third);
    long first = entries(leader).getNextIndex();
    for (int i = 0; i < 6; i++) {
      write("large" + i, "x".repeat(9_000));
    }
    awaitAll(heir);
    Object file = RatisProbe.segment(entries(leader), first);

    // Ratis reads a file under this lock: a disk that takes as long as the test likes.
    synchronized (file) {
      RatisProbe.evict(file);
      cluster.start(third, MEMBERS);
      BooleanSupplier reads = () -> allStacks().contains("LogSegment.loadCache");
      cluster.await(
          "the read", () -> reads.getAsBoolean() || entries(third).getNextIndex() > first);
      boolean reading = reads.getAsBoolean();
      write("meanwhile", "v");
      return reading;
    }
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
    var group = division(NEW).getMemberId();

    assertThat(nodes.host(NEW).transport().dueIndex(group.getGroupId())).isPositive();
  }

  /// Entries may get through between a fetch that has failed and the leader's next notice.
  @Test
  void aNoticeToAReplicaThatHasItAllCostsNothing() {
    fetches.letGo();
    TermIndex first = entries(leader).getTermIndex(entries(leader).getStartIndex());

    notice(third, first);

    write("after", "v");
    awaitAll(third);
    assertThat(cluster.listener(third).failures).isEmpty();
    assertThat(cluster.listener(third).keys()).containsExactly("before", "after");
  }

  /// The last entries change only the members: the store writes their position with a flush alone.
  @Test
  void aCheckpointThatBringsNothingNewCostsNoEntry() {
    succeeds(cluster.log(leader).changeMembers(List.of(leader, heir), List.of(third)));
    awaitAll(third);
    long confirmed = cluster.log(third).status().appliedIndex();

    fetches.letGo();
    var first = TermIndex.valueOf(cluster.listener(leader).ledTerm, confirmed + 1);
    cluster.await(
        "the answer", () -> notice(third, first) == InstallSnapshotResult.SNAPSHOT_UNAVAILABLE);
    write("after", "v");
    awaitAll(third);
    assertThat(cluster.listener(third).failures).isEmpty();
  }

  /// Its log would be longer than the checkpoint by the time that is installed.
  @Test
  void aReplicaThatIsElectedAfterAFetchFollowsAgain() throws IOException {
    TermIndex last = entries(third).getLastEntryTermIndex();
    awaitAll(heir);
    notice(third, TermIndex.valueOf(last.getTerm(), last.getIndex() + 1));
    cluster.await("the fetch", () -> fetches.waiting() == 1);
    nodes.isolate(List.of(leader));
    fetches.letGo();
    cluster.await("its end", () -> !cluster.home(third).receiving());
    var elected = division(third);
    elected
        .getRaftServer()
        .startLeaderElection(
            ElectionRequests.timeoutNow(elected, division(leader).getId(), elected.getId(), last));
    cluster.await("the new leader", () -> cluster.listener(third).ledTerm > 0);
    nodes.isolate(List.of());
    leader = third;
    write("meanwhile", "v");

    handOver();
    write("after", "v");

    awaitAll(third);
    assertThat(cluster.listener(third).failures).isEmpty();
  }

  @Test
  void aCheckpointThatWasReadyAtACrashIsInstalledByTheNextStart() throws IOException {
    cluster.stop(third);
    write("meanwhile", "v");
    write("meanwhile", "w");
    Path ready = nodes.nodeDirectory(third).resolve("store" + cluster.shard() + ".ready");
    Files.createDirectory(ready);
    TestCluster.copyCheckpoint(cluster.log(leader).store(), shared.resolve("scratch"), ready);

    for (int start = 0; start < 2; start++) {
      cluster.start(third, MEMBERS);
      write("after", "v" + start);
      awaitAll(third);
      assertThat(cluster.listener(third).failures).isEmpty();
      cluster.stop(third);
    }
  }

  /// Nothing orders the deletions of a purge on the disk.
  @Test
  void aPurgedFileThatComesBackWithThePowerIsNoDamage() throws IOException {
    for (int i = 0; i < 6; i++) {
      write("large" + i, "x".repeat(9_000));
    }
    awaitAll(third);
    Path current = division(third).getRaftStorage().getStorageDir().getCurrentDir().toPath();
    cluster.stop(third);
    ClosedSegment second = LogSegments.closed(current).get(1);
    Files.delete(current.resolve("log_" + second.firstIndex() + "-" + second.lastIndex()));

    cluster.start(third, MEMBERS);
    write("after", "v");

    awaitAll(third);
    assertThat(cluster.listener(third).failures).isEmpty();
  }

  /// The leader cannot name the entry before its first.
  @Test
  void aReplicaThatEndsJustWhereTheLeadersLogBeginsGoesOn() throws Exception {
    long end = cluster.log(third).status().appliedIndex();
    cluster.stop(third);
    handOver();
    write("meanwhile", "v");
    assertThat(purge(leader, end)).isEqualTo(end + 1);

    cluster.start(third, MEMBERS);

    awaitAll(third);
  }

  /// As a leader it would send them to others as if they had been committed.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void entriesThatWereNeverCommittedGoWhenACheckpointComes(boolean handedOver) throws Exception {
    NodeId deposed = leader;
    long term = cluster.listener(deposed).ledTerm;
    long confirmed = cluster.log(deposed).status().commitIndex();
    List.of(heir, third).forEach(cluster::stop);
    for (int i = 0; i < 30; i++) {
      var _ = cluster.log(deposed).propose(TestEntries.put(term, "lost" + i, "v"));
    }
    cluster.stop(deposed);
    List.of(heir, third).forEach(node -> cluster.start(node, MEMBERS));
    leader = cluster.leader();
    for (int i = 0; i < 6; i++) {
      write("large" + i, "x".repeat(9_000));
    }
    purge(leader, cluster.log(leader).status().commitIndex());

    cluster.start(deposed, MEMBERS);
    cluster.await("the fetch", () -> fetches.waiting() == 1);
    if (handedOver) {
      heir = leader.equals(heir) ? third : heir;
      handOver();
      fetches.refuse(1);
    }
    fetches.letGo();
    awaitAll(deposed);
    write("after", "v");
    awaitAll(deposed);

    RaftLog log = entries(deposed);
    for (long i = Math.max(confirmed + 1, log.getStartIndex()); i < log.getNextIndex(); i++) {
      assertThat(log.getTermIndex(i).getTerm()).isGreaterThan(term);
    }
    assertThat(cluster.listener(deposed).failures).isEmpty();
  }

  private InstallSnapshotResult notice(NodeId to, TermIndex first) {
    var from = division(leader).getMemberId();
    var request =
        InstallSnapshotRequestProto.newBuilder().setLeaderTerm(cluster.listener(leader).ledTerm);
    request
        .getServerRequestBuilder()
        .setRequestorId(from.getPeerId().toByteString())
        .setReplyId(division(to).getId().toByteString())
        .getRaftGroupIdBuilder()
        .setId(from.getGroupId().toByteString());
    request.getNotificationBuilder().setFirstAvailableTermIndex(first.toProto());
    try {
      return division(leader)
          .getRaftServer()
          .getServerRpc()
          .installSnapshot(request.build())
          .getResult();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private RaftServer.Division division(NodeId node) {
    return Objects.requireNonNull(nodes.host(node).division(cluster.shard()));
  }

  private RaftLog entries(NodeId node) {
    return division(node).getRaftLog();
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
    RaftLog log = entries(node);
    succeeds(log.purge(upTo));
    return log.getStartIndex();
  }

  private void write(String key, String value) {
    long term = cluster.listener(leader).ledTerm;
    assertThat(cluster.log(leader).propose(TestEntries.put(term, key, value)))
        .succeedsWithin(PATIENCE)
        .isInstanceOf(Outcome.Applied.class);
  }

  private void awaitAll(NodeId node) {
    long commit = cluster.log(leader).status().commitIndex();
    cluster.await(
        node + " at " + commit, () -> cluster.log(node).status().appliedIndex() >= commit);
  }

  private static void succeeds(CompletableFuture<?> future) {
    assertThat(future).succeedsWithin(PATIENCE);
  }

  /// Those of virtual threads, too.
  private static String allStacks() {
    Path dump = shared.resolve("threads.txt");
    try {
      Files.deleteIfExists(dump);
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
          .dumpThreads(dump.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
      return Files.readString(dump);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
