package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.get;
import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.coordinator.TestCommands.rows;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.participant.Request;
import org.junit.jupiter.api.Test;

/// A large transaction gives a shard a few pieces at a time: what others ask of it comes between
/// them, and not behind all.
class ManyPiecesTest {
  private static final int PIECES = 4;
  private static final int KEYS = PIECES * CoordinatorConfig.DEFAULT.batchedKeysMax();
  private static final int AHEAD = CoordinatorConfig.DEFAULT.piecesAheadMax();

  private final FakeCluster cluster = new FakeCluster();

  /// Writes one key at its anchor's shard, many at another, and one at a third.
  private Session large() {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(put("a", "x"));
    for (int i = 0; i < KEYS; i++) {
      txn.say(put("b" + i, "x"));
    }
    txn.say(put("c", "x"));
    return txn;
  }

  @Test
  void aSlowShardHasAFewPreparesAndHoldsUpNoOther() {
    Session txn = large();
    cluster.shardOf("b").hold();

    assertThat(txn.say(commit())).isNull();
    assertThat(txn.sent(Request.Prepare.class)).isEqualTo(AHEAD + 1);

    cluster.shardOf("b").land();
    cluster.pass(50);
    assertThat(txn.last()).isInstanceOf(TxnResult.Committed.class);
    assertThat(txn.sent(Request.Prepare.class)).isEqualTo(PIECES + 1);
    assertThat(txn.coordinator().isFinished()).isTrue();
    assertThat(cluster.intentCount()).isZero();
  }

  @Test
  void smallChunksCommitTheSameWritesInRequestsOfAQuarterPiece() {
    Session txn = large();
    txn.coordinator().useSmallChunks();

    txn.say(commit());
    cluster.pass(50);

    assertThat(txn.last()).isInstanceOf(TxnResult.Committed.class);
    assertThat(txn.sent(Request.Prepare.class))
        .isEqualTo(4 * KEYS / CoordinatorConfig.DEFAULT.pieceKeysMax() + 1);
    assertThat(cluster.intentCount()).isZero();
    assertThat(rows(cluster.begin(Isolation.SERIALIZABLE).say(get("b0")))).containsExactly("b0=x");
  }

  @Test
  void whatWasNotSentBeforeARollbackNeverIsAndAllIsResolved() {
    Session txn = large();
    cluster.shardOf("b").hold();
    txn.say(commit());

    assertThat(txn.say(new TxnCommand.Rollback())).isEqualTo(new TxnResult.RolledBack());
    assertThat(txn.sent(Request.ResolveAll.class)).isEqualTo(2);
    assertThat(txn.coordinator().isFinished()).isFalse();

    cluster.shardOf("b").land();
    cluster.pass(50);
    assertThat(txn.sent(Request.Prepare.class)).isEqualTo(AHEAD + 1);
    assertThat(txn.coordinator().isFinished()).isTrue();
    assertThat(cluster.intentCount()).isZero();
    assertThat(rows(cluster.begin(Isolation.SERIALIZABLE).say(get("b0")))).containsExactly("b0=-");
  }
}
