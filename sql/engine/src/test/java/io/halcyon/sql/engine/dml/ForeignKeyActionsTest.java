package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForeignKeyActionsTest {
  @ParameterizedTest
  @CsvSource({
    "foreign key (g) references parent on update cascade, 42601",
    "foreign key (g) references parent on update set default, 42601",
    "foreign key (g) references parent on delete set null, 42601",
    "foreign key (n) references parent on delete set null (other), 42P10",
  })
  void thoseThatWouldLeaveOrphansAreRefused(String key, String state) {
    EngineRunner engine = new EngineRunner();
    engine.run("create table parent (id int primary key)");
    engine.run("create table child (n int, other int, g int generated always as (n) stored)");
    assertThatThrownBy(() -> engine.run("alter table child add " + key))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(state));
  }

  /// The statement has read all its rows before the first action changes some of them.
  @Test
  void anActionDoesNotMeetRowsThatItsStatementIsYetToChange() {
    EngineRunner sql = new EngineRunner();
    sql.run(
        "create table tree (id int primary key, v int, parent int references tree on delete set null on update cascade)");
    sql.run("create index by_parent on tree (parent)");
    sql.run(
        "insert into tree select i, 0, case when i > 2000 then i - 2000 end from generate_series(1, 4000) i");

    sql.run("update tree set v = 1, id = case when id <= 2000 then id + 10000 else id end");
    assertThat(sql.run("select min(parent + v), count(parent) from tree"))
        .containsExactly("10002,2000");
    sql.run("select bt_index_check('by_parent')");

    sql.run("update tree set id = id - 10000 where id > 10000");
    sql.run("delete from tree");
    sql.run("select bt_index_check('by_parent')");
  }
}
