package io.halcyon.sql.engine.privilege;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.Test;

class DropExtensionTest {
  private final SessionRunner sql = new SessionRunner();

  @Test
  void cascadesOnlyToTheObjectsOfTheRole() {
    sql.run("create table t (name citext); create role r; grant create on schema public to r");
    sql.run("set role r; create extension citext; create table own (h hstore)");

    assertThat(sql.sqlState("drop extension citext")).isEqualTo("2BP01");
    assertThat(sql.sqlState("drop extension citext cascade")).isEqualTo("42501");
    sql.run("drop extension hstore cascade");
    assertThat(sql.sqlState("select h from own")).isEqualTo("42703");
    assertThat(sql.run("reset role; select name from t")).isEmpty();
  }
}
