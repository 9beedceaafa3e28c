package io.halcyon.cluster.sql.ddl;

import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.TestRouter;
import io.halcyon.router.sql.SqlConfig;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// DDL and sequences on two routers, each with a catalog lease.
@Tag("slow")
class DdlOnTwoRoutersTest {

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private static TestRouter second;

  @BeforeAll
  static void start() throws Exception {

    second = CLUSTER.addRouter();
  }

  private static Connection first() throws SQLException {
    return CLUSTER.connect();
  }

  private static Connection second() throws SQLException {
    return second.connect();
  }

  private static String ask(Connection connection, String sql) throws SQLException {
    return Jdbc.rows(connection, sql, " ").getFirst();
  }

  private static void awaitLeases() {
    CLUSTER.router().awaitCatalogLease("halcyon");
    second.awaitCatalogLease("halcyon");
  }

  @Test
  void aChangeIsSeenAtEveryRouterAtOnce() throws Exception {
    try (Connection here = first();
        Connection there = second()) {

      for (int round = 0; round < 2; round++) {
        awaitLeases();
        run(here, "create table made (id int primary key)");
        run(there, "insert into made values (1)");
        awaitLeases();
        run(there, "alter table made add column more text default 'x'");
        assertThat(ask(here, "select * from made")).isEqualTo("1 x");
        assertThat(ask(here, "select count(*) from pg_attribute where attname = 'more'"))
            .isEqualTo("1");
        awaitLeases();
        run(there, "drop table made");
        assertThat(ask(here, "select count(*) from pg_class where relname = 'made'"))
            .isEqualTo("0");
        assertThatThrownBy(() -> ask(here, "select * from made"))
            .hasMessageContaining("relation \"made\" does not exist");
      }
    }
  }

  @Test
  void anOpenTransactionOutlivesItsLeaseIfTheSchemaStays() throws Exception {
    try (Connection here = first();
        Connection there = second()) {

      run(here, "create table slow (id int primary key)");
      awaitLeases();
      here.setAutoCommit(false);
      run(here, "insert into slow values (1)");
      CLUSTER.clock().advance(SqlConfig.DEFAULT.catalogLease().plusSeconds(1));
      run(here, "insert into slow values (2)");
      here.commit();
      here.setAutoCommit(true);
      assertThat(ask(there, "select count(*) from slow")).isEqualTo("2");
      run(here, "drop table slow");
    }
  }

  @Test
  void aSequenceHasNoGapsAndGrowsWithRealTimeAtAllRouters() throws Exception {
    try (Connection connection = first()) {
      run(connection, "create sequence numbers");
    }
    AtomicLong greatestGiven = new AtomicLong();
    Set<Long> given = ConcurrentHashMap.newKeySet();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> takers = new ArrayList<>();
      for (int taker = 0; taker < 12; taker++) {
        boolean here = taker % 2 == 0;
        takers.add(
            threads.submit(() -> {
              try (Connection connection = here ? first() : second()) {
                for (int i = 0; i < 25; i++) {
                  long before = greatestGiven.get();
                  long value = Long.parseLong(ask(connection, "select nextval('numbers')"));
                  assertThat(value).isGreaterThan(before);
                  greatestGiven.accumulateAndGet(value, Math::max);
                  given.add(value);
                }
              }
              return true;
            }));
      }
      for (Future<?> taker : takers) {
        taker.get();
      }
    }
    assertThat(given).hasSize(300);
    assertThat(greatestGiven).hasValue(300);
  }
}
