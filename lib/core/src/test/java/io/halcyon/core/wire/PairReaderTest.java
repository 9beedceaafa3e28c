package io.halcyon.core.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class PairReaderTest {
  private static byte[] pairs() {
    PairWriter writer = new PairWriter();
    writer.add(new byte[] {1, 2}, new byte[] {3});
    writer.add(new byte[] {4}, new byte[0]);
    writer.add(new byte[40_000], new byte[70_000]);
    assertThat(writer.count()).isEqualTo(3);
    return writer.toBytes();
  }

  @Test
  void pairsComeBackInTheirOrder() {
    List<String> read = new ArrayList<>();
    PairReader reader = new PairReader(pairs());
    while (reader.next()) {
      read.add(reader.key().length + ":" + reader.value().length);
    }
    assertThat(read).containsExactly("2:1", "1:0", "40000:70000");
  }

  @Test
  void whatIsCutOffIsRefused() {
    byte[] pairs = pairs();
    for (int length : new int[] {1, 5, 7, 8, 10, 100, pairs.length - 1}) {
      PairReader reader = new PairReader(Arrays.copyOf(pairs, length));
      assertThatThrownBy(
              () -> {
                while (reader.next()) {
                  // To the end.
                }
              })
          .isInstanceOf(MalformedFrameException.class);
    }
  }
}
