package io.halcyon.sql.engine.type;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EnumTest {
  private final EngineRunner sql = new EngineRunner();

  @BeforeEach
  void createType() {
    sql.run("create type mood as enum ('sad', 'ok', 'happy')");
    sql.run("create table person (name text primary key, mood mood default 'ok', all_of mood[])");
    sql.run("insert into person values ('a', 'happy', '{sad,happy}'), ('b', default, null)");
    sql.run("insert into person values ('c', 'sad', array['ok']::mood[])");
  }

  private void fails(String statement, String sqlState, String message) {
    assertThatThrownBy(() -> sql.run(statement))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(sqlState))
        .hasMessageContaining(message);
  }

  @Test
  void valuesAreOrderedAsTheyAreListed() {
    assertThat(sql.run("select name, mood, all_of from person order by mood"))
        .containsExactly("c,sad,{ok}", "b,ok,NULL", "a,happy,{sad,happy}");
    assertThat(sql.run("select name from person where mood > 'ok'")).containsExactly("a");
    assertThat(sql.run("select min(mood), max(mood), enum_range(null::mood) from person"))
        .containsExactly("sad,happy,{sad,ok,happy}");
    assertThat(sql.run("select mood, count(*) from person group by mood order by 1 desc"))
        .containsExactly("happy,1", "ok,1", "sad,1");
  }

  @Test
  void anIndexFindsValues() {
    sql.run("create index by_mood on person (mood)");
    assertThat(sql.run("explain (costs off) select name from person where mood = 'happy'"))
        .anyMatch(line -> line.contains("by_mood"));
    assertThat(sql.run("select name from person where mood = 'happy'")).containsExactly("a");
  }

  @Test
  void whatIsNotListedIsNoValue() {
    fails(
        "insert into person values ('d', 'none')",
        "22P02",
        "invalid input value for enum mood: \"none\"");
    fails("select 'ok'::text = 'ok'::mood", "42883", "operator does not exist: text = mood");
  }

  @Test
  void aValueIsAddedBetweenOthersAndRowsKeepTheirs() {
    sql.run("alter type mood add value 'meh' before 'ok'");
    sql.run("alter type mood add value if not exists 'meh'");
    sql.run("insert into person values ('d', 'meh')");
    assertThat(sql.run("select mood from person order by mood"))
        .containsExactly("sad", "meh", "ok", "happy");
    sql.run("alter type mood rename value 'happy' to 'glad'");
    assertThat(sql.run("select mood, mood::text::mood = mood from person where name = 'a'"))
        .containsExactly("glad,t");
    fails("alter type mood add value 'ok'", "42710", "enum label \"ok\" already exists");
  }

  @Test
  void arraysInDefaultsFollowARenamedValue() {
    sql.run("alter table person add column past mood[] default '{sad,ok}'");
    sql.run("alter type mood rename value 'sad' to 'blue'");
    sql.run("insert into person (name) values ('d')");
    assertThat(sql.run("select distinct past from person")).containsExactly("{blue,ok}");
  }

  @Test
  void aTypeInUseIsNotDropped() {
    fails("drop type mood", "2BP01", "cannot drop type mood");
    fails("create type mood as enum ()", "42710", "type \"mood\" already exists");
    sql.run("drop table person");
    sql.run("drop type mood");
    sql.run("drop type if exists mood");
    fails("select 'ok'::mood", "42704", "type \"mood\" does not exist");
  }

  @Test
  void theCatalogKnowsTypesAndTheirValues() {
    assertThat(
            sql.run(
                "select typname, typtype, enumlabel from pg_type t join pg_enum e"
                    + " on e.enumtypid = t.oid where t.oid = 'mood'::regtype order by enumsortorder"))
        .containsExactly("mood,e,sad", "mood,e,ok", "mood,e,happy");
    assertThat(
            sql.run(
                "select data_type, udt_name, column_default from information_schema.columns"
                    + " where table_name = 'person' and column_name = 'mood'"))
        .containsExactly("USER-DEFINED,mood,'ok'::mood");
  }

  @Test
  void anotherEngineReadsTheTypeFromTheCatalog() {
    assertThat(new EngineRunner(sql.storage).run("select mood from person where name = 'c'"))
        .containsExactly("sad");
  }

  @Test
  void columnsBecomeEnums() {
    sql.run("create table worded (word text primary key default 'sad')");
    sql.run("insert into worded values (default)");
    sql.run("alter table worded alter column word drop default");
    sql.run("create table plain (id int primary key, word text)");
    sql.run("insert into plain values (1, 'ok')");
    sql.run("alter table plain alter column word type mood using word::mood");
    assertThat(sql.run("select word, pg_typeof(word)::text from plain")).containsExactly("ok,mood");
  }

  @Test
  void statisticsOfEnumsAreKept() {
    sql.run("analyze person");
    assertThat(new EngineRunner(sql.storage).run("select count(*) from person where mood < 'ok'"))
        .containsExactly("1");
  }
}
