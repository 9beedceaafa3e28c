package io.halcyon.raftstorage.entry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SpareBufferTest {
  private final SpareBuffer spare = new SpareBuffer();

  @Test
  void aLargeBufferIsGivenUpAndReusedWhileItExists() {
    byte[] large = spare.grow(new byte[16], 1 << 20);

    byte[] kept = spare.shrink(large, 16);
    kept[15] = 7;

    assertThat(kept).hasSize(16);
    assertThat(spare.grow(kept, 17)).as("for a small entry").hasSize(32);
    assertThat(spare.grow(kept, 1 << 19)).isSameAs(large).startsWith(kept);
    assertThat(spare.grow(kept, 3 << 20)).hasSize(3 << 20).startsWith(kept);
  }
}
