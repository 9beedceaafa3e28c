package io.halcyon.txn.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardScansTest {
  @ParameterizedTest
  @CsvSource({"8, 0, 188", "64, 1000, 1000", "1024, 0, 8", "1024, 1000, 64"})
  void manyShardsShareTheRowsBeyondTheLimit(int shards, int run, int rowsOfEach) {
    Span span = Span.point(new Key(new byte[] {1}));
    var scan = new TxnCommand.Scan(span, 1_000, false, Long.MAX_VALUE, false, false, null, run);

    assertThat(ShardScans.firstLimit(scan, shards)).isEqualTo(rowsOfEach);
  }
}
