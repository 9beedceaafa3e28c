package io.halcyon.sql.ddl.routine;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.Test;

/// Calls and bodies are stored as text, and must keep their meaning when they are bound again.
class StoredCallsTest {
  private final SessionRunner sql = new SessionRunner();

  @Test
  void aLaterOverloadDoesNotMakeAStoredCallAmbiguous() {
    sql.run(
        """
        create function fee(a int) returns int language sql immutable as 'select 1';
        create table t (id int primary key check (fee(id) = 1), d int default fee(0));
        create view v as select fee(id) from t;
        create function fee(a int, b int default 0) returns int language sql immutable as 'select 2';
        insert into t values (5);
        """);
    assertThat(sql.run("select * from t, v")).containsExactly("5,1,1");
    assertThat(sql.sqlState("select fee(1)")).isEqualTo("42725");
  }

  @Test
  void aDumpedStandardBodyKeepsTheCollationOfItsParameters() {
    sql.run(
        """
        create collation nocase (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
        create function exact(a text) returns boolean language sql return a = 'KIM';
        """);
    String dumped = sql.run("select pg_get_functiondef('exact'::regproc)").getFirst();
    sql.run("drop function exact; " + dumped);
    assertThat(sql.run("select exact('kim' collate nocase)")).containsExactly("f");
  }
}
