package io.halcyon.node.replica.ownership;

import static io.halcyon.node.testing.Requests.put;
import static io.halcyon.node.testing.Transactions.lock;
import static io.halcyon.node.testing.Transactions.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.TestShard;
import io.halcyon.node.testing.Transactions;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.txn.movement.MoveSession;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Write;
import io.halcyon.txnwire.TxnCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The parent's side of a split.
class SplitEntryTest {
  private static final ShardId CHILD = new ShardId(2);
  private static final RingRecord HALVED =
      TestShard.ring(TestShard.SHARD, CHILD).toBuilder().setEpoch(2).build();
  private static final TokenSet GIVEN = RingCodec.parse(HALVED).tokensOf(CHILD);

  private TestShard shard;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    shard = TestShard.led(directory, 3);
  }

  @AfterEach
  void close() {
    shard.close();
  }

  private void split(int leader) {
    var _ =
        shard.call(() -> {
          shard.replica(leader).tokenOwnership().split(HALVED, CHILD);
          return true;
        });
    shard.settle();
  }

  @Test
  void aRepeatedRequestMakesOneEntryAtWhichTheLocksAreStored() {
    shard.transact(1, lock(txn("a"), "a")).as(Response.Locked.class);
    ShardStore follower = shard.node(3).store();
    List<Boolean> locksStored = new ArrayList<>();
    shard
        .node(3)
        .onApplied(_ ->
            follower
                .splits()
                .child()
                .ifPresent(_ ->
                    locksStored.add(
                        follower.meta("locks/0".getBytes(StandardCharsets.UTF_8)) != null)));

    split(1);
    shard.lead(2);
    split(2);

    assertThat(locksStored).containsExactly(true);
  }

  @Test
  void noWriteBecomesAmbiguousWhenTheShardIsSuspended() {
    shard.transact(1, lock(txn("a"), "a")).as(Response.Locked.class);
    var waiting = shard.write(1, put("a", "1"));
    var inFlight = shard.submit(1, put("b", "1"));
    shard.evaluate();

    var _ = shard.replica(1).retire();
    shard.elapse(20);

    assertThat(waiting.failure()).isInstanceOf(Failure.NotLeader.class);
    assertThat(inFlight.succeeded()).isTrue();
  }

  @Test
  void tokensThatReturnAreNoLongerPurged() throws IOException {
    split(1);
    TokenSet returning = TokenSet.of(new long[] {GIVEN.first(0)}, new long[] {GIVEN.last(0)});
    TokenOwnership tokenOwnership = shard.replica(1).tokenOwnership();

    assertThat(shard.call(() -> tokenOwnership.admit(new MoveSession(1, 1), returning))).isFalse();

    TokenSet rest = GIVEN.minus(returning);
    shard.settle();
    shard.node(3).store().flush();
    shard.node(3).close();
    shard.node(3).open();
    assertThat(shard.replica(3).tokenOwnership().purge().tokens()).isEqualTo(rest);
  }

  /// Prepares a batch with keys of both halves.
  private Request.ResolveAll prepareBatch() {
    TxnRef txn = txn("a");
    List<Write> writes =
        IntStream.range(100, 200).mapToObj(i -> Transactions.set("k" + i, "v")).toList();
    long at =
        shard
            .transact(1, new Request.Prepare(txn, writes, 0, true))
            .as(Response.Prepared.class)
            .at();
    return new Request.ResolveAll(txn, new TxnOutcome.Committed(at));
  }

  private void resolve(Request.ResolveAll request) {
    var answer = shard.transact(1, request);
    assertThat(answer.response()).isInstanceOf(Response.Done.class);
  }

  @Test
  void tokensDoNotReturnUntilTheBatchesFromBeforeTheSplitAreResolved() {
    Request.ResolveAll resolution = prepareBatch();
    split(1);
    TokenOwnership tokenOwnership = shard.replica(1).tokenOwnership();
    assertThat(
            shard.call(() ->
                tokenOwnership
                    .submitAdmission(new MoveSession(1, 1), GIVEN, new AtomicBoolean())
                    .join()))
        .isFalse();

    resolve(resolution);

    assertThat(shard.call(() -> tokenOwnership.admit(new MoveSession(1, 2), GIVEN))).isFalse();
    for (int i = 100; i < 200; i++) {
      byte[] key = Transactions.key("k" + i).bytes();
      assertThat(shard.node(3).store().newest(key) == null)
          .isEqualTo(GIVEN.contains(StoredKey.token(key)));
    }
  }

  @Test
  void aShardWithBatchesReleasesNoTokensToAMove() {
    Request.ResolveAll resolution = prepareBatch();
    TokenOwnership tokenOwnership = shard.replica(1).tokenOwnership();
    var _ =
        shard.call(() ->
            assertThatThrownBy(() -> tokenOwnership.adoptRing(HALVED))
                .isInstanceOf(HalcyonException.class));
    assertThat(shard.replica(1).ownedEpoch()).isEqualTo(1);

    resolve(resolution);
    var _ = shard.call(() -> tokenOwnership.adoptRing(HALVED));

    assertThat(shard.replica(1).ownedEpoch()).isEqualTo(2);
  }

  @Test
  void sizesCountOnlyTheOwnedHalfWhileTokensAreLeftToPurge() {
    split(1);
    Purge purge = shard.replica(1).tokenOwnership().purge();
    assertThat(purge.ownedFraction()).isBetween(0.499, 0.501);

    TokenOwnership tokenOwnership = shard.replica(1).tokenOwnership();
    assertThat(shard.call(() -> tokenOwnership.admit(new MoveSession(1, 1), GIVEN))).isFalse();

    assertThat(purge.ownedFraction()).isEqualTo(1);
    assertThat(purge.isCompactionDue()).isTrue();
  }

  @Test
  void aRequestOfTheOldEpochIsFenced() {
    split(1);
    byte[] body = TxnCodec.encode(new Request.Release(txn("a")));
    var stale = new OpRequest(0, OpKind.TXN_CALL, 1, 1, 1_000, body, 0, body.length);
    var fenced = new Answer();

    shard.replica(1).transact(stale, fenced);
    shard.replica(1).startEvaluation();
    shard.elapse(20);

    assertThat(fenced.failure()).isInstanceOf(Failure.NotOwner.class);
  }
}
