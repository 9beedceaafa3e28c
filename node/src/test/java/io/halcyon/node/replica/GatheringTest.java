package io.halcyon.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GatheringTest {
  private static final long MILLI = 1_000_000;
  private final Gathering gathering = new Gathering(5 * MILLI, 100);
  private long now;

  /// An entry with some writes takes its time, while others queue behind it.
  private void entry(int ops, int behind, long millis) {
    gathering.proposed(ops, now);
    now += millis * MILLI;
    gathering.landed(behind, now);
  }

  @Test
  void aLoneWriterNeverWaits() {
    entry(1, 0, 1);
    entry(1, 0, 20);
    assertThat(gathering.waitNanos(1, now)).isZero();
  }

  @Test
  void fewWritersDoNotWaitForEachOtherOnIdleMachines() {
    entry(4, 3, 2);
    entry(3, 4, 2);
    assertThat(gathering.waitNanos(4, now)).isZero();
  }

  @Test
  void fewWritersWaitForAsLongAsTheLastEntryHasQueued() {
    entry(1, 0, 1);
    entry(2, 1, 4);
    assertThat(gathering.waitNanos(1, now)).isBetween(3 * MILLI - MILLI / 100, 3 * MILLI);
    assertThat(gathering.waitNanos(3, now)).isZero();
  }

  @Test
  void whoIsLeftAloneSoonWaitsNoMore() {
    entry(1, 0, 1);
    entry(4, 3, 4);
    for (int i = 0; i < 10; i++) {
      entry(1, 0, 4);
    }
    assertThat(gathering.waitNanos(1, now)).isZero();
  }

  @Test
  void aDiskThatHasBecomeSlowerIsNotTakenForAQueueForEver() {
    entry(1, 0, 1);
    for (int i = 0; i < 400; i++) {
      entry(2, 1, 4);
    }
    assertThat(gathering.waitNanos(1, now)).isZero();
  }

  @Test
  void manyWaitForThoseAnsweredJustNowForHalfTheEntrysTime() {
    entry(20, 20, 4);
    assertThat(gathering.waitNanos(20, now)).isEqualTo(2 * MILLI);
    assertThat(gathering.waitNanos(30, now + MILLI)).isEqualTo(MILLI);
    assertThat(gathering.waitNanos(35, now + MILLI)).isZero();
  }

  @Test
  void theWaitEndsWhoeverIsMissing() {
    entry(20, 20, 4);
    gathering.landed(20, now + MILLI);
    assertThat(gathering.waitNanos(20, now + 2 * MILLI)).isZero();
  }

  @Test
  void theWaitIsBoundedHoweverSlowTheDisk() {
    entry(20, 20, 1_000);
    assertThat(gathering.waitNanos(20, now)).isEqualTo(5 * MILLI);
  }

  private void entriesBesideReads(int ops, int behind, long millis) {
    entry(1, 0, 1);
    for (int i = 0; i < 30; i++) {
      gathering.read();
      entry(ops, behind, millis);
    }
  }

  @Test
  void besideReadsFewWritersWaitToBeManyWhileEntriesQueue() {
    entriesBesideReads(2, 1, 4);
    assertThat(gathering.waitNanos(7, now)).isEqualTo(5 * MILLI);
    assertThat(gathering.waitNanos(8, now)).isZero();
    entry(2, 1, 4);
    assertThat(gathering.waitNanos(3, now)).as("nobody reads any more").isZero();
  }

  @Test
  void readsOnIdleMachinesMakeNobodyWait() {
    entriesBesideReads(2, 1, 1);
    assertThat(gathering.waitNanos(1, now)).isZero();
  }

  @Test
  void readsDoNotMakeALoneWriterWait() {
    entriesBesideReads(1, 0, 4);
    assertThat(gathering.waitNanos(1, now)).isZero();
  }

  @Test
  void aFullEntryNeverWaits() {
    entry(100, 100, 4);
    assertThat(gathering.waitNanos(100, now)).isZero();
  }
}
