package io.halcyon.node.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.log.LogStatus.FollowerProgress;
import io.halcyon.raftstorage.log.LogStatus.Membership;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiskStallDetectorTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId VOTER = new NodeId(2);
  private static final NodeId LEARNER = new NodeId(3);

  private final DiskStallDetector stallDetector = new DiskStallDetector();
  private long now;

  private List<ShardId> look(Duration later, long unsynced) {
    now += later.toNanos();
    return stallDetector.check(Map.of(SHARD, unsynced), now);
  }

  @Test
  void anEntryThatWaitsForASecondIsAStallUntilItIsOnTheDisk() {
    for (int i = 0; i < 4; i++) {
      assertThat(look(DiskStallDetector.CHECK_INTERVAL, 7)).isEmpty();
    }
    assertThat(look(DiskStallDetector.CHECK_INTERVAL, 7)).containsExactly(SHARD);
    assertThat(stallDetector.longestStall()).isEqualTo(Duration.ofSeconds(1));

    assertThat(look(DiskStallDetector.CHECK_INTERVAL, 0)).isEmpty();
    assertThat(stallDetector.longestStall()).isZero();
  }

  @Test
  void aBusyLogIsNone() {
    for (int index = 1; index < 20; index++) {
      assertThat(look(DiskStallDetector.CHECK_INTERVAL, index)).isEmpty();
    }
    assertThat(stallDetector.longestStall()).isZero();
  }

  @Test
  void aPauseOfTheProcessAndTheLooksThatAreMadeUpForAreNone() {
    assertThat(look(DiskStallDetector.CHECK_INTERVAL, 7)).isEmpty();
    assertThat(look(Duration.ofSeconds(5), 7)).isEmpty();
    for (int i = 0; i < 20; i++) {
      assertThat(look(Duration.ofMillis(1), 7)).isEmpty();
    }
  }

  @Test
  void onlyAVoterThatHasSyncedTheEntryIsAnHeir() {
    Membership membership =
        new Membership(
            List.of(SELF, VOTER),
            List.of(LEARNER),
            List.of(new FollowerProgress(VOTER, 7), new FollowerProgress(LEARNER, 9)));

    assertThat(DiskStallDetector.successor(membership, 7)).contains(VOTER);
    assertThat(DiskStallDetector.successor(membership, 8)).isEmpty();
  }
}
