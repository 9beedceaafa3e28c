package io.halcyon.raftstorage.ratis.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.Test;

class LeaderCommitTrackerTest {
  private final LeaderCommitTracker commits = new LeaderCommitTracker();
  private final RaftGroupId group = RaftGroupId.randomId();

  private long dueAfter(long commitIndex, long millis) {
    commits.note(group.toByteString(), commitIndex, millis * 1_000_000);
    return commits.due(group);
  }

  @Test
  void whatIsToldFirstIsDueAtOnceAndLaterEntriesAfterASecond() {
    assertThat(commits.due(group)).isZero();
    assertThat(dueAfter(10, 0)).isEqualTo(10);
    assertThat(dueAfter(20, 500)).isEqualTo(10);
    assertThat(dueAfter(30, 1_000)).isEqualTo(10);
    assertThat(dueAfter(40, 2_000)).isEqualTo(30);
  }

  @Test
  void whoHasHeardNothingForLongIsBehindByAllThatItHearsThen() {
    assertThat(dueAfter(10, 0)).isEqualTo(10);
    assertThat(dueAfter(1_000, 60_000)).isEqualTo(1_000);
  }
}
