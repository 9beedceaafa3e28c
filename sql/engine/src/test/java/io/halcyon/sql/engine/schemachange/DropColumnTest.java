package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Columns of a table whose indexes and columns have expressions.
class DropColumnTest {
  private static final String INDEXES =
      "select indexname from pg_indexes where tablename = 't' order by 1";

  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void table() {
    sql.run(
        "create table t (id int primary key, other int, name text, gone bool, n int,"
            + " twice int generated always as (2 * n) stored)");
    sql.run("create unique index lowered on t (lower(name)) where not gone");
    sql.run("insert into t values (1, 1, 'Ann', false, 1)");
  }

  @Test
  void oneThatNothingLooksAtIsRenamedAndDropped() {
    sql.run("alter table t rename other to spare");
    sql.run("alter table t drop spare");

    assertThat(sql.run("insert into t values (2, 'Bob', false, 4) returning twice"))
        .containsExactly("8");
    assertThatThrownBy(() -> sql.run("insert into t values (3, 'ANN', false, 0)"))
        .hasMessageContaining("lowered");
  }

  @Test
  void anIndexGoesWithAColumnThatItsConditionLooksAt() {
    sql.run("alter table t drop gone");
    assertThat(sql.run(INDEXES)).containsExactly("t_pkey");
  }

  @Test
  void anIndexGoesWithAColumnThatItsExpressionLooksAt() {
    sql.run("alter table t drop name");
    assertThat(sql.run(INDEXES)).containsExactly("t_pkey");
  }

  @Test
  void whatAnExpressionWouldMissIsRefused() {
    assertThatThrownBy(() -> sql.run("alter table t drop n"))
        .isInstanceOfSatisfying(
            SqlError.class,
            e ->
                assertThat(e.detail())
                    .isEqualTo("column twice of table t depends on column n of table t"));
  }

  @Test
  void expressionsFollowAColumnThatIsRenamed() {
    sql.run("alter table t rename name to called");
    sql.run("alter table t rename n to m");
    sql.run("update t set called = 'Bob', m = 4");
    assertThat(sql.run("select twice from t where lower(called) = 'bob'")).containsExactly("8");
    sql.run("select bt_index_check('lowered')");
  }

  @Test
  void aGeneratedColumnGoesBeforeWhatItIsMadeOf() {
    sql.run("alter table t drop twice, drop n");
    assertThat(sql.run("table t")).containsExactly("1,1,Ann,f");
  }

  @Test
  void aViewThatMeansNothingToThisSessionIsNotDroppedOnSuspicion() {
    sql.run("create table wide (a int, b int)");
    sql.run("create schema apart");
    sql.run("set search_path = apart, public");
    sql.run("create sequence numbers");
    sql.run("create view public.numbered as select b, '{numbers}'::regclass[]::text from wide");
    sql.run("set search_path = public");
    sql.run("alter table wide drop column a cascade");
    assertThatThrownBy(() -> sql.run("alter table wide drop column b"))
        .hasMessage("cannot drop column b of table wide because other objects depend on it");
  }

  @Test
  void lateColumnsOfAWideTableTellNullFromWhatTheyWereAddedWith() {
    EngineRunner wide = new EngineRunner();
    wide.run(
        IntStream.range(0, 100)
            .mapToObj(i -> "c" + i + " int")
            .collect(Collectors.joining(", ", "create table wide (", ")")));
    wide.run("insert into wide (c0, c70) values (1, 70), (2, null)");
    wide.run("alter table wide drop column c80, add column added int default 5");
    wide.run("insert into wide (c0, c99, added) values (3, 99, null)");

    assertThat(wide.run("select c70, c99, added from wide order by c0"))
        .containsExactly("70,NULL,5", "NULL,NULL,5", "NULL,99,NULL");
  }
}
