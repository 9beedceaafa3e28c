package io.halcyon.cluster.sql.session;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.TestRouter;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.testing.Eventually;
import java.io.IOException;
import java.sql.Connection;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.PGConnection;

/// A router that is told to stop ends sessions of SQL between their transactions.
@Timeout(300)
@Tag("slow")
class RouterShutdownTest {
  private static final String PATIENT = "router: {close-grace: 2m}";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(1).withGrpc();

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private TestRouter router;

  @BeforeAll
  static void start() throws Exception {
    var _ = CLUSTER.sql().update("create table t (who int primary key, n int)");
  }

  @BeforeEach
  void addRouter() throws IOException {
    router =
        CLUSTER.addRouter(
            config -> ConfigLoader.of("router", config).file("test", PATIENT).load().value());
  }

  @AfterEach
  void awaitThreads() {
    threads.close();
  }

  @Test
  void anOpenPostgresTransactionCanCommitDuringShutdown() throws Exception {
    try (Connection idle = router.connect();
        Connection busy = router.connect()) {
      run(busy, "begin", "insert into t values (-1, 1)");
      Future<?> stopping = threads.submit(router::close);
      failsWith("57P01", () -> idle.unwrap(PGConnection.class).getNotifications(0));
      assertThat(rows(busy, "update t set n = 2 where who = -1 returning n")).containsExactly("2");
      run(busy, "commit");
      stopping.get();
      failsWith("57P01", () -> busy.unwrap(PGConnection.class).getNotifications(0));
    }
  }

  @Test
  void anOpenGrpcTransactionCanCommitDuringShutdown() throws Exception {
    try (HalcyonClient client = HalcyonClient.connect(router.process().grpcAddress());
        SqlSession idle = client.sql().open();
        SqlSession busy = client.sql().open()) {
      var _ = busy.update("begin; insert into t values (-2, 1)");
      Future<?> stopping = threads.submit(router::close);
      Eventually.holds("the idle session is closed", idle::isClosed);
      assertThat(busy.update("update t set n = 2 where who = -2")).isOne();
      var _ = busy.update("commit");
      stopping.get();
    }
  }
}
