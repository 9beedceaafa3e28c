package io.halcyon.txn.coordinator;

import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.spill.SpillConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The log entries of a transaction that deletes rows with one secondary index, on three shards.
class LargeDeleteTest {
  private static final int ROWS = 24_000;

  private final FakeCluster cluster = new FakeCluster();

  private Session deleting(int rows) {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    for (int key = 0; key < 2 * rows; key++) {
      txn.say(new TxnCommand.Put(Key.of("abc".charAt(key % 3) + "-table/" + key), null));
    }
    return txn;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aThousandRowsTakeAtMostOneEntryUntilTheRecordIsRemoved(boolean spills) {
    Session txn = deleting(ROWS);
    if (spills) {
      txn.coordinator().spill(txn.files(), SpillConfig.DEFAULT);
    }

    assertThat(txn.await(commit())).isInstanceOf(TxnResult.Committed.class);
    cluster.pass(50);

    assertThat(txn.coordinator().isFinished()).isTrue();
    assertThat(cluster.intentCount()).isZero();
    assertThat(cluster.recordCount()).isZero();
    assertThat(cluster.proposalCount()).isPositive().isLessThanOrEqualTo(ROWS / 1_000);
  }

  @Test
  void aRouterThatLacksCpuStillSendsSmallPrepares() {
    Session txn = deleting(3_000);
    txn.coordinator().useSmallChunks();

    assertThat(txn.await(commit())).isInstanceOf(TxnResult.Committed.class);

    assertThat(txn.sent(Request.Prepare.class)).isEqualTo(6_000 / 250);
  }
}
