package io.halcyon.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Program;
import io.halcyon.client.SqlSession;
import io.halcyon.client.Write;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Pages;
import io.halcyon.node.Node;
import io.halcyon.node.NodeConfig;
import io.halcyon.node.identity.FileHlcBound;
import io.halcyon.node.identity.NodeDirectory;
import io.halcyon.node.membership.MembershipConfig;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.admin.ClusterDiagnostics;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Wall clocks of nodes and routers that step by hours.
@Tag("release")
class ClockStepIT {
  private static final Duration TWO_HOURS = Duration.ofHours(2);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /// The machine's clock, whose wall time a test sets.
  private static final class SettableClock implements PhysicalClock {
    volatile Duration ahead = Duration.ZERO;

    @Override
    public long millis() {
      return SystemClock.INSTANCE.millis() + ahead.toMillis();
    }

    @Override
    public long monotonicNanos() {
      return SystemClock.INSTANCE.monotonicNanos();
    }
  }

  @TempDir Path directory;

  private final List<NodeConfig> configs = new ArrayList<>();
  private final List<SettableClock> clocks = new ArrayList<>();
  private final List<Node> nodes = new ArrayList<>();
  private final SettableClock routerClock = new SettableClock();

  @SuppressWarnings("NullAway.Init") // by start
  private Router router;

  @SuppressWarnings("NullAway.Init") // by start
  private HalcyonClient client;

  private void start(int count) throws IOException {
    // In order, so that the first node is n1.
    List<String> contacts =
        Stream.generate(ClockStepIT::freeAddress).limit(count).sorted().toList();
    for (String contact : contacts) {
      var membership = new MembershipConfig(contacts, count, 1, count);
      Path data = directory.resolve("n" + (nodes.size() + 1));
      configs.add(NodeConfig.DEFAULT.at(data, contact, freeAddress(), freeAddress(), membership));
      clocks.add(new SettableClock());
      nodes.add(Node.start(configs.getLast(), clocks.getLast()));
    }
    var listen = new ListenConfig("127.0.0.1", 0, 0, 0);
    router =
        Router.start(RouterConfig.DEFAULT.withContacts(contacts).withListen(listen), routerClock);
    client = HalcyonClient.builder().addresses(router.grpcAddress()).timeout(PATIENCE).build();
    awaitReady();
  }

  private static String freeAddress() {
    return "127.0.0.1:" + FreePorts.take();
  }

  @AfterEach
  void close() {
    client.close();
    router.close();
    nodes.parallelStream().forEach(Node::close);
  }

  private static void isRefused(ThrowingCallable work) {
    assertThatThrownBy(work).hasMessageContaining("the router is cut off");
  }

  private void awaitReady() {
    Eventually.holds("all are ready", () -> router.ready() && nodes.stream().allMatch(Node::ready));
  }

  private void restart(int node) throws IOException {
    nodes.get(node).close();
    nodes.set(node, Node.start(configs.get(node), clocks.get(node)));
  }

  private void setAll(Duration ahead) {
    clocks.forEach(clock -> clock.ahead = ahead);
    routerClock.ahead = ahead;
  }

  private static void awaitUnready(String http, String why) {
    Eventually.holds(why, () -> Pages.get(http, "/readyz").body().contains(why));
  }

  private void awaitFinding(String where, String what) {
    Eventually.holds(
        what,
        () ->
            ClusterDiagnostics.of(router.admin().cluster()).stream()
                .anyMatch(
                    finding -> finding.where().contains(where) && finding.what().contains(what)));
  }

  /// Writes by a single operation and by a transaction, at about the true time plus `ahead`.
  private void serves(Duration ahead) {
    long written = client.put("a", "1").millis();
    client.execute(Program.of(Write.increment("b", 1)));
    assertThat(written - ahead.toMillis())
        .isCloseTo(SystemClock.INSTANCE.millis(), within(PATIENCE.toMillis()));
  }

  @Test
  void oneWrongClockIsReportedAndNeverUsed() throws IOException {
    start(3);
    for (Duration wrong : List.of(TWO_HOURS, TWO_HOURS.negated())) {
      String why =
          wrong.isPositive() ? "the wall clock is 2h ahead" : "the wall clock is 2h behind";
      clocks.getFirst().ahead = wrong;
      routerClock.ahead = wrong;
      awaitUnready(configs.getFirst().httpListen(), why);
      awaitUnready(router.httpAddress(), why);
      awaitFinding("router", why);
      serves(Duration.ZERO);

      restart(0);
      awaitUnready(configs.getFirst().httpListen(), why);
      awaitFinding("n1", why);
      Eventually.holds("it takes part", nodes.getFirst()::active);

      setAll(Duration.ZERO);
      awaitReady();
      serves(Duration.ZERO);
    }
  }

  @Test
  void aBoundFromTheFutureIsExplained() throws IOException {
    start(3);
    nodes.getFirst().close();
    clocks.getFirst().ahead = TWO_HOURS;
    // As a release without the check did.
    try (NodeDirectory data = NodeDirectory.open(configs.getFirst().data());
        FileHlcBound bound = data.hlcBound(clocks.getFirst())) {
      bound.ensureAbove(HlcTimestamp.packMillis(clocks.getFirst().millis()));
    }
    clocks.getFirst().ahead = Duration.ZERO;
    restart(0);

    awaitUnready(configs.getFirst().httpListen(), "empty its data directory");
    awaitFinding("n1", "clock bound");
    serves(Duration.ZERO);
  }

  @Test
  void aSingleNodeSurvivesAStepALongStopAndTheirCorrection() throws IOException {
    start(1);
    setAll(TWO_HOURS);
    awaitFinding("n1", "the wall clocks of the cluster are 2h ahead");
    awaitFinding("router", "the wall clocks of the cluster are 2h ahead");
    serves(Duration.ZERO);
    long now = client.sql().query("SELECT extract(epoch FROM now())::bigint").getFirst().getLong(0);
    assertThat(now * 1000).isCloseTo(routerClock.millis(), within(PATIENCE.toMillis()));
    setAll(Duration.ZERO);
    restart(0);
    awaitReady();
    serves(Duration.ZERO);

    // A node cannot tell this from a stop of two hours.
    nodes.getFirst().close();
    setAll(TWO_HOURS);
    restart(0);
    awaitReady();
    assertThat(client.get("a")).isPresent();
    Eventually.holds(
        "the router follows",
        () ->
            ClusterDiagnostics.of(router.admin().cluster()).stream()
                .noneMatch(finding -> finding.what().contains("clock")));
    assertThat(client.get("a")).isPresent();
    serves(TWO_HOURS);

    setAll(Duration.ZERO);
    restart(0);
    awaitFinding("n1", "the wall clocks of the cluster are 2h behind");
    awaitReady();
    serves(TWO_HOURS);
  }

  @Test
  void aRouterWithoutNodesIsNotReadyUntilTheyReturn() throws IOException {
    start(1);
    String url = "jdbc:postgresql://" + router.postgresAddress() + "/halcyon?user=halcyon";
    try (EventLoops loops = EventLoops.start(1);
        SqlSession reading = client.sql().open();
        SqlSession writing = client.sql().open()) {
      reading.update("CREATE TABLE t (n int PRIMARY KEY)");
      reading.update("BEGIN; TABLE t");
      writing.update("BEGIN; INSERT INTO t VALUES (1)");
      ManagedChannel channel = Channels.open(router.grpcAddress(), loops);
      Supplier<ServingStatus> health =
          () ->
              HealthGrpc.newBlockingStub(channel)
                  .check(HealthCheckRequest.getDefaultInstance())
                  .getStatus();
      nodes.getFirst().close();
      awaitUnready(router.httpAddress(), "no node has answered");
      Eventually.holds("not serving", () -> health.get() == ServingStatus.NOT_SERVING);
      assertThat(Pages.get(router.httpAddress(), "/healthz").statusCode()).isEqualTo(200);
      isRefused(() -> reading.query("TABLE t"));
      reading.update("ROLLBACK");
      isRefused(() -> reading.update("INSERT INTO t VALUES (2)"));
      isRefused(() -> writing.update("COMMIT"));
      isRefused(() -> DriverManager.getConnection(url).close());

      restart(0);
      awaitReady();
      assertThat(reading.query("TABLE t")).isEmpty();
      Eventually.holds("serving", () -> health.get() == ServingStatus.SERVING);
      channel.shutdownNow();
    }
  }
}
