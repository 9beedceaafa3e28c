package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What shards evaluate gives what the router would have given.
@Tag("slow")
class PushdownTest {
  private static final EngineRunner SQL = new EngineRunner();

  @BeforeAll
  static void table() {
    SQL.run(
        "create table readings (id int primary key, kind text, amount numeric(10,2), big bigint,"
            + " seen timestamptz, ratio double precision, flag bool, tags text[], note text)");
    SQL.run(
        "insert into readings select i, case when i % 7 = 0 then null else 'k' || i % 5 end,"
            + " (i * 37 % 1000) / 10.0, i::bigint * 4000000000, '2024-01-01Z'::timestamptz"
            + " + i * interval '1 minute', i / 3.0, case when i % 11 = 0 then null else i % 2 = 0 end,"
            + " array['a' || i % 3], repeat('x', i % 13) from generate_series(1, 3000) i");
    SQL.run("alter table readings add column later int default 5");
    SQL.run("alter table readings drop column note");
    SQL.run("create type level as enum ('low', 'high')");
    SQL.run(
        "alter table readings add column grade level default 'high', add column grades level[]");
    SQL.run("create domain share as int default 3 check (value < 10)");
    SQL.run("create domain top as level check (value = 'high')");
    SQL.run("alter table readings add column part share, add column best top default 'high'");
    SQL.run("update readings set grade = 'low', grades = '{low,high}' where id % 3 = 0");
    SQL.run("create index readings_kind on readings (kind, amount)");
  }

  private static void isTheSame(String query) {
    SQL.storage.evaluates = true;
    List<String> there = SQL.run(query).stream().sorted().toList();
    SQL.storage.evaluates = false;
    List<String> here = SQL.run(query).stream().sorted().toList();
    SQL.storage.evaluates = true;
    assertThat(there).as(query).isEqualTo(here);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from readings",
        "select id, tags from readings where amount > 50 and kind is not null",
        "select kind, amount from readings where kind like 'k%' and upper(kind) <> 'K3'",
        "select id from readings where seen > '2024-01-02 12:00Z' and not flag",
        "select id from readings where id = any('{7,700,2900}') or ratio between 10 and 11",
        "select id from readings where case when flag then amount else id end > 900",
        "select id from readings where tags = array['a1'] and coalesce(kind, 'none') = 'none'",
        "select id from readings where exists (select 1 where readings.id % 1000 = 5)",
        "select id, later from readings where later = 5 and id > 2990",
        "select count(*), count(kind), sum(id), sum(big), avg(amount), min(seen), max(kind),"
            + " bool_and(flag), stddev(amount) from readings",
        "select kind, count(*), sum(amount), max(tags[1]) from readings group by kind",
        "select id % 10, count(*) filter (where flag), min(ratio) from readings group by 1",
        "select flag, kind, avg(id) from readings where id > 100 group by flag, kind having avg(id) > 5",
        "select sum(ratio), string_agg(kind, ',') from readings where id < 2000",
        "select count(distinct kind) from readings",
        "select count(*) from (select id + 1 as n from readings where flag) x where n > 1500",
        "select id, grade, grades from readings where grade = 'low' and id > 1000",
        "select grade, count(*), max(grade), min(amount) from readings group by grade",
        "select id, part, best from readings where part + 1 = 4 and best = 'high' and id > 2000",
        "select part, count(*), min(best) from readings group by part",
        "select id from readings where id % 100 in (select id from readings where id < 4)",
        "select id from readings where kind not in (select kind from readings where id < 3)",
        "select id from readings where kind not in (select kind from readings where id < 9)",
        "select count(*) from readings where amount > (select avg(amount) from readings)",
        "select id from readings where grade in (select grade from readings where id = 3)",
        "select id from readings where id > 0 or id = (select id from readings)",
        "select id from readings where kind in ('k1', null, 'k2') is null",
        "select id from readings where id % 1000 = 999 and id > 2000 limit 1",
        "select count(*) from readings where false",
        "select id from readings where hashtext(kind) % 2 = 0 and hashtextextended(kind, id) > 0",
        "select id from readings where upper(kind) > 'k2' collate \"en_US\"",
        "select min(kind collate \"en_US\") from readings group by upper(kind) collate \"en_US\"",
        "select id from readings where point(id, ratio) <-> '(9,3)' < 5 or amount::money > '99'",
        "select id from readings where hstore(kind, 'v') ? 'k1' and soundex(kind) = 'K000'",
        "select id from readings where array[id, 1]::vector <-> '[5,1]' < 3",
        "select id from readings where xml_is_well_formed_content('<' || kind || '/>')",
        "select max(later), count(*) from readings where kind = 'k1'",
        "select a.kind, count(*) from readings a join readings b on a.id = b.id + 1 group by a.kind",
      })
  void aQueryHasTheSameRows(String query) {
    isTheSame(query);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from readings order by amount desc, id limit 7",
        "select id from readings where flag order by kind nulls first, big desc limit 5 offset 420",
        "select id from readings order by flag desc, amount * id, id limit 1000",
        "select id from readings order by grade, tags desc, ratio desc limit 3",
        "select id from readings where exists (select 1 where id % 500 = 1) order by -id limit 4",
        "select id from readings where (random() < 2 and id % 50 = 0) order by -id limit 40",
        "select * from (select id, amount from readings order by -id limit 90) x"
            + " where amount > 50 order by amount limit 3",
        "select * from (select id, -id as n from readings order by amount) x order by n limit 3",
        "select a.id from readings a join readings b on b.id = a.id * 2 order by -a.id limit 3",
        "select id from readings where id in (select id * 2 from readings) order by -id limit 30",
        "select distinct kind from readings order by kind desc limit 3",
        "select id, rank() over (order by id) from readings order by -id limit 2",
        "select id from readings order by -id limit 0",
      })
  void theFirstRowsAreTheSame(String query) {
    isTheSame(query);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from readings order by amount desc, seen limit 1",
        "select * from readings where id % 1000 in (select id from readings where id < 2)",
        "select * from readings where big = 2999::bigint * 4000000000 limit 1",
      })
  void rowsThatNobodyWantsStayAtTheShards(String query) {
    SQL.storage.evaluatedPages.clear();

    SQL.run(query);

    assertThat(SQL.storage.evaluatedPages).isNotEmpty().allMatch(bytes -> bytes < 400);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select length(t) from wide",
        "select count(*) from wide group by t",
        "select length(t) from (select t from wide order by -id limit 900) x",
      })
  void pagesOfLargeRowsFitIntoAMessage(String query) {
    EngineRunner sql = new EngineRunner();
    sql.run("create table wide (id int primary key, t text)");
    sql.run(
        "insert into wide select i, i || repeat('x', case when i > 640 then 300000 else 0 end)"
            + " from generate_series(1, 700) i");

    assertThat(sql.run(query)).hasSize(700);

    assertThat(sql.storage.evaluatedPages).isNotEmpty().allMatch(bytes -> bytes < 12 << 20);
  }

  @Test
  void randomConditionsHaveTheSameRows() {
    Random random = new Random(20);
    List<String> atoms =
        List.of(
            "id %% %d = 1",
            "amount > %d",
            "kind = 'k%d'",
            "flag",
            "ratio < %d",
            "kind is null",
            "big / 4000000000 < %d",
            "length(kind) = %d",
            "later <> %d",
            "tags[1] = 'a%d'");
    for (int i = 0; i < 60; i++) {
      StringBuilder condition = new StringBuilder();
      for (int part = 0; part < 3; part++) {
        String atom = atoms.get(random.nextInt(atoms.size()));
        condition
            .append(part == 0 ? "" : random.nextBoolean() ? " and " : " or ")
            .append(random.nextInt(4) == 0 ? "not " : "")
            .append("(")
            .append(atom.contains("%") ? atom.formatted(1 + random.nextInt(9)) : atom)
            .append(")");
      }
      isTheSame("select id from readings where " + condition);
      isTheSame(
          "select kind, count(*), sum(amount) from readings where " + condition + " group by kind");
    }
  }

  @Test
  void whatFailsAtAShardFailsTheStatement() {
    assertThatThrownBy(() -> SQL.run("select count(*) from readings where 1 / (id - 2500) > 0"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("22012"));
  }

  @Test
  void aTransactionSeesWhatItHasWrittenItself() {
    assertThat(
            SQL.block(
                "update readings set kind = 'mine' where id > 2900",
                "select count(*) from readings where kind = 'mine'"))
        .containsExactly("100");
    SQL.run("update readings set kind = 'k' || id % 5 where id > 2900");
  }

  /// Three nodes of 256 MB ended of the first.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "select count(*) from (select from many group by s || repeat('x', 6000)) g",
        "select count(*) from (select from many group by lpad(s, 6000)) g",
        "select count(*) from (select max(rpad(s, 6000)) from many group by s) g"
      })
  void groupsThatAreMuchLargerThanTheirRowsAreLeftToTheRouter(String query) {
    SessionRunner sql = new SessionRunner();
    sql.run("create table many as select g::text as s from generate_series(1, 2000) g");
    assertThat(sql.run(query)).containsExactly("2000");
    assertThat(sql.storage.evaluatedPages).isNotEmpty().allMatch(bytes -> bytes < 100_000);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "seen = any(array[date '2024-01-01'])",
        "seen is not distinct from day",
        "nullif(seen, day) is null"
      })
  void whatGoesByTheSessionsTimeZoneIsNeitherForShardsNorForIndexes(String condition) {
    SessionRunner sql = new SessionRunner();
    sql.run("set time zone 'Asia/Tokyo'");
    sql.run("create table z (id int primary key, seen timestamptz, day date)");
    sql.run("insert into z select i, '2024-01-01', '2024-01-01' from generate_series(1, 3000) i");

    assertThat(sql.run("select count(*) from z where " + condition)).containsExactly("3000");
    assertThat(sql.ask("create index on z (id) where " + condition).error())
        .extracting(error -> error.sqlState())
        .isEqualTo("42P17");
  }

  @ParameterizedTest
  @CsvSource({
    "'''UTC''', true",
    "'''America/New_York''', true",
    "'''Australia/Lord_Howe''', true",
    "'''+05:45''', true",
    "-3.5, true",
    "'''AAA3BBB,M3.2.0,M11.1.0''', false"
  })
  void shardsEvaluateInTheSessionsTimeZone(String zone, boolean pushed) {
    SessionRunner sql = new SessionRunner();
    sql.run("create table z (id int primary key, seen timestamptz, day date)");
    sql.run(
        "insert into z select i, timestamptz '2024-03-09Z' + i * interval '71 s', date '2024-03-10'"
            + " from generate_series(1, 3000) i");
    sql.run("insert into z values (0, 'infinity', null), (-1, null, null)");
    sql.run("set time zone " + zone);

    for (String query :
        List.of(
            "select date_trunc('day', seen), count(*) from z group by 1 order by 1",
            "select seen::date, max(extract(hour from seen)), min(date_part('timezone', seen)),"
                + " max(seen + interval '1 day'), min(seen::time), max(seen::timestamp),"
                + " min(day::timestamptz), count(*) filter (where seen < day)"
                + " from z group by 1 order by 1",
            "select count(*) from z where seen::date = '2024-03-10' and seen - interval '1 day'"
                + " >= timestamp '2024-03-09 03:00'",
            "select id from z order by seen::time desc, id limit 3")) {
      sql.storage.evaluates = false;
      List<String> expected = sql.run(query);
      sql.storage.evaluates = true;
      assertThat(bytesFromShards(sql, query, expected) < 3_000).as(query).isEqualTo(pushed);
    }
  }

  private static long bytesFromShards(SessionRunner sql, String query, List<String> expected) {
    sql.storage.evaluatedPages.clear();
    assertThat(sql.run(query)).as(query).isEqualTo(expected);
    return sql.storage.evaluatedPages.stream().mapToLong(bytes -> bytes).sum();
  }

  @Test
  void aConstantThatCannotBeSentIsLeftToTheRouter() {
    SQL.run("create table docs as select jsonb_build_object('a', id) as doc from readings");

    isTheSame("select count(*) from docs where doc @? '$.a ? (@ > 2990)'");
  }

  @Test
  void anExpressionThatIsTooDeepForShardsIsLeftToTheRouter() {
    for (int depth = 195; depth < 205; depth++) {
      isTheSame("select count(*) from readings where id" + " + id".repeat(depth) + " > 0");
    }
  }
}
