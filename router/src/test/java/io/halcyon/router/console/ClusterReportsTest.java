package io.halcyon.router.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.core.version.Finalization;
import io.halcyon.proto.internal.v1.ConsoleReport;
import io.halcyon.proto.internal.v1.MetricHistory;
import io.halcyon.proto.internal.v1.MetricSample;
import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.router.metrics.LatencyHistogram;
import io.halcyon.router.peers.PeerRouters;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClusterReportsTest {
  private static final long NOW = FakeClock.START_MILLIS;
  private static final long HOUR = 3_600_000;

  private final ClusterState.Builder state =
      ClusterState.newBuilder()
          .setLevel(Finalization.AFTER)
          .addNodes(NodeRecord.newBuilder().setId(1).setRpcAddress("node:1"));
  private final AtomicInteger requests = new AtomicInteger();
  private MetricHistory other = hour(NOW, 5_000, 10, 200);
  private boolean down;
  private final ClusterReports reports =
      new ClusterReports(
          state::build, _ -> report(1, hour(NOW, 5_000, 90, 1)), (_, _) -> routers(), _ -> node());

  /// An hour of steady load that uses half a core.
  private static MetricHistory hour(long end, int stepMillis, int perSecond, long latencyMillis) {
    LatencyHistogram latencies = new LatencyHistogram();
    IntStream.range(0, perSecond * stepMillis / 1_000)
        .forEach(_ -> latencies.record(latencyMillis * 1_000_000));
    MetricSample.Builder sample =
        MetricSample.newBuilder()
            .setElapsedNanos(stepMillis * 1_000_000L)
            .setCpuNanos(stepMillis * 500_000L)
            .setConnections(3)
            .addAllLatencyCounts(latencies.drain());
    MetricHistory.Builder history = MetricHistory.newBuilder();
    for (long start = end - HOUR; start < end; start += stepMillis) {
      history.addSamples(sample.setStartMillis(start).setEndMillis(start + stepMillis));
    }
    return history.build();
  }

  private static ConsoleReport report(int id, MetricHistory history) {
    return ConsoleReport.newBuilder()
        .setRouter(RouterName.newBuilder().setId(id).setAddress("router:" + id))
        .setHistory(history)
        .setActivityJson("{}")
        .build();
  }

  private PeerRouters.Responses routers() {
    requests.incrementAndGet();
    RouterAnswer answer = RouterAnswer.newBuilder().setConsoleReport(report(2, other)).build();
    return down
        ? new PeerRouters.Responses(List.of(), List.of("router:2"))
        : new PeerRouters.Responses(List.of(answer), List.of());
  }

  private MetricHistory node() {
    requests.incrementAndGet();
    if (down) {
      throw new HalcyonException(new Failure.Unavailable("down"));
    }
    return hour(NOW, 5_000, 0, 0);
  }

  private JsonNode history(long nowMillis) throws IOException {
    return new ObjectMapper().readTree(reports.historyJson(nowMillis, _ -> false));
  }

  private static List<Double> series(JsonNode history, String pointer) {
    return history.at(pointer).valueStream().map(JsonNode::asDouble).toList();
  }

  @Test
  void theFirstRequestReturnsAnHourOfAllProcesses() throws IOException {
    JsonNode history = history(NOW);

    assertThat(series(history, "/load/requests")).hasSize(720).containsOnly(100.0);
    assertThat(series(history, "/load/connections")).containsOnly(6.0);
    assertThat(history.at("/load/p50Millis/0").asDouble()).isCloseTo(1, withinPercentage(10));
    assertThat(history.at("/load/p99Millis/0").asDouble()).isCloseTo(200, withinPercentage(10));
    assertThat(history.findValuesAsText("address"))
        .containsExactly("node:1", "router:1", "router:2");
    assertThat(series(history, "/processes/0/cpuCores")).hasSize(720).containsOnly(0.5);
  }

  @Test
  void aRouterThatSamplesLateCausesNoDipOrSpike() throws IOException {
    other = hour(NOW - 4_000, 12_000, 10, 200);

    assertThat(series(history(NOW), "/load/requests").subList(1, 720)).containsOnly(100.0);
  }

  @Test
  void aFailedProcessIsNamedAndKeepsItsHistoryForAnHour() throws IOException {
    var _ = history(NOW);
    down = true;

    JsonNode soon = history(NOW + 60_000);
    assertThat(soon.at("/warnings/0").asText()).contains("No answer from router:2");
    assertThat(soon.findValuesAsText("answered")).containsExactly("false", "true", "false");
    assertThat(soon.at("/processes/0/cpuCores/707").asDouble()).isEqualTo(0.5);
    assertThat(soon.at("/processes/0/cpuCores/708").isNull()).isTrue();
    assertThat(history(NOW + HOUR + 1).findValuesAsText("address"))
        .containsExactly("node:1", "router:1");
  }

  @Test
  void aReplacedRouterAndAMovedNodeLeaveNoRowButThePastLoadStays() throws IOException {
    var _ = history(NOW);
    down = true;
    state.getNodesBuilder(0).setRpcAddress("node:2");

    JsonNode later = new ObjectMapper().readTree(reports.historyJson(NOW, id -> id == 2));

    assertThat(later.findValuesAsText("address")).containsExactly("node:2", "router:1");
    assertThat(series(later, "/load/requests")).containsOnly(100.0);
  }

  @Test
  void browsersShareOneGathering() {
    FakeClock clock = new FakeClock();
    CachedPage page = new CachedPage(clock, Duration.ofSeconds(1), reports::activityJson);
    assertThat(requests).hasValue(0);

    assertThat(IntStream.range(0, 20).parallel().map(_ -> page.get().status())).containsOnly(200);
    assertThat(requests).hasValue(1);
    clock.advance(Duration.ofSeconds(2));
    assertThat(page.get().status()).isEqualTo(200);
    assertThat(requests).hasValue(2);
  }
}
