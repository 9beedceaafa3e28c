package io.halcyon.sql.engine.privilege;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `ON CONFLICT DO UPDATE` reaches only the rows that its view shows, as in PostgreSQL 15.20.
/// `answers/hidden-rows.txt` has the other writes through views and policies.
class UpsertThroughViewTest {
  private static final String SCHEMA =
      """
      create role tenant;
      create table plain (id int primary key, team text, token text);
      create table parted (id int primary key, team text, token text) partition by hash (id);
      create table part (token text, team text, id int not null);
      alter table parted attach partition part for values with (modulus 1, remainder 0);
      insert into plain values (1, 'red', 'secret'), (2, 'blue', '7'), (3, null, 'secret');
      insert into parted select * from plain;
      create table teams as select 'blue' as name;
      create view blue as select * from plain where team = 'blue';
      """;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "as select * from plain where team = 'blue'",
        "with (security_barrier) as select * from plain where team = 'blue' with check option",
        "as select token, id, team from blue",
        "as select * from blue where token::int > 0",
        "as select * from plain p where exists (select from teams where name = p.team)",
        "as select * from parted where team in (select name from teams)"
      })
  void aHiddenRowIsNeitherReadNorChanged(String view) {
    SessionRunner sql = new SessionRunner();
    sql.run(SCHEMA);
    sql.run("create view v %s; grant all on v to tenant; set role tenant".formatted(view));
    String upsert =
        "insert into v (id, team, token) values (%d, 'blue', '8') on conflict (id) do %s returning token";

    for (int hidden : new int[] {1, 3}) {
      for (String action :
          new String[] {
            "update set team = 'blue'",
            "update set token = excluded.token",
            "update set token = v.token::int",
            "update set token = '9' where v.token::int > 0",
            "update set token = '9' where false"
          }) {
        assertThat(sql.sqlState(upsert.formatted(hidden, action))).as(action).isEqualTo("55000");
      }
      assertThat(sql.run(upsert.formatted(hidden, "nothing"))).isEmpty();
    }
    assertThat(sql.run(upsert.formatted(2, "update set token = v.token || excluded.token")))
        .containsExactly("78");
    assertThat(sql.run(upsert.formatted(4, "update set token = '9'"))).containsExactly("8");

    sql.run("reset role");
    assertThat(
            sql.run("select * from plain where id = 1 union all select * from parted where id = 1"))
        .containsExactly("1,red,secret", "1,red,secret");
  }
}
