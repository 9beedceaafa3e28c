package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A volatile function in the source of an insert sees the earlier rows. The answers are those of
/// PostgreSQL 15.
class ObservedInsertsTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void createTables() {
    sql.run(
        """
        create table t (id int primary key);
        create table s (id int primary key);
        create table other (id int primary key);
        insert into s select generate_series(1, 5);
        create function n() returns int language sql as 'select count(*)::int from t';
        create function n(int) returns int language plpgsql as 'begin return n(); end';
        create function before() returns int stable language sql as 'select count(*)::int from t';
        create function others() returns int language sql as 'select count(*)::int from other'
        """);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          select g from generate_series(1, 5) g where n() < 2              | 1 2
          select id from s where n(id) < 2                                 | 1 2
          select id from s where id > 1 and n(id) < 2 on conflict do nothing | 2 3
          select (select 10 * n(id)) from s where id < 4                   | 0 10 20
          select id from s where exists (select where n(id) < 2)           | 1 2
          select 10 * x from s, n(id) x where id < 4                       | 0 10 20
          select 10 * n() from s where n(id) < 3                           | 0 10 20
          select 7 union all select 10 * n()                               | 7 10
          select a.id from s a join s b using (id) where n(a.id + b.id) < 2 | 1 2
          select id + x from s, n() x where id < 4                         | 1 2 3
          select id from s where id < 4 and id > (select n())              | 1 2 3
          select id from s where id < 3 and others() = 0 and not exists (table t) | 1 2
          select id from s where n(id) < 2 and not exists (select from t where t.id = s.id) | 1 2
          select id from s where n(id) < 2 and before() = 0                | 1 2
          select id from s where id < 3 and others() = before()            | 1 2
          select unnest(array[n()]) from s where id < 4                    | 0 1 2
          select generate_series(n(), 0 + n()) from s where id < 4         | 0 1 2
          select id from s where id = 1 and n() = 0 and not exists (table t) | 1
          """)
  void itSeesThem(String source, String rows) {
    sql.run("insert into t " + source);

    assertThat(String.join(" ", sql.run("select id from t order by id"))).isEqualTo(rows);
  }
}
