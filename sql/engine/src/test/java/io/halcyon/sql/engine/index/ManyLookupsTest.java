package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Many values that are looked up in an index that is not unique take few requests, whatever asks
/// for them, and the rows are those that are there.
class ManyLookupsTest {
  private final EngineRunner engine = new EngineRunner();

  @BeforeEach
  void tables() {
    engine.run("create table users (id int primary key, name text)");
    engine.run("insert into users select i, 'u' || i from generate_series(1, 1500) i");
    engine.run(
        "create table orders (id int primary key, user_id int references users, created int)");
    engine.run(
        "insert into orders select i, case when i % 7 > 0 then 1 + i * 3 % 1000 end, i * 37 % 1000"
            + " from generate_series(1, 6000) i");
    engine.run("create index orders_user on orders (user_id, created)");
    engine.run("analyze users");
    engine.run("analyze orders");
  }

  private int requests(String... statements) {
    int before = engine.storage.requests.get();
    engine.block(statements);
    return engine.storage.requests.get() - before;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select count(*) from users u join orders o on o.user_id = u.id + 0 where u.id <= 60",
        "select count(*) from orders where user_id in (1, 2, 3, 5, 7, 8, 9, 11, 12, 13, 15, 16, 17,"
            + " 19, 20, 21, 23, 24, 25, 27, 28, 29, 31, 32, 33, 35, 36, 37, 39, 40, 41, 43, 44, 45)",
        "select count(*) from users u where u.id <= 60"
            + " and exists (select 1 from orders o where o.user_id = u.id and o.id > 5)",
        "select sum((select count(*) from orders o where o.user_id = u.id)) from users u where u.id <= 60",
        "select count(x.id) from users u, lateral (select o.id, o.created from orders o"
            + " where o.user_id = u.id order by o.created desc limit 2) x where u.id <= 60",
        "select count((select o.id from orders o where o.user_id = u.id order by o.created limit 1))"
            + " from users u where u.id <= 60",
      })
  void theyAreAskedForTogether(String query) {
    engine.storage.evaluates = false;
    engine.storage.rangesPage = 1_000;
    assertThat(requests(query)).isLessThan(20);
    List<String> together = engine.run(query);
    engine.run("drop index orders_user");
    assertThat(engine.run(query)).isEqualTo(together);
  }

  @Test
  void onlyTheFirstRowsOfEachAreRead() {
    engine.storage.rangesPage = 1_000;
    String query =
        "select count(*) from users u, lateral (select o.id, o.created from orders o"
            + " where o.user_id = u.id order by o.created desc limit ~) x where u.id <= 60";
    int before = engine.storage.rowsRead.get();
    engine.run(query.replace("~", "1"));
    int first = engine.storage.rowsRead.get() - before;
    engine.run(query.replace("~", "1000"));
    assertThat(first).isLessThan((engine.storage.rowsRead.get() - before - first) / 3);
  }

  @Test
  void theOthersAreNotReadEitherWhereTheFirstMustBeSearchedFor() {
    engine.run("create table events (id int primary key, kind int, n int)");
    engine.run("insert into events select i, i % 5, i % 4 from generate_series(1, 2000) i");
    engine.run("create index events_kind on events (kind, id)");
    engine.run("analyze events");
    String newest =
        "select i, (select e.id from events e where e.kind = i and e.n > 1 order by e.id desc limit 1)"
            + " from generate_series(0, 4) i";

    assertThat(requests(newest)).isLessThan(20);
    assertThat(engine.run(newest))
        .containsExactly("0,1995", "1,1991", "2,1987", "3,1998", "4,1999");
  }

  @Test
  void thoseWhoReferToManyRowsAreLookedForTogether() {
    assertThat(requests("delete from users where id > 1400")).isLessThan(40);
    assertThatThrownBy(() -> engine.run("delete from users where id > 990"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("23503"))
        .hasMessageContaining("\"users\" violates foreign key constraint \"orders_user_id_fkey\"");
    assertThat(engine.run("select count(*) from users")).containsExactly("1400");
  }

  @Test
  void whatIsDoneToThemIsDoneTogether() {
    engine.run("create table parts (a int, b int, n int, primary key (a, b))");
    engine.run("insert into parts select i % 3, i, i from generate_series(1, 90) i");
    engine.run(
        "create table gone (a int, b int, foreign key (a, b) references parts on delete cascade)");
    engine.run(
        "create table freed (id int primary key, a int, b int,"
            + " foreign key (a, b) references parts on delete set null (b))");
    engine.run("insert into gone select a, b from parts");
    engine.run("insert into freed select b, a, b from parts");
    engine.run("create index gone_parts on gone (a, b)");
    engine.run("create index freed_parts on freed (a, b)");

    assertThat(requests("delete from parts where a = 1")).isLessThan(60);
    engine.run("delete from parts where b in (2, 3)");

    assertThat(engine.run("select count(*), sum(b) from gone")).containsExactly("58,2755");
    assertThat(engine.run("select count(*), count(a), sum(b) from freed"))
        .containsExactly("90,90,2755");
  }
}
