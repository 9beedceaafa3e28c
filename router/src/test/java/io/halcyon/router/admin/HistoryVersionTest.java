package io.halcyon.router.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.version.FirstVersion;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.router.shardmap.ClusterView;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HistoryVersionTest {
  /// Protections, records of backups and erasures all begin with this call.
  @Test
  void noNodeIsAskedBeforeTheUpgradeIsFinalized() {
    var view = new ClusterView();
    view.accept(
        ClusterState.newBuilder()
            .setClusterId("c")
            .setVersion(1)
            .setLevel(FirstVersion.PARTITIONS)
            .build());
    var clock =
        new GuardedClock(SystemClock.INSTANCE, ClockConfig.DEFAULT, GuardedClock.STEP_DELAY);
    var admin =
        new ClusterAdmin(
            view,
            address -> {
              throw new AssertionError("asked " + address);
            },
            clock,
            RouterList::getDefaultInstance);

    assertThatThrownBy(
            () -> admin.changeHistory(HistoryChange.getDefaultInstance(), Duration.ofSeconds(1)))
        .hasMessageContaining("upgrade finalize")
        .isInstanceOfSatisfying(
            HalcyonException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Unsupported.class));
  }
}
