package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.engine.EarlierForms;
import io.halcyon.sql.engine.SessionRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which tables have key blocks, and that they change no result. The storage checks that each scan
/// names the tokens of the keys that it reads.
class KeyBlocksTest {
  private static final List<String> PREDICATES =
      List.of(
          "true",
          "id = $",
          "id in ($, $, $)",
          "id > $",
          "id >= $",
          "id < $",
          "id <= $",
          "id between $ and $",
          "id > $ and id < $ and k = 1",
          "k = 2 and id >= $",
          "k = 0 and id = $",
          "tags @> array[1] and id = $",
          "tags @> array[2] and id > $");
  private static final List<String> STATEMENTS =
      List.of(
          "select id, k from @ where ? order by id",
          "select id, k from @ where ? order by id limit 20",
          "select id from @ where ? order by id desc limit 20",
          "select id, v from @ where ? order by id desc limit 3 for update skip locked",
          "select id, v from @ where ? order by k, id limit 150",
          "select count(*), min(id), max(id), sum(v) from @ where ?",
          "with u as (update @ set v = v + 1 where ? returning id) select count(*) from u",
          "delete from @ where id in (select id from @ where ? order by id limit 30)",
          "update @ set id = $ where id = (select min(id) from @ where ?)",
          "insert into @ values ($, 0, 0) on conflict (id) do update set v = -1 returning v");

  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void spread() {
    sql.run("set default_table_placement = spread");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | create table t (id smallint primary key)
          true  | create table t (id serial primary key, k int)
          true  | create domain d as bigint; create table t (id d primary key)
          true  | create table t (id int primary key) distribute by (id); alter table t set (key_blocks)
          true  | create table t (id int primary key) with (key_blocks = off); alter table t reset (key_blocks)
          true  | create table t (id int primary key) with (placement = auto); alter table t set (placement = spread)
          true  | create table s (id int primary key); create table t (like s including all)
          true  | create table t (id int); alter table t add primary key (id)
          true  | create table t as select 1 as id where false; alter table t add primary key (id)
          true  | create table t (id numeric primary key); alter table t alter id type int
          true  | create table t (id int primary key) partition by range (id); create table p partition of t default
          true  | set default_key_blocks = off; create table t (id int primary key) with (key_blocks)
          false | set default_key_blocks = off; create table t (id int primary key)
          false | set default_key_blocks = off; create table t (id int primary key); alter table t set (placement = colocated); alter table t set (placement = spread)
          false | create table t (id numeric primary key)
          false | create table t (id int, n int default 0, primary key (id, n))
          false | create table t (id int primary key) distribute by (id)
          false | create table t (id int primary key) with (key_blocks = off)
          false | create table t (id int primary key); alter table t set (key_blocks = false)
          false | create table t (id int primary key) distribute by (id); alter table t reset (key_blocks)
          false | create table s (id int primary key) distribute by (id); create table t (like s including all)
          false | create table t (id int) with (key_blocks = off); alter table t add primary key (id)
          false | create table t (id int primary key); alter table t alter id type numeric
          false | create table t (id int primary key); alter table t drop constraint t_pkey
          false | create table t (id int primary key) partition by range (id) with (key_blocks = off); create table p partition of t default
          false | create table t (id int primary key) partition by range (id) distribute by (id); create table p partition of t default
          false | create table t (id int primary key) partition by range (id); create table p partition of t default; alter table t set (key_blocks = off)
          """)
  void aSingleIntegerKeyHasBlocksUnlessDeclaredOtherwise(boolean blocks, String definition) {
    sql.run(definition);

    assertThat(tokensOfNewRows()).isEqualTo(blocks ? 3 : 600);
  }

  @Test
  void tablesOfAnEarlierVersionKeepTheirTokensUntilTheyAskForBlocks() {
    sql.run("create table t (id int primary key) with (placement = spread)");
    EarlierForms.withoutFields(sql.storage, "t", "keyBlocks", "placement");

    sql.run(
        "alter table t alter id type bigint; truncate t; alter table t set (placement = spread)");
    assertThat(tokensOfNewRows()).isEqualTo(600);

    for (String placement : List.of("colocated", "spread")) {
      sql.run("alter table t set (placement = %s)".formatted(placement));
      assertThat(sql.run("select id from t where id = 300")).containsExactly("300");
    }
    sql.run("delete from t");
    assertThat(tokensOfNewRows()).isEqualTo(600);

    sql.run("delete from t; alter table t set (key_blocks = on)");
    assertThat(tokensOfNewRows()).isEqualTo(3);
  }

  @Test
  void onlyADeclaredParameterIsShownAndOnlyValidOnesAreAccepted() {
    sql.run("create table a (id int primary key); create table b (id int) with (key_blocks = off)");

    String labels = "select objname, label from pg_seclabels";
    assertThat(sql.run(labels)).containsExactly("b,key_blocks=off");
    sql.run("alter table b set (placement = spread)");
    assertThat(sql.run(labels)).containsExactly("b,key_blocks=off, placement=spread");
    assertThat(sql.run("select relname from pg_class where reloptions is not null")).isEmpty();
    sql.run("security label for halcyon on table a is 'key_blocks=off, placement=spread'");
    assertThat(sql.run(labels)).contains("a,key_blocks=off, placement=spread");
    assertThat(sql.sqlState("security label for halcyon on table a is 'spread'"))
        .isEqualTo("42601");
    assertThat(sql.sqlState("security label for halcyon on table a is 'x=1'")).isEqualTo("22023");
    assertThat(sql.notices).isEmpty();
    assertThat(sql.sqlState("alter table a set (key_blocks = 7)")).isEqualTo("22023");
    sql.run("alter table b set (key_blocks = on)");
    assertThat(sql.notices).singleElement().asString().contains("one integer column");
    sql.run("create role guest; grant all on a to guest; set role guest");
    assertThat(sql.sqlState("alter table a set (key_blocks = off)")).isEqualTo("42501");
  }

  @Test
  void localIndexesShareTheBlocksOfTheirRowsAndGlobalOnesHaveNone() {
    sql.run(
        """
        create table t (id int primary key, k int, tags int[] default '{1}');
        create index on t (k) with (local); create unique index on t (k, id);
        create index on t using gin (tags)
        """);
    assertThat(tokensOfNewRows()).isEqualTo(3);

    sql.run("delete from t; alter table t add n int generated always as (id) stored unique");
    assertThat(tokensOfNewRows()).isEqualTo(3 + 600);
  }

  @Test
  void shardsDeriveTheKeysOfRowsFromIndexEntries() {
    sql.run("create table t (id bigint primary key, k int unique, v int)");
    sql.run("insert into t values (-7, 1, 2)");
    List<byte[]> derived = new ArrayList<>();
    sql.storage.joinedRows = derived;

    assertThat(sql.run("select v from t where k = 1")).containsExactly("2");

    assertThat(derived).singleElement().matches(sql.storage.committed()::containsKey);
  }

  @Test
  void rowsSurviveEachRewriteBetweenLayouts() {
    sql.run(
        """
        create table t (id int primary key, k int, v text);
        create table child (id int references t);
        create index on t (k) with (local);
        insert into t select i, i % 7, i from generate_series(-300, 300) i;
        update t set v = repeat(md5(v), 40000) where id = 255
        """);
    String query = "select id, md5(v) from t where k = 3 and id >= -260 order by id limit 90";
    List<String> expected = sql.run(query);

    for (String action :
        List.of(
            "set (key_blocks = off)",
            "set (key_blocks = on)",
            "alter id type bigint",
            "set (placement = colocated)",
            "set (key_blocks = off), set (placement = spread)",
            "reset (key_blocks), alter id type smallint",
            "drop constraint t_pkey cascade",
            "add primary key (id)")) {
      sql.run("alter table t " + action);
      assertThat(sql.run(query)).as(action).isEqualTo(expected);
      assertThat(sql.run("select length(v) from t where id = 255")).containsExactly("1280000");
      assertThat(sql.sqlState("insert into child values (256)")).as(action).isNull();
    }
    assertThat(sql.sqlState("insert into t values (256)")).isEqualTo("23505");
  }

  @Test
  void aChangeRecordHasTheTokenOfItsRows() {
    sql.run("create table t (id int primary key); create publication p for table t");
    List<byte[]> written = new ArrayList<>();
    sql.storage.committing = written::add;

    sql.run("insert into t values (300), (301)");

    assertThat(written).hasSize(3);
    assertThat(written.stream().mapToLong(StoredKey::token).distinct()).hasSize(1);
  }

  @Test
  void theIndexOfAnExclusionConstraintKeepsWholeShardKeys() {
    sql.run(
        """
        create extension btree_gist;
        create table t (id int primary key, r int4range, exclude using gist (id with =, r with &&));
        insert into t values (1, '[1,5)'), (2, '[1,5)')
        """);

    assertThat(sql.run("select id from t where id = 2 and r && '[2,3)'")).containsExactly("2");
    assertThat(sql.sqlState("insert into t values (3, '[1,5)')")).isNull();
  }

  @SeededTest(runs = 20)
  void blocksChangeNoResult(RandomGenerator random) {
    int bits = 16 << random.nextInt(3);
    for (String table : List.of("blocked", "plain")) {
      sql.run(
          """
          create table @ (id int%d primary key, k int, v int, tags int[]) with (key_blocks = %s);
          create index on @ (k, id); create index on @ (id desc) include (k);
          create index on @ using gin (tags)
          """
              .formatted(bits / 8, table.equals("blocked"))
              .replace("@", table));
    }
    for (int i = 0; i < 4; i++) {
      both(
          """
          insert into @ select id, abs(id %% 3), 0, array[abs(id %% 5)::int]
          from (select %s::numeric + i * %d from generate_series(-150, 150) i) g (id)
          where id between -(2::numeric ^ %d) and 2::numeric ^ %<d - 1 on conflict do nothing
          """
              .formatted(value(random, bits), random.nextBoolean() ? 1 : 37, bits - 1));
    }
    if (random.nextBoolean()) {
      sql.run("analyze");
    }
    sql.run("begin");
    for (int i = 0; i < 60; i++) {
      String statement =
          STATEMENTS
              .get(random.nextInt(STATEMENTS.size()))
              .replace("?", PREDICATES.get(random.nextInt(PREDICATES.size())));
      while (statement.contains("$")) {
        statement = statement.replaceFirst("\\$", value(random, bits));
      }
      both(statement);
      if (random.nextInt(10) == 0) {
        sql.run("commit; begin");
      }
    }
    both("select * from @ order by id");
  }

  private void both(String statement) {
    assertThat(outcome(statement.replaceAll("@(?!>)", "blocked")))
        .as(statement)
        .isEqualTo(outcome(statement.replaceAll("@(?!>)", "plain")));
  }

  /// A changed key may be a duplicate, or out of range.
  private List<String> outcome(String statement) {
    if (!statement.startsWith("update") && !statement.contains("do update")) {
      return sql.run(statement);
    }
    sql.run("savepoint s");
    String state = sql.sqlState(statement);
    sql.run(state == null ? "release s" : "rollback to s");
    return state == null ? List.of() : List.of(state);
  }

  private static String value(RandomGenerator random, int bits) {
    long max = Long.MAX_VALUE >> (Long.SIZE - bits);
    long centre = new long[] {0, 0, -256, 512, max, -max - 1}[random.nextInt(6)];
    return "(%d)"
        .formatted(
            centre + (random.nextBoolean() ? random.nextInt(-1, 2) : random.nextInt(-300, 300)));
  }

  /// Inserts the keys 0 to 599 into `t`, and returns the number of shard keys that they get.
  private long tokensOfNewRows() {
    List<byte[]> written = new ArrayList<>();
    sql.storage.committing = written::add;
    sql.run("insert into t (id) select generate_series(0, 599)");
    sql.storage.committing = _ -> {};
    assertThat(sql.run("select count(*) from t where id between 250 and 260"))
        .containsExactly("11");
    return written.stream().mapToLong(StoredKey::token).distinct().count();
  }
}
