package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What vector searches find and read, on seeded, uniformly distributed vectors.
@Timeout(300)
@Tag("slow")
class VectorIndexTest {
  private static final int ROWS = 5_400;
  private static final int QUERIES = 10;
  private static final String NEAREST = " order by v <-> '[5,-9,20,3,0,7]' limit 10";
  private static final SessionRunner sql = new SessionRunner();

  @BeforeAll
  static void load() {
    Random random = new Random(1);
    sql.run("create table t (id int primary key, n int, v vector(6))");
    sql.run(
        IntStream.range(0, ROWS)
            .mapToObj(id -> "(%d, %d, '%s')".formatted(id, id, vector(random)))
            .collect(Collectors.joining(",", "insert into t values (-1, -1, null),", "")));
    sql.run("create index l2 on t using hnsw (v vector_l2_ops)");
    sql.run("analyze t");
  }

  @AfterEach
  void reset() {
    sql.run("rollback; reset all; drop index if exists other; drop table if exists u");
  }

  private static String vector(Random random) {
    return Arrays.toString(random.ints(6, -1000, 1000).toArray());
  }

  private static List<String> exactly(String query) {
    sql.run("set enable_indexscan = off");
    List<String> rows = sql.run(query);
    sql.run("reset enable_indexscan");
    return rows;
  }

  private static long rowsRead(String query) {
    InMemoryStorage.Counts counts = sql.storage.count();
    sql.run(query);
    return counts.rowsRead + counts.rowsEvaluated;
  }

  @ParameterizedTest
  @CsvSource({
    "hnsw (v vector_cosine_ops), v <=>",
    "hnsw (v vector_l1_ops), v <+>",
    "ivfflat (v vector_ip_ops), v <#>",
    "ivfflat (((v + v)::vector(6))) with (lists = 90), (v + v)::vector(6) <->"
  })
  void aSearchFindsNineOfTenAndReadsAFifthAtMost(String index, String distance) {
    sql.run("create index other on t using " + index);
    sql.run("set ivfflat.probes = 10");
    Random random = new Random(2);
    long found = 0;
    for (int i = 0; i < QUERIES; i++) {
      String query =
          "select n from t order by %s '%s' limit 10".formatted(distance, vector(random));
      found += sql.run(query).stream().filter(exactly(query)::contains).count();
      assertThat(rowsRead(query)).isLessThan(ROWS / 5);
    }
    assertThat(found).isGreaterThanOrEqualTo(9 * QUERIES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select id from t order by '[1,2,3,4,5,6]' <-> v, id limit 3 offset 2",
        "select n from t where id <> 7 order by v <-> (select v from t where id = 7) limit 3",
        "select * from (select id, v <-> '[1,2,3,4,5,6]' d from t order by d limit 5) s where d < 300",
        "select b.id from t a, lateral (select id from t order by v <-> a.v limit 3) b where a.id = 7",
        "deallocate all; prepare p as select * from t order by v <-> $1 limit $2; execute p('[1,2,3,4,5,6]', 3)"
      })
  void usualQueriesUseTheIndex(String query) {
    assertThat(sql.run(query)).isNotEmpty().isEqualTo(exactly(query));
    assertThat(rowsRead(query)).isLessThan(ROWS / 5);
  }

  @ParameterizedTest
  @CsvSource({
    "n % 2 = 0, 10",
    "n % 30 = 0, 10",
    "n % 500 = 0, 10",
    "n < 3, 4",
    "n < -5, 0",
    "false, 0"
  })
  void aFilterDoesNotShortenTheLimit(String filter, int rows) {
    String query = "select id from t where " + filter + NEAREST;
    assertThat(sql.run(query))
        .hasSize(rows)
        .filteredOn(exactly(query)::contains)
        .hasSizeGreaterThanOrEqualTo(Math.min(rows, 9));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "select '1,2'::vector; 22P02",
        "select '[1,,2]'::vector; 22P02",
        "select '[1f]'::vector; 22P02",
        "create index on t using hnsw (v); 42704",
        "create index on t using hnsw (v vector_l2_ops) with (lists = 1); 22023",
        "create index on t using ivfflat (v) with (lists = 0); 22023",
        "alter table t alter v type vector; 22023"
      })
  void badInputIsRefused(String statement, String state) {
    assertThat(sql.ask(statement).error()).extracting("sqlState").isEqualTo(state);
  }

  @Test
  void theBinaryFormIsPgvectors() {
    sql.run("create table u as select '[1,-2]'::vector v; copy u to stdout (format binary)");
    assertThat(HexFormat.of().formatHex(sql.copied.toByteArray()))
        .endsWith("0000000c000200003f800000c0000000ffff");
    sql.toCopy.add(sql.copied.toByteArray());
    sql.run("copy u from stdin (format binary)");
    assertThat(sql.run("table u")).containsExactly("[1,-2]", "[1,-2]");
  }

  @Test
  void aSelectiveKeyIsPreferred() {
    assertThat(sql.run("explain select id from t" + NEAREST).toString())
        .contains("Vector Index Scan using l2");
    assertThat(rowsRead("select id from t where id < 50" + NEAREST)).isLessThan(100);
  }

  @Test
  void settingsBoundTheSearch() {
    String query = "select id from t where n % 2 = 0" + NEAREST;
    long usual = rowsRead(query);
    assertThat(usual).isLessThan(ROWS / 5);
    assertThat(rowsRead("set hnsw.ef_search = 10;" + query)).isLessThan(usual);
    assertThat(rowsRead("set hnsw.max_scan_tuples = 10;" + query)).isGreaterThan(ROWS);
    assertThat(sql.ask("set hnsw.ef_search = 0").error()).extracting("sqlState").isEqualTo("22023");
  }

  @Test
  void aLimitBeyondTheProbedListsIsFilled() {
    sql.run("create index other on t using ivfflat (v vector_cosine_ops)");
    String query = "select id from t order by v <=> '[1,2,3,4,5,6]' limit 300";
    assertThat(sql.run(query)).hasSize(300).doesNotHaveDuplicates();
    assertThat(rowsRead(query)).isLessThan(ROWS / 2);
    assertThat(sql.run("set ivfflat.max_probes = 2;" + query)).isEqualTo(exactly(query));
  }

  @Test
  void aTransactionSeesItsOwnWrites() {
    List<String> before = sql.run("select id from t" + NEAREST);
    sql.run("begin; insert into t values (-2, 0, '[5,-9,20,3,0,7]')");
    sql.run("update t set v = '[5,-9,20,3,0,8]' where id = -1");
    sql.run("delete from t where id = " + before.get(0));
    sql.run("update t set v = '[999,999,999,999,999,999]' where id = " + before.get(1));

    assertThat(sql.run("select id from t" + NEAREST)).startsWith("-2", "-1", before.get(2));
    assertThat(sql.run("rollback; select id from t" + NEAREST)).isEqualTo(before);
  }

  @Test
  void anIndexOfAnEmptyTableIsTrainedOnceThatIsFilled() {
    sql.run("create table u (like t including all)");
    sql.run("create role keeper; alter table u owner to keeper");
    sql.run("insert into u select * from t");
    String query = "select id from u" + NEAREST;
    assertThat(sql.run(query)).isEqualTo(exactly(query));

    sql.run("analyze u");
    String jobs =
        "select status from halcyon_jobs where table_name = 'u' and statement like 'REINDEX%'";
    while (sql.run(jobs).contains("running")) {
      sql.run("select pg_sleep(0.05)");
    }

    assertThat(sql.run("analyze u;" + jobs)).containsExactly("succeeded");
    assertThat(rowsRead(query)).isLessThan(ROWS / 5);
    sql.run("update u set v = v + v where id < 99; delete from u where id > 5300");
    sql.run("select bt_index_check('u_v_idx')");
    sql.run("alter table u alter v type vector(2) using subvector(v, 1, 2)");
    assertThat(rowsRead("select id from u order by v <-> '[1,2]' limit 1")).isLessThan(ROWS / 5);
    sql.run("truncate u; insert into u values (1, 1, '[9,9]')");
    assertThat(sql.run("select id from u order by v <-> '[1,2]' limit 1")).containsExactly("1");
  }

  @Test
  void aPartitionIsSearchedByItsOwnIndex() {
    sql.run("create table u (id int, v vector(6)) partition by range (id)");
    sql.run("create table u1 as select v, id from t");
    sql.run("alter table u attach partition u1 default");
    sql.run("create index on u using hnsw (v vector_l2_ops) with (m = 32)");
    sql.run("reindex index u1_v_idx");
    String query = "select id from u order by v <-> (select v from t where id = 7) limit 1";

    assertThat(sql.run(query)).containsExactly("7");
    assertThat(rowsRead(query)).isLessThan(ROWS / 2);
  }

  @Test
  void policiesHideCandidates() {
    sql.run("begin; create role reader; grant select on t to reader");
    sql.run("alter table t enable row level security; create policy odd on t using (n % 2 = 1)");
    sql.run("set local role reader");

    assertThat(sql.run("select id % 2 from t" + NEAREST)).hasSize(10).containsOnly("1");
    assertThat(rowsRead("select id from t" + NEAREST)).isLessThan(ROWS / 5);
  }

  @Test
  void shardsRankAnExactSearch() {
    sql.run(
        "create table u as select i, array_fill(i, '{128}')::vector v from generate_series(1, 2000) i");
    sql.storage.evaluatedPages.clear();

    assertThat(sql.run("select i from u order by v <-> array_fill(77, '{128}')::vector limit 1"))
        .containsExactly("77");
    assertThat(sql.storage.evaluatedPages).isNotEmpty().allMatch(bytes -> bytes < 2 * 512);
  }

  @Test
  void aUsersTypeOrFunctionOfTheSameNameKeepsItsMeaning() {
    SessionRunner own = new SessionRunner();
    own.run("create domain vector as float8[]");
    own.run(
        "create function l2_distance(a vector, b vector) returns float8 language sql as 'select b[1] - a[1]'");
    own.run("create view w as select l2_distance('{1}'::vector, '{3}'::vector)");
    assertThat(own.run("select * from w")).containsExactly("2");
    own.run("create table d (vector int check (vector > 0))");
    assertThat(own.run("select extname from pg_extension")).containsExactly("plpgsql");
  }
}
