package io.halcyon.raftstorage.engine.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.raftstorage.engine.StoreFixture;
import org.junit.jupiter.api.Test;

class WriteWatermarksTest {
  private final WriteWatermarks watermarks = new WriteWatermarks(10);

  @Test
  void anythingInAnOpenedStoreMayBeADeletion() {
    assertThat(watermarks.maxTimestamp()).isEqualTo(10);
    assertThat(watermarks.maxDeletion()).isEqualTo(10);
  }

  @Test
  void aPutDoesNotRaiseTheBoundOnDeletions() {
    watermarks.raise(StoreFixture.entry(1, entry -> StoreFixture.put(entry, "k", 20, "v")), 20, 0);

    assertThat(watermarks.maxTimestamp()).isEqualTo(20);
    assertThat(watermarks.lastWrite(new byte[0], null)).isEqualTo(20);
    assertThat(watermarks.maxDeletion()).isEqualTo(10);
  }

  @Test
  void aLateWriteLowersNoBound() {
    watermarks.raise(StoreFixture.entry(1, entry -> entry.delete(new byte[] {1}, 30)), 30, 30);
    watermarks.raise(StoreFixture.entry(1, entry -> entry.delete(new byte[] {2}, 15)), 15, 15);

    assertThat(watermarks.maxTimestamp()).isEqualTo(30);
    assertThat(watermarks.maxDeletion()).isEqualTo(30);
  }
}
