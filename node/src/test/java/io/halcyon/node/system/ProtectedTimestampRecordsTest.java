package io.halcyon.node.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.HoldHistoryRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProtectedTimestampRecordsTest {
  private static final long MINUTE = Duration.ofMinutes(1).toMillis();
  private static final long DAY = HlcTimestamp.packMillis(Duration.ofDays(1).toMillis());

  private ClusterState state = ClusterState.getDefaultInstance();

  private void hold(long id, long timestamp, long nowMillis) {
    HoldHistoryRequest request =
        HoldHistoryRequest.newBuilder().setId(id).setTimestamp(timestamp).build();
    state = ProtectedTimestampRecords.changed(state, request, nowMillis);
  }

  private long collectibleAt(long nowMillis) {
    return ProtectedTimestampRecords.gcHorizon(
        ProtectedTimestampRecords.expired(state, nowMillis), 500);
  }

  @Test
  void theOldestHoldCountsUntilItIsRaisedOrEnded() {
    assertThat(collectibleAt(0)).isEqualTo(500);
    hold(1, 100, 0);
    hold(2, 200, 0);
    assertThat(collectibleAt(0)).isEqualTo(100);
    hold(1, 600, 0);
    assertThat(collectibleAt(0)).isEqualTo(200);
    hold(2, 0, 0);
    assertThat(collectibleAt(0)).isEqualTo(500);
  }

  @Test
  void aHoldEndsTenMinutesAfterItsRenewal() {
    hold(1, 100, 0);
    hold(1, 100, 8 * MINUTE);
    assertThat(collectibleAt(18 * MINUTE)).isEqualTo(100);
    assertThat(collectibleAt(18 * MINUTE + 1)).isEqualTo(500);
  }

  @Test
  void aClockThatWasFarAheadDoesNotKeepItForEver() {
    hold(1, 100, 1_000_000 * MINUTE);
    assertThat(collectibleAt(0)).isEqualTo(500);
  }

  @Test
  void nobodyHoldsMoreThanADay() {
    hold(1, 1, 0);
    assertThat(ProtectedTimestampRecords.gcHorizon(state, 3 * DAY)).isEqualTo(2 * DAY);
  }

  @Test
  void holdsAreBounded() {
    assertThatThrownBy(() -> hold(1, -1, 0)).isInstanceOf(HalcyonException.class);
    for (int id = 0; id < 1_000; id++) {
      hold(id, 100, 0);
    }
    assertThatThrownBy(() -> hold(1_000, 100, 0)).hasMessageContaining("already");
    hold(5, 50, 0);
    assertThat(collectibleAt(0)).isEqualTo(50);
  }
}
