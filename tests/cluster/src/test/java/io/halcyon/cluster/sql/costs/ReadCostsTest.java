package io.halcyon.cluster.sql.costs;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.Costs;
import io.halcyon.cluster.TestCluster;
import io.halcyon.txn.participant.Request;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Round trips and rows of short queries without contention, on one shard and on three.
@Timeout(240)
@ParameterizedClass
@ValueSource(ints = {3, 1})
@SuppressWarnings("NullAway.Init") // start() runs before the tests of each layout
@Tag("slow")
class ReadCostsTest {
  private static TestCluster cluster;
  private static Connection sql;
  private static Costs costs;

  @Parameter int shards;

  @BeforeParameterizedClassInvocation
  static void start(int shards) throws Exception {
    cluster = TestCluster.ofShards(shards).spreadTables().start();
    costs = cluster.costs();
    sql = cluster.connect();
    run(
        sql,
        """
        create table users (id int primary key, email text unique, name text);
        create table posts (id int primary key, author int, day int, created timestamptz, state int, title text);
        insert into users select i, 'u' || i, 'name' || i from generate_series(0, 499) i;
        insert into posts select i, i % 500, i / 100, now() - i * interval '1 day', i % 20, 't' || i
          from generate_series(1, 1500) i
        """,
        """
        create index on posts (day);
        create index on posts (created);
        create index by_author on posts (author) with (local);
        create index by_state on posts (state, id desc) with (local);
        create table codes (code char(10) primary key);
        insert into codes select generate_series(1000, 1300);
        create table tasks (id int primary key, state int);
        create index on tasks (state) with (local)
        """,
        "analyze");
  }

  @AfterParameterizedClassInvocation
  static void stop() throws SQLException {
    sql.close();
    cluster.close();
  }

  /// Returns the costs of a query in autocommit mode and as the first of a transaction.
  private static List<Costs.Cost> costsOf(String query, List<String> expected) throws Exception {
    Costs.Work ask = () -> assertThat(rows(sql, query)).isEqualTo(expected);
    return List.of(
        costs.measure(ask),
        costs.measure(() -> {
          run(sql, "begin");
          ask.run();
          run(sql, "commit");
        }));
  }

  private static List<String> titles(int first, int step, int count) {
    return IntStream.range(0, count).mapToObj(i -> "t" + (first + i * step)).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "order by created desc|1|1",
        "where (created, id) < (now() - 700.5 * interval '1 day', 0) order by created desc, id desc|701|1",
        "where (day, id) > (3, 390) order by day, id|391|1",
        "where day > 3 or day = 3 and id > 301 order by day, id|302|1",
        "where state = 1 and id < 900 order by id desc|881|-20"
      })
  void aPageTakesAtMostTwoRoundTripsAnd25Rows(String page, int first, int step) throws Exception {
    for (Costs.Cost cost :
        costsOf("select title from posts " + page + " limit 20", titles(first, step, 20))) {
      assertThat(cost.roundTrips()).as("%s", cost).isEqualTo(shards == 1 ? 1 : 2);
      assertThat(cost.rows()).isBetween(20, 25);
    }
  }

  @Test
  void aLongPageTakesOneRoundTripOnOneShard() throws Exception {
    String query = "select id from posts order by day, id limit 700";
    List<String> page = IntStream.rangeClosed(1, 700).mapToObj(String::valueOf).toList();

    Costs.Cost cost = costs.measure(() -> assertThat(rows(sql, query)).isEqualTo(page));

    assertThat(cost.roundTrips()).as("%s", cost).isLessThanOrEqualTo(shards == 1 ? 1 : 3);
  }

  @Test
  void aPageOfPaddedKeysTakesOneRoundTrip() throws Exception {
    List<String> page = IntStream.range(1234, 1254).mapToObj(String::valueOf).toList();
    for (Costs.Cost cost :
        costsOf(
            "select code::text from codes where code >= '1234' order by codes.code limit 20",
            page)) {
      assertThat(cost.roundTrips()).as("%s", cost).isEqualTo(1);
    }
  }

  @Test
  void aJoinedPageFetchesOnlyWhatTheLimitNeeds() throws Exception {
    String query =
        "select p.title from posts p join users u on u.id = p.author order by p.created desc limit 20";
    for (Costs.Cost cost : costsOf(query, titles(1, 1, 20))) {
      assertThat(cost.roundTrips()).as("%s", cost).isEqualTo(shards == 1 ? 2 : 3);
      assertThat(cost.rows()).isBetween(40, 41);
    }
  }

  @Test
  void aLookupInALocalIndexTakesOneRoundTrip() throws Exception {
    for (String authors : List.of("= 7", "in (7, 9999)")) {
      for (Costs.Cost cost :
          costsOf(
              "select title from posts where author " + authors + " order by id",
              titles(7, 500, 3))) {
        assertThat(cost.roundTrips()).as("%s", cost).isOne();
        assertThat(cost.rows()).isEqualTo(3);
      }
    }
  }

  @Test
  void aLookupInAGlobalIndexTakesOneRoundTripIfAShardOwnsEntryAndRow() throws Exception {
    Set<Integer> seen = new HashSet<>();
    for (int id = 0; id < 12; id++) {

      for (Costs.Cost cost :
          costsOf("select name from users where email = 'u" + id + "'", List.of("name" + id))) {
        assertThat(cost.rows()).isOne();
        seen.add(cost.roundTrips());
      }
    }
    assertThat(seen).isEqualTo(shards == 1 ? Set.of(1) : Set.of(1, 2));
  }

  @Test
  void aLocalIndexNeedsNoTwoPhaseCommit() throws Exception {
    Costs.Cost cost =
        costs.measure(() -> {
          for (int id = 0; id < 12; id++) {
            run(
                sql,
                "insert into tasks values (" + id + ", 0)",
                "update tasks set state = 1 where id = " + id);
          }
        });
    assertThat(cost.calls())
        .filteredOn(Request.CommitOnePhase.class::isInstance)
        .hasSizeGreaterThanOrEqualTo(24);
    assertThat(rows(sql, "select count(*) from tasks where state = 1")).containsExactly("12");
  }

  @Test
  void shardsEvaluateLongRangesOfALocalIndex() throws Exception {
    assertThat(rows(sql, "select count(*), sum(id) from posts where state >= 0"))
        .containsExactly("1500|1125750");
    run(sql, "select bt_index_check('by_author'), bt_index_check('by_state')");
  }
}
