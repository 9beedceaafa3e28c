package io.halcyon.node.replica.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GroupCommitDelayTest {
  private static final long MILLI = 1_000_000;
  private final GroupCommitDelay groupCommitDelay = new GroupCommitDelay(5 * MILLI, 100);
  private long now;

  /// An entry with some writes takes its time, while others queue behind it.
  private void entry(int ops, int behind, long millis) {
    groupCommitDelay.onProposed(ops, now);
    now += millis * MILLI;
    groupCommitDelay.onNoEntryInFlight(behind, now);
  }

  @Test
  void aLoneWriterNeverWaits() {
    entry(1, 0, 1);
    entry(1, 0, 20);
    assertThat(groupCommitDelay.waitNanos(1, now)).isZero();
  }

  @Test
  void fewWritersDoNotWaitForEachOtherOnIdleMachines() {
    entry(4, 3, 2);
    entry(3, 4, 2);
    assertThat(groupCommitDelay.waitNanos(4, now)).isZero();
  }

  @Test
  void fewWritersWaitForAsLongAsTheLastEntryHasQueued() {
    entry(1, 0, 1);
    entry(2, 1, 4);
    assertThat(groupCommitDelay.waitNanos(1, now)).isBetween(3 * MILLI - MILLI / 100, 3 * MILLI);
    assertThat(groupCommitDelay.waitNanos(3, now)).isZero();
  }

  @Test
  void whoIsLeftAloneSoonWaitsNoMore() {
    entry(1, 0, 1);
    entry(4, 3, 4);
    for (int i = 0; i < 10; i++) {
      entry(1, 0, 4);
    }
    assertThat(groupCommitDelay.waitNanos(1, now)).isZero();
  }

  @Test
  void aDiskThatHasBecomeSlowerIsNotTakenForAQueueForEver() {
    entry(1, 0, 1);
    for (int i = 0; i < 400; i++) {
      entry(2, 1, 4);
    }
    assertThat(groupCommitDelay.waitNanos(1, now)).isZero();
  }

  @Test
  void manyWaitForThoseAnsweredJustNowForHalfTheEntrysTime() {
    entry(20, 20, 4);
    assertThat(groupCommitDelay.waitNanos(20, now)).isEqualTo(2 * MILLI);
    assertThat(groupCommitDelay.waitNanos(30, now + MILLI)).isEqualTo(MILLI);
    assertThat(groupCommitDelay.waitNanos(35, now + MILLI)).isZero();
  }

  @Test
  void theWaitEndsWhoeverIsMissing() {
    entry(20, 20, 4);
    groupCommitDelay.onNoEntryInFlight(20, now + MILLI);
    assertThat(groupCommitDelay.waitNanos(20, now + 2 * MILLI)).isZero();
  }

  @Test
  void theWaitIsBoundedHoweverSlowTheDisk() {
    entry(20, 20, 1_000);
    assertThat(groupCommitDelay.waitNanos(20, now)).isEqualTo(5 * MILLI);
  }

  private void entriesBesideReads(int ops, int behind, long millis) {
    entry(1, 0, 1);
    for (int i = 0; i < 30; i++) {
      groupCommitDelay.onRead();
      entry(ops, behind, millis);
    }
  }

  @Test
  void besideReadsFewWritersWaitToBeManyWhileEntriesQueue() {
    entriesBesideReads(2, 1, 4);
    assertThat(groupCommitDelay.waitNanos(7, now)).isEqualTo(5 * MILLI);
    assertThat(groupCommitDelay.waitNanos(8, now)).isZero();
    entry(2, 1, 4);
    assertThat(groupCommitDelay.waitNanos(3, now)).as("nobody reads any more").isZero();
  }

  @Test
  void readsOnIdleMachinesMakeNobodyWait() {
    entriesBesideReads(2, 1, 1);
    assertThat(groupCommitDelay.waitNanos(1, now)).isZero();
  }

  @Test
  void readsDoNotMakeALoneWriterWait() {
    entriesBesideReads(1, 0, 4);
    assertThat(groupCommitDelay.waitNanos(1, now)).isZero();
  }

  @Test
  void aFullEntryNeverWaits() {
    entry(100, 100, 4);
    assertThat(groupCommitDelay.waitNanos(100, now)).isZero();
  }
}
