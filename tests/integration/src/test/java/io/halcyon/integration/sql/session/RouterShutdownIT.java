package io.halcyon.integration.sql.session;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlSession;
import io.halcyon.core.testing.Eventually;
import io.halcyon.router.RouterConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;

/// A router that is told to stop ends sessions of SQL between their transactions.
@Timeout(300)
class RouterShutdownIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static EmbeddedCluster cluster;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  @BeforeAll
  static void start() throws Exception {
    cluster =
        Halcyon.cluster(1).routerSettings(RouterShutdownIT::patient).readyWithin(PATIENCE).start();
    var _ = cluster.client().sql().update("create table t (who int primary key, n int)");
  }

  private static RouterConfig patient(RouterConfig c) {
    return new RouterConfig(
        c.listen(),
        c.tls(),
        c.contacts(),
        c.connectionsPerNode(),
        PATIENCE,
        c.retry(),
        c.admission(),
        c.kv(),
        c.transactions(),
        c.watch(),
        c.sql(),
        c.postgres(),
        c.console(),
        c.auditAccess(),
        c.connectionAgeMax(),
        c.labels(),
        c.traceEndpoint(),
        c.traceSampleRatio(),
        c.destinations());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void startAgain() throws Exception {
    threads.close();
    cluster.startRouter();
    cluster.awaitReady(PATIENCE);
  }

  @Test
  void anOpenPostgresTransactionCanCommitDuringShutdown() throws Exception {
    try (Connection idle = Jdbc.connect(cluster);
        Connection busy = Jdbc.connect(cluster)) {
      run(busy, "begin", "insert into t values (-1, 1)");
      Future<?> stopping = threads.submit(cluster::stopRouter);
      failsWith("57P01", () -> idle.unwrap(PGConnection.class).getNotifications(0));
      assertThat(rows(busy, "update t set n = 2 where who = -1 returning n")).containsExactly("2");
      run(busy, "commit");
      stopping.get();
      failsWith("57P01", () -> busy.unwrap(PGConnection.class).getNotifications(0));
    }
  }

  @Test
  void anOpenGrpcTransactionCanCommitDuringShutdown() throws Exception {
    SqlClient sql = cluster.client().sql();
    try (SqlSession idle = sql.open();
        SqlSession busy = sql.open()) {
      var _ = busy.update("begin; insert into t values (-2, 1)");
      Future<?> stopping = threads.submit(cluster::stopRouter);
      Eventually.holds("the idle session is closed", idle::isClosed);
      assertThat(busy.update("update t set n = 2 where who = -2")).isOne();
      var _ = busy.update("commit");
      stopping.get();
    }
  }

  @Test
  void theClientsCallsOutlastRestartsAndTakeEffectOnce() throws Exception {
    SqlClient sql = cluster.client().withTimeout(PATIENCE).sql();
    var _ = sql.update("insert into t select generate_series(0, 5), 0");
    AtomicBoolean enough = new AtomicBoolean();
    Semaphore progress = new Semaphore(0);
    List<Future<Long>> counts = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      String add = "update t set n = n + 1 where who = " + i;
      boolean inBlock = i % 2 == 0;
      counts.add(
          threads.submit(() -> {
            long count = 0;
            while (!enough.get()) {
              count += inBlock ? sql.transact(session -> session.update(add)) : sql.update(add);
              progress.release();
            }
            return count;
          }));
    }
    try {
      for (int restart = 0; restart < 3; restart++) {
        var _ = progress.drainPermits();
        assertThat(progress.tryAcquire(50, PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        cluster.stopRouter();
        cluster.startRouter();
      }
    } finally {
      enough.set(true);
    }
    for (int i = 0; i < counts.size(); i++) {
      long told = counts.get(i).get();
      assertThat(sql.query("select n from t where who = $1", i).getFirst().getLong(0))
          .isEqualTo(told);
    }
  }
}
