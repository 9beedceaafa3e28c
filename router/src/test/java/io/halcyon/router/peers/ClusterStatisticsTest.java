package io.halcyon.router.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterQuestion;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.monitor.StatisticsReport;
import io.halcyon.sql.monitor.StatisticsSource;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Since when the sums over two routers are complete.
class ClusterStatisticsTest {
  private long now = 1_000;
  private boolean connected = true;
  private boolean reachable = true;
  private List<String> silent = List.of();
  private int questions;
  private final PhysicalClock clock =
      new PhysicalClock() {
        @Override
        public long millis() {
          return now;
        }

        @Override
        public long monotonicNanos() {
          return 0;
        }
      };
  private final LocalStatistics nearCounts = new LocalStatistics(clock);
  private final LocalStatistics farCounts = new LocalStatistics(clock);
  private final ClusterStatistics near =
      new ClusterStatistics(nearCounts, (question, _) -> askFar(question), 1, () -> connected);
  private final ClusterStatistics far =
      new ClusterStatistics(farCounts, (question, _) -> answer(near, question), 2, () -> connected);

  private PeerRouters.Responses askFar(RouterQuestion question) {
    questions++;
    return reachable ? answer(far, question) : new PeerRouters.Responses(List.of(), silent);
  }

  private static PeerRouters.Responses answer(ClusterStatistics router, RouterQuestion question) {
    return new PeerRouters.Responses(
        List.of(
            RouterAnswer.newBuilder()
                .setStatistics(router.serve(question.getStatistics()))
                .build()),
        List.of());
  }

  private StatisticsReport reportAt(long millis) {
    now = millis;
    return near.report(StatisticsSource.Scope.OBJECTS, 0);
  }

  @Test
  void usageLacksASilentRoutersPartUntilItReturns() {
    Tenant tenant = new Tenant(7, 8);
    nearCounts.usage().of(tenant).read(1);
    farCounts.usage().of(tenant).read(10);
    reachable = false;
    silent = List.of("router far");
    StatisticsReport partial = near.report(StatisticsSource.Scope.USAGE, 0);
    assertThat(partial.missing()).isEqualTo(silent);
    assertThat(partial.tenants().values()).map(each -> each.total().rowsRead()).containsExactly(1L);

    reachable = true;
    assertThat(near.report(StatisticsSource.Scope.USAGE, 0).tenants().values())
        .map(each -> each.total().rowsRead())
        .containsExactly(11L);
  }

  @Test
  void aRouterThatLeavesBeforeAnyReportRestartsThePeriod() {
    far.ping();
    assertThat(near.routerCount()).isEqualTo(2);
    reachable = false;

    assertThat(reportAt(2_000).completeSinceMillis()).isEqualTo(2_000);
    assertThat(reportAt(3_000).completeSinceMillis()).isEqualTo(2_000);
    assertThat(near.routerCount()).isOne();
  }

  @Test
  void aSilentRouterIsNamedAndLosesNothingIfItReturns() {
    near.ping();
    reachable = false;
    silent = List.of("router far");
    assertThat(reportAt(2_000).missing()).isEqualTo(silent);
    assertThat(reportAt(3_000).completeSinceMillis()).isEqualTo(3_000);
    assertThat(near.resetObject(1, 0)).isEqualTo(silent);

    reachable = true;
    assertThat(reportAt(4_000).completeSinceMillis()).isEqualTo(1_000);
  }

  @Test
  void noRouterIsAskedBeforeANodeIsReached() {
    connected = false;
    near.ping();
    assertThat(reportAt(2_000).missing())
        .containsExactly("other routers (this one has reached no node)");
    assertThat(questions).isZero();

    connected = true;
    assertThat(reportAt(3_000).completeSinceMillis()).isEqualTo(2_000);
  }
}
