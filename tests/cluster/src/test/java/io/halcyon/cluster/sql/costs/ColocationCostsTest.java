package io.halcyon.cluster.sql.costs;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.Costs;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.txn.participant.Request;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The statements of an application with small tables cost the same on any number of shards.
@Timeout(600)
@Tag("slow")
class ColocationCostsTest {
  private static final String SHOP =
      """
      create table region (id int primary key, name text not null);
      create table buyer (id bigserial primary key, email text not null unique,
        region int not null references region, visits int not null default 0);
      create table sale (id bigserial primary key, buyer bigint not null references buyer,
        placed timestamptz not null default now());
      create table line (id bigserial primary key, sale bigint not null references sale, item int);
      create index on sale (buyer); create index on sale (placed); create index on line (sale);
      insert into region select g, 'region ' || g from generate_series(1, 50) g;
      insert into buyer (email, region) select g, g % 50 + 1 from generate_series(1, 1000) g;
      insert into sale (buyer, placed)
        select g % 1000 + 1, to_timestamp(g * 60) from generate_series(1, 2000) g;
      insert into line (sale, item) select g % 2000 + 1, g from generate_series(1, 6000) g
      """;

  private static final String NEWEST =
      """
      select s.id, b.email, r.name from sale s join buyer b on b.id = s.buyer
      join region r on r.id = b.region order by s.placed desc limit 10
      """;

  private static final String NEW_SALE =
      """
      begin; insert into sale (buyer) values (7);
      insert into line (sale, item) select currval('sale_id_seq'), generate_series(1, 3);
      update buyer set visits = visits + 1 where id = 7; commit
      """;

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 9})
  void smallTablesCostWhatTheyDoOnOneShard(int shards) throws Exception {
    try (TestCluster cluster = TestCluster.ofShards(shards).start();
        Connection sql = cluster.connect()) {
      Costs costs = cluster.costs();
      assertThat(
              shardsOfConcurrentDatabases(cluster, 2 * shards).stream()
                  .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()))
                  .values())
          .hasSize(shards)
          .containsOnly(2L);
      run(sql, SHOP);
      run(sql, "analyze");

      assertRequests(costs, sql, "select * from line where sale = 77", 3, 1);
      assertRequests(costs, sql, "select * from sale where id > 500 order by id limit 20", 20, 1);
      assertRequests(costs, sql, NEWEST, 10, 3);

      assertOnePhase(costs, () -> run(sql, NEW_SALE));
      run(sql, "create publication everything for all tables");
      assertOnePhase(costs, () -> run(sql, NEW_SALE));
      AtomicInteger moves = new AtomicInteger();
      assertOnePhase(
          costs, () -> run(sql, "update line set id = -id where id = " + moves.incrementAndGet()));
      // No index has the buyers of a region.
      assertOnePhase(
          costs,
          () -> {
            run(sql, "insert into region values (0, '')");
            run(
                sql,
                "begin isolation level read committed; delete from region where id = 0; commit");
          });
    }
  }

  private static void assertRequests(
      Costs costs, Connection sql, String query, int rows, int requests) throws Exception {
    assertThat(costs.measure(() -> assertThat(rows(sql, query)).hasSize(rows)).calls())
        .as(query)
        .hasSize(requests);
  }

  private static void assertOnePhase(Costs costs, Costs.Work work) throws Exception {
    assertThat(costs.measure(work).calls())
        .anyMatch(Request.CommitOnePhase.class::isInstance)
        .noneMatch(Request.Prepare.class::isInstance)
        .allMatch(ColocationCostsTest::locksOnlyInGroup);
  }

  private static boolean locksOnlyInGroup(Request call) {
    long token = ColocationGroups.token(DatabaseDescriptor.FIRST.colocationGroup());
    return !(call instanceof Request.Lock lock)
        || lock.keys().stream().allMatch(key -> StoredKey.token(key.bytes()) == token);
  }

  private static List<String> shardsOfConcurrentDatabases(TestCluster cluster, int count)
      throws Exception {
    List<Callable<String>> tasks =
        IntStream.range(0, count)
            .<Callable<String>>mapToObj(i ->
                () -> {
                  try (Connection first = cluster.connect()) {
                    run(first, "create database d" + i);
                  }
                  return "d" + i;
                })
            .toList();
    List<String> shards = new ArrayList<>();
    try (ExecutorService sessions = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<String> database : sessions.invokeAll(tasks)) {
        shards.add(shardOf(cluster, database.get()));
      }
    }
    return shards;
  }

  private static String shardOf(TestCluster cluster, String database) throws SQLException {
    try (Connection sql = DriverManager.getConnection(cluster.router().databaseUrl(database))) {
      run(sql, "create table t ()");
      return rows(sql, "select shard from halcyon_table_placement").getFirst();
    }
  }
}
