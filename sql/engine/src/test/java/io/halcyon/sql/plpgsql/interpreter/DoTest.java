package io.halcyon.sql.plpgsql.interpreter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DoTest {
  private final SessionRunner sql = new SessionRunner();

  private void fails(String statement, String sqlState) {
    assertThatThrownBy(() -> sql.run(statement))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(sqlState));
  }

  @Test
  void whatThereIsAlreadyIsLeftAsMigrationsWantIt() {
    String create =
        "do $$ begin create type kind as enum ('a'); exception when duplicate_object then null;"
            + " end $$";
    sql.run(create);
    sql.run(create);
    assertThat(sql.run("select 'a'::kind")).containsExactly("a");
  }

  @Test
  void aHandlerUndoesItsBlockAndNothingElse() {
    sql.run("create table t (id int primary key)");
    sql.run(
        """
        do $$
        begin
          insert into t values (1);
          begin
            insert into t values (2);
            insert into t values (1);
          exception
            when check_violation or unique_violation then insert into t values (3);
          end;
        end $$\
        """);
    assertThat(sql.run("select id from t order by id")).containsExactly("1", "3");
    fails("do $$ begin insert into t values (4); perform 1/0; end $$", "22012");
    assertThat(sql.run("select count(*) from t")).containsExactly("2");
  }

  @Test
  void conditionsDecide() {
    sql.run(
        """
        DO $$
        BEGIN
          IF NOT EXISTS (SELECT FROM pg_class WHERE relname = 'made') THEN
            EXECUTE 'create table ' || quote_ident('made') || ' (id int primary key)';
            RAISE NOTICE 'made % of %', 1, 'table';
          ELSIF CASE WHEN true THEN false END THEN
            RAISE EXCEPTION 'never';
          ELSE
            DROP TABLE made;
          END IF;
        END
        $$ LANGUAGE plpgsql\
        """);
    assertThat(sql.run("select count(*) from made")).containsExactly("0");
    assertThat(sql.notices).containsExactly("NOTICE: made 1 of table");
    fails("do $$ begin raise exception 'no %', 'way'; end $$", "P0001");
  }

  @Test
  void whatMeansNothingIsRefused() {
    fails("do $$ declare a int; a int; begin end $$", "42601");
    fails("do $$ declare a constant int := 1; begin a := 2; end $$", "22005");
    fails("do $$ declare a nothing; begin end $$", "42704");
    fails("do $$ begin a := 1; end $$", "42601");
    fails("do $$ begin exit; end $$", "42601");
    fails("do $$ begin loop exit nowhere; end loop; end $$", "42601");
    fails("do $$ <<b>> begin loop continue b; end loop; end $$", "42601");
    fails("do $$ begin return 1; end $$", "42804");
  }

  @Test
  void whatTheCatalogKeepsKnowsNoVariables() {
    fails("do $$ declare n int := 1; begin create view v as select n; end $$", "42703");
    fails(
        "do $$ declare n int := 1; begin create materialized view v as select n; end $$", "42703");
    fails("do $$ declare n int := 1; begin create table t (a int default n); end $$", "0A000");
    sql.run("do $$ declare n int := 1; begin create table t as select n; end $$");
    assertThat(sql.run("table t")).containsExactly("1");
  }

  @Test
  void variablesCountAsTheMemoryOfTheirStatement() {
    String names =
        IntStream.range(0, 30)
            .mapToObj(i -> "v" + i + " text := big;")
            .collect(Collectors.joining());
    fails("do $$ declare big text := repeat('x', 10000000); " + names + " begin end $$", "53200");
    sql.run(
        """
        do $$ declare big text := repeat('x', 10000000); begin
          for i in 1..30 loop declare again text := big; begin end; end loop;
        end $$\
        """);
  }

  @Test
  void theRestOfTheLanguageIsRefused() {
    fails("do $$ #option dump begin end $$", "0A000");
    fails("do $$ begin select 1 end $$", "42601");
    fails("do 'begin null; end' language plpython3u", "0A000");
  }
}
