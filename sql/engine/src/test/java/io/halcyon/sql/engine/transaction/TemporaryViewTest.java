package io.halcyon.sql.engine.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A temporary view and the DDL of another session, which cannot see it.
class TemporaryViewTest {
  private final InMemoryStorage storage = new InMemoryStorage();
  private final SessionRunner own = new SessionRunner(storage);
  private final SessionRunner other = new SessionRunner(storage);

  @BeforeEach
  void createViews() {
    own.run("create table t (a int, b int); insert into t values (1, 2)");
    own.run("create function f() returns int language sql as 'select 3'");
    own.run("create temp view v as select *, f() from t; create view w as table v");
  }

  @Test
  void survivesWhatDoesNotChangeItsMeaning() {
    assertThat(other.ask("table w").lines().getFirst()).startsWith("! 42P01");
    other.run("alter table t add c int; create index on t (a); alter table t rename to u");
    assertThat(own.run("table w")).containsExactly("1,2,3");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "drop table t",
        "alter table t drop a, add c int",
        "alter table t alter a type text",
        "drop function f"
      })
  void isDroppedWithWhatItNeeds(String change) {
    other.run(change);
    assertThat(own.ask("table w").lines().getFirst()).startsWith("! 42P01");
    own.run("create temp view v as select 4");
    assertThat(own.run("table v")).containsExactly("4");
  }
}
