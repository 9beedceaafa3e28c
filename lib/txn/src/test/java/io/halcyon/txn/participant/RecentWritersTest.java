package io.halcyon.txn.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentWritersTest {
  private static final TxnRef WRITER =
      new TxnRef(new TxnId(new RequestId(1, 0, 1), 1, 0), Key.of("a"));

  private static long remembered(int keys, String padding) {
    RecentWriters writers = new RecentWriters(ParticipantConfig.DEFAULT.recentWritersBytes());
    IntStream.range(0, keys).forEach(i -> writers.wrote(Key.of(i + padding), 1, WRITER));
    return IntStream.range(0, keys)
        .filter(i -> writers.writer(Key.of(i + padding), 1) != null)
        .count();
  }

  /// Ten thousand of them at each shard were more than a node's heap.
  @Test
  void ofLongKeysFewerAreRemembered() {
    assertThat(remembered(10_000, "")).isEqualTo(10_000);
    assertThat(remembered(1_000, "k".repeat(8_000))).isBetween(100L, 300L);
  }
}
