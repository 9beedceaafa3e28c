package io.halcyon.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What must not depend on a session's `DateStyle`. The styles themselves are recorded answers.
class DateStyleTest {
  private final SessionRunner session = new SessionRunner();

  @Test
  void storedExpressionsKeepTheirValues() {
    session.run(
        """
        set datestyle = german;
        create table t (d date default '03.02.2001' check (d < '04.02.2001')) partition by range (d);
        create table p partition of t for values from ('02.02.2001') to ('05.02.2001');
        create view v as select d from t where d = '03.02.2001'
        """);
    session.run("set datestyle = 'iso, mdy'; insert into t default values");

    assertThat(session.run("table v")).containsExactly("2001-02-03");
  }

  @Test
  void generatedColumnsAreWrittenInTheWritersStyle() {
    session.run(
        """
        create extension hstore;
        create type pair as (d date);
        create function shown(date) returns text immutable language sql as 'select $1::text';
        create table a (d date, g text generated always as (shown(d)) stored);
        create table b (p pair, g text generated always as (hstore(p) -> 'd') stored)
        """);
    session.run("set datestyle = german");
    session.run("insert into a values ('2001-02-03'); insert into b values ('(2001-02-03)')");

    assertThat(session.run("select a.g, b.g from a, b")).containsExactly("03.02.2001,03.02.2001");
  }

  @Test
  void aScanThatShardsFilterUsesTheSessionsStyle() {
    session.run("create table t as select date '2001-02-03' d from generate_series(1, 6000)");
    session.run("set datestyle = german");

    assertThat(
            session.run("select count(*) from t where d::text = '03.02.2001' and d || '' ~ '^03'"))
        .containsExactly("6000");
  }

  @ParameterizedTest
  @ValueSource(strings = {"alter role ann", "alter function f"})
  void onlyIsoCanBeStored(String alter) {
    session.run("create role ann; create function f() returns int return 1");
    session.run(alter + " set datestyle = 'iso, dmy'");

    assertThatThrownBy(() -> session.run(alter + " set datestyle = german"))
        .hasMessageContaining("other than ISO");
  }
}
