package io.halcyon.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.HlcTimestamp;
import org.junit.jupiter.api.Test;

class TimestampsTest {
  /// A watch that ends names the timestamp to resume after in this form.
  @Test
  void aPackedTimestampIsReadAsSuch() {
    HlcTimestamp printed = Timestamps.read("1764000000000.3");
    assertThat(Timestamps.read(Long.toString(printed.packed()))).isEqualTo(printed);
    assertThat(Timestamps.read("1764000000000").millis()).isEqualTo(1_764_000_000_000L);
  }
}
