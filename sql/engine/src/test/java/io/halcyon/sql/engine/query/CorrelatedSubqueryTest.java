package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Subqueries that look at the row around them, run for many of these at once or as joins, have the
/// rows that they have when they are run for each. In the queries, `~` ends them: nothing, or what
/// has no effect but on how they can be run.
@Tag("slow")
class CorrelatedSubqueryTest {
  private static final String REMEMBERED = " offset (select 0)";
  private static final String ROW_BY_ROW = " offset 0 * random()::int";

  private static final EngineRunner SQL = new EngineRunner();

  @BeforeAll
  static void tables() {
    SQL.run("create table users (id int primary key, name text, kind int, score numeric)");
    SQL.run("create table orders (id int primary key, user_id bigint, kind int, total numeric)");
    SQL.run("create table items (id int, line int, user_id int, n int, primary key (id, line))");
    SQL.run("create table nobody (user_id int, n int)");
    SQL.run("create index orders_kind on orders (kind)");
    SQL.run(
        "insert into users select i, 'u' || i % 40, case when i % 6 = 0 then null else i % 9 end,"
            + " i % 13 from generate_series(1, 120) i");
    SQL.run(
        "insert into orders select i, case when i % 10 = 0 then null else i * 7 % 160 end,"
            + " case when i % 8 = 0 then null else i % 9 end, i % 50 from generate_series(1, 200) i");
    SQL.run(
        "insert into items select i / 3, i % 3, i % 70, nullif(i % 5, 0)"
            + " from generate_series(1, 200) i");
  }

  private static void isTheSame(String query) {
    List<String> rowByRow = sorted(query.replace("~", ROW_BY_ROW));
    assertThat(sorted(query.replace("~", ""))).as(query).isEqualTo(rowByRow);
    assertThat(sorted(query.replace("~", REMEMBERED))).as(query).isEqualTo(rowByRow);
  }

  private static List<String> sorted(String query) {
    return SQL.run(query).stream().sorted().toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "exists (select 1 from orders o where o.user_id = u.id~)",
        "not exists (select 1 from orders o where o.user_id = u.id~)",
        "not exists (select 1 from orders o where o.kind = u.kind and o.total > 45~)",
        "exists (select * from orders o where o.kind = u.kind and o.total < u.score~)",
        "not exists (select * from orders o where u.kind = o.kind and o.total < u.score~)",
        "exists (select 1 from orders o where o.user_id = u.id limit 1~)",
        "exists (select distinct o.kind from orders o where o.user_id = u.id order by 1~)",
        "exists (select count(*) from orders o where o.user_id = u.id~)",
        "exists (select 1 from nobody o where o.user_id = u.id~)",
        "not exists (select 1 from nobody o where o.user_id = u.id~)",
        "exists (select 1 from orders o join items i on i.user_id = o.user_id and i.n = u.kind"
            + " where o.user_id = u.id~)",
        "exists (select 1 from orders o left join items i on i.user_id = o.user_id"
            + " where o.user_id = u.id and i.n is null~)",
        "exists (select 1 from orders o where o.user_id = u.id and exists"
            + " (select 1 from items i where i.user_id = o.user_id and i.n = o.kind~)~)",
        "not exists (select 1 from items c where c.id = 7 and not exists"
            + " (select 1 from items t where t.user_id = u.id and t.line = c.line~)~)",
        "exists (select 1 from orders o where o.user_id = u.id) and not exists"
            + " (select 1 from items i where i.user_id = u.id and i.n <> u.kind~)",
        "exists (select 1 from orders o where o.user_id > u.id and o.total = 49~)",
        "exists (select 1 from orders o where o.user_id = u.id~) or u.kind = 3",
        "(exists (select 1 from orders o where o.user_id = u.id~)) is false",
        "u.kind in (select o.kind from orders o where o.user_id = u.id~)",
        "u.kind not in (select o.kind from orders o where o.user_id = u.id~)",
        "(u.kind in (select o.kind from orders o where o.user_id = u.id~)) is null",
        "u.kind in (select o.kind + 1 from orders o where o.user_id < u.id~)",
        "(u.kind, 1) in (select o.kind, 1 from orders o where o.user_id = u.id~)",
        "u.score > (select avg(o.total) / 5 from orders o where o.kind = u.kind~)",
        "u.kind > (select count(*) from orders o where o.user_id = u.id~)",
        "u.score = (select min(o.total) from orders o, items i where o.user_id = u.id"
            + " and i.user_id = o.user_id~)",
        "u.kind > all (select o.kind from orders o where o.user_id = u.id~)",
      })
  void aConditionIsTrueForTheSameRows(String condition) {
    isTheSame("select u.id from users u where " + condition);
    isTheSame("select u.id from users u where u.id = 21 and " + condition);
    isTheSame("select u.id, v.id from users u join users v on v.id = u.id + 1 where " + condition);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(select count(*) from orders o where o.user_id = u.id~)",
        "(select coalesce(sum(o.total), -1) + count(o.kind) from orders o where o.user_id = u.id~)",
        "(select count(*) + u.id from orders o where o.user_id = u.id~)",
        "(select count(*) from orders o where o.user_id = u.id having count(*) < 1~)",
        "(select max(o.total) from orders o where o.user_id = u.id and o.kind = u.kind~)",
        "(select count(*) from orders o where o.user_id = u.id group by o.user_id~)",
        "(select o.total from orders o where o.id = u.id~)",
        "array(select o.total from orders o where o.user_id = u.id~)",
        "array(select o.total from orders o where o.user_id = u.id order by 1 desc~)",
        "exists (select 1 from orders o where o.user_id = u.id~)",
        "case when u.id < 50 then (select o.total from orders o where o.id = u.id~) end",
        "(select sum((select count(*) from items i where i.user_id = o.user_id~))"
            + " from orders o where o.kind = u.kind~)",
        "(select string_agg(name, ',' order by id) from users v where v.kind = u.kind and u.id < 9~)",
        "(select u.score + 0.10~)",
        "(select count(*) from orders o where o.user_id = u.id and u.kind > 3~)",
        "(select o.total from orders o where o.id = u.id and u.name = 'u3'~)",
        "(select o.id from orders o where o.user_id = u.id order by o.total desc, o.id limit 1~)",
        "(select o.id from orders o where o.kind = u.kind order by o.total, o.id limit 1~)",
        "(select o.id from orders o where o.kind = u.kind and o.total > 9 order by o.id limit 1~)",
        "(select max(o.id) from orders o where o.user_id = u.id order by 1 limit 1~)",
        "(select n from items i where i.user_id = u.id order by n nulls first, id, line limit 1~)",
        "(select i.line from items i where i.id = u.id order by i.line desc limit 1~)",
        "array(select o.id from orders o where o.kind = u.kind order by o.id desc limit 3~)",
        "array(select o.id + u.id from orders o where o.user_id = u.id order by o.id limit 2~)",
      })
  void aValueIsTheSame(String value) {
    isTheSame("select u.id, " + value + " from users u");
    isTheSame("select u.id, " + value + " from users u where u.id in (3, 21, 21, 24)");
    isTheSame("select u.kind, sum(length((" + value + ")::text)) from users u group by u.kind");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cross join lateral (select o.id, o.total from orders o where o.user_id = u.id~) x",
        "left join lateral (select o.id, o.total from orders o where o.user_id = u.id~) x on x.id > 9",
        "left join lateral (select count(*), json_agg(json_build_array(o.id)) from orders o"
            + " where o.user_id = u.id~) x(id, all_of_them) on true",
        "cross join lateral (select o.id from orders o where o.user_id = u.id order by 1 limit 2~) x",
        "left join lateral (select o.id, o.total * 2 as twice from orders o where o.kind = u.kind"
            + " order by o.total desc, o.id limit 3~) x on x.id > 100",
        "cross join lateral (select y.id from (select o.id, o.total from orders o"
            + " where o.user_id = u.id order by o.total, o.id limit 2~) y where y.total > 9) x",
        "cross join lateral (select i.id, i.line from items i where i.id = u.id and i.user_id = u.id"
            + " order by i.line desc limit 1~) x",
        "left join lateral (select y.n from items i cross join lateral"
            + " (select i.n + max(o.id) as n from orders o where o.user_id = i.user_id~) y"
            + " where i.user_id = u.id~) x on true",
      })
  void aJoinHasTheSameRows(String join) {
    isTheSame("select u.id, x::text from users u " + join);
  }

  @ParameterizedTest
  @ValueSource(strings = {"limit 2 offset 1", "offset 2", "limit 0", "limit 1 offset 100"})
  void aPartOfTheRowsIsTheSame(String part) {
    String query =
        "select u.id, array(select o.id from orders o where o.kind = u.kind order by o.id desc ~),"
            + " array(select count(*) from orders o where o.kind = u.kind ~) from users u";
    String rowByRow = part.contains("offset") ? part + " + 0 * random()::int" : part + ROW_BY_ROW;
    assertThat(sorted(query.replace("~", part))).isEqualTo(sorted(query.replace("~", rowByRow)));
  }

  @Test
  void whatFailsForRowsThatNobodyAsksForDoesNotFail() {
    // Orders of the kind 0 have no user.
    assertThat(
            SQL.run(
                "select u.id, (select sum(1 / o.kind) from orders o where o.kind = u.kind)"
                    + " from users u where u.kind > 0 and u.id < 4"))
        .containsExactly("1,21", "2,0", "3,0");
    assertThatThrownBy(() ->
            SQL.run(
                "select (select sum(1 / o.kind) from orders o where o.kind = u.kind) from users u"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("22012"));
    assertThatThrownBy(
            () -> SQL.run("select (select o.id from orders o where o.kind = u.kind) from users u"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("21000"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select id from users u where exists (select 1 from orders o where o.user_id = u.id~)",
        "select id from users u where not exists"
            + " (select 1 from items i where i.user_id = u.id and i.n <> u.kind~)",
        "select id, (select count(*) from orders o where o.user_id = u.id~) from users u",
        "select id from users u where score < (select avg(o.total) from orders o where o.kind = u.kind~)",
        "select u.id, x.n from users u left join lateral"
            + " (select count(*) as n from orders o where o.user_id = u.id~) x on true",
        "select kind, (select max(o.id) from orders o where o.id < u.kind~) from users u",
      })
  void theyAreNotRunForEachRow(String query) {
    assertThat(requests(query.replace("~", "")))
        .isLessThan(requests(query.replace("~", ROW_BY_ROW)) / 3);
  }

  private static int requests(String query) {
    int before = SQL.storage.requests.get();
    assertThat(SQL.run(query)).isNotEmpty();
    return SQL.storage.requests.get() - before;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "update counters c set n = (select sum(n) from counters d where d.id <= c.id)"
            + " returning id, n, (select n from counters d where d.id = c.id)",
        "delete from counters c"
            + " returning id, (select sum(n) from counters d where d.id <= c.id), n",
        "insert into counters as c select id + 100, n from counters"
            + " returning id - 100, (select sum(n) from counters d where d.id <= c.id - 100),"
            + " (select count(*) from counters d where d.id > 100) + n",
      })
  void changesReadWhatWasThereBeforeThem(String change) {
    SQL.run("drop table if exists counters");
    SQL.run("create table counters (id int primary key, n int)");
    SQL.run("insert into counters select i, i from generate_series(1, 40) i");
    List<String> sums = new ArrayList<>();
    for (int id = 1; id <= 40; id++) {
      sums.add(id + "," + id * (id + 1) / 2 + "," + id);
    }
    assertThat(SQL.run(change)).containsExactlyInAnyOrderElementsOf(sums);
  }
}
