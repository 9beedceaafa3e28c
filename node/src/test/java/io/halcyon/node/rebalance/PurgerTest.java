package io.halcyon.node.rebalance;

import static io.halcyon.node.testing.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.replica.host.ReplicaSet;
import io.halcyon.node.replica.ownership.Purge;
import io.halcyon.node.rpc.GrpcPeers;
import io.halcyon.node.testing.TestShard;
import io.halcyon.proto.internal.v1.EraseRecordsRequest;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensRequest.Step;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.maintenance.StoreHash;
import io.halcyon.raftstorage.engine.maintenance.StoreHasher;
import io.halcyon.raftstorage.engine.move.RecordPage;
import io.halcyon.rpc.EventLoops;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The purge of a split's parent on three replicas.
class PurgerTest {
  private static final ShardId CHILD = new ShardId(2);
  private static final RingRecord HALVED =
      TestShard.ring(TestShard.SHARD, CHILD).toBuilder().setEpoch(2).build();
  private static final RingRecord MERGED =
      TestShard.ring(TestShard.SHARD).toBuilder().setEpoch(3).build();
  private static final TokenSet GIVEN = RingCodec.parse(HALVED).tokensOf(CHILD);
  private static final TokenSet KEPT = RingCodec.parse(HALVED).tokensOf(TestShard.SHARD);
  private static final List<Integer> NODES = List.of(1, 2, 3);
  private static final int KEYS = 100;

  private final ClusterView view = new ClusterView();
  private TestShard shard;
  private int keptRecords;

  @BeforeEach
  void split(@TempDir Path directory) throws IOException {
    shard = TestShard.led(directory, 3);
    view.offer(ClusterState.newBuilder().setVersion(1).setRing(HALVED).build());
    for (int key = 0; key < KEYS; key++) {
      assertThat(shard.write(1, put("k" + key, "old")).succeeded()).isTrue();
    }
    run(() -> shard.replica(1).tokenOwnership().split(HALVED, CHILD));
    keptRecords = records(1, KEPT);
  }

  @AfterEach
  void close() {
    shard.close();
  }

  @Test
  void oneEntryStartsThePurgeAndEachReplicaFinishesOnItsOwn() {
    long index = shard.node(1).store().appliedIndex();

    run(purger(1)::lead);
    finish(2);

    assertThat(shard.node(1).store().appliedIndex()).isEqualTo(index + 1);
    assertThat(records(2, GIVEN)).isZero();
    assertThat(records(2, KEPT)).isEqualTo(keptRecords);
    assertThat(purge(2).ownedFraction()).isEqualTo(1);
    assertThat(records(3, GIVEN)).isPositive();
    assertThat(purge(3).isUnfinished()).isTrue();
    assertThat(purge(3).ownedFraction()).isBetween(0.499, 0.501);
    assertEqualReplicas();
  }

  @Test
  void whatIsWrittenDuringThePurgeCountsInFullForTheShardsSize() {
    run(purger(1)::lead);
    ShardStore store = shard.node(1).store();
    long mixed = store.splits().discarded().unpurgedBytes();
    byte[] bytes = new byte[400_000];
    Randomness.seeded(1).nextBytes(bytes);
    String value = HexFormat.of().formatHex(bytes);
    for (int key = 0; key < 16; key++) {
      var _ = shard.write(1, put("new" + key, value));
    }
    store.flush();

    long total = store.measurements().stats().sstBytes();
    assertThat(total).isGreaterThan(2 * mixed);
    assertThat(total * purge(1).ownedFraction()).isCloseTo(total - mixed / 2.0, within(1_000.0));
  }

  @Test
  void aPurgeThatBeganInTheLogIsFinishedInTheFiles() {
    ShardStore store = shard.node(1).store();
    int before = records(1, GIVEN);
    for (byte[] cursor = {}; records(1, GIVEN) == before; ) {
      RecordPage page = store.splits().planPurge(GIVEN, cursor, 2_000);
      run(() ->
          assertThat(shard.replica(1).internalWrites().purge(page.effects()).join()).isTrue());
      cursor = Objects.requireNonNull(page.next());
    }
    assertThat(records(1, GIVEN)).isPositive();

    run(purger(1)::lead);
    finish(3);

    assertThat(records(3, GIVEN)).isZero();
    assertThat(records(3, KEPT)).isEqualTo(keptRecords);
    assertEqualReplicas();
  }

  @Test
  void tokensReturnWithoutTheOldRecordsOfAFollowerThatHasNotPurged() {
    run(purger(1)::lead);
    finish(1);

    try (EventLoops loops = EventLoops.start(1);
        GrpcPeers peers = new GrpcPeers(loops)) {
      var steps = new TokenSteps(peers, "n1", new FakeClock());
      var move = MoveTokensRequest.newBuilder().setMove(1).setAttempt(1).setRing(MERGED);
      for (int range = 0; range < GIVEN.size(); range++) {
        move.addFirsts(GIVEN.first(range)).addLasts(GIVEN.last(range));
      }
      Consumer<Step> execute =
          step -> run(() -> steps.execute(shard.replica(1), move.setStep(step).build()));
      execute.accept(Step.ADMIT);
      assertThatThrownBy(() -> execute.accept(Step.INSTALL)).isInstanceOf(HalcyonException.class);
      execute.accept(Step.CLEAR);
      execute.accept(Step.INSTALL);
    }

    for (int node : NODES) {
      assertThat(shard.replica(node).ownedEpoch()).isEqualTo(MERGED.getEpoch());
      assertThat(records(node, GIVEN)).isZero();
      assertThat(records(node, KEPT)).isEqualTo(keptRecords);
      assertThat(purge(node).isUnfinished()).isFalse();
    }
    assertEqualReplicas();
  }

  @Test
  void anErasureWaitsForTheLeadersPurge() {
    var survey = EraseRecordsRequest.newBuilder().setStep(EraseRecordsRequest.Step.SURVEY).build();
    Supplier<String> obstacle = () -> shard.replica(1).erasure().step(survey, 0).getObstacle();
    run(purger(1)::lead);
    assertThat(shard.call(obstacle)).contains("being purged");

    finish(1);

    assertThat(shard.call(obstacle)).isEmpty();
  }

  private Purger purger(int node) {
    ReplicaSet replicas = new ReplicaSet();
    replicas.add(shard.replica(node));
    return new Purger(replicas, view, new FakeClock());
  }

  private Purge purge(int node) {
    return shard.replica(node).tokenOwnership().purge();
  }

  /// A round ends early while RocksDB compacts one of the files.
  private void finish(int node) {
    for (int rounds = 0; purge(node).isUnfinished(); rounds++) {
      assertThat(rounds).as("rounds").isLessThan(10_000);
      purger(node).rewrite();
      LockSupport.parkNanos(5_000_000);
    }
  }

  private void run(Runnable blocking) {
    var _ =
        shard.call(() -> {
          blocking.run();
          return true;
        });
    shard.settle();
  }

  private int records(int node, TokenSet tokens) {
    return shard.node(node).store().moves().records(tokens, new byte[0], 1 << 24, false).count();
  }

  private void assertEqualReplicas() {
    assertThat(NODES.stream().map(this::hash).distinct()).hasSize(1);
  }

  private List<StoreHash.Part> hash(int node) {
    StoreHasher hasher = shard.node(node).store().hasher(() -> 0);
    var _ = hasher.step(Long.MAX_VALUE);
    return hasher.result().orElseThrow().parts();
  }
}
