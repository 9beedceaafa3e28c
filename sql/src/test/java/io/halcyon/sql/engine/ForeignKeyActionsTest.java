package io.halcyon.sql.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.error.SqlError;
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
}
