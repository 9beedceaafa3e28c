package io.halcyon.sql.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Values of OID alias types name the same objects after a restore that gives those new OIDs.
class RestoredOidsTest {
  private static final String OBJECTS =
      """
      create role clerk; create schema s; create table visits (id serial primary key);
      create type mood as enum ('ok'); create domain code as text; create type pair as (a int);
      create type span as range (subtype = int);
      create function f(mood) returns int language sql immutable as 'select 1';
      create function g(mood, mood) returns bool language sql as 'select true';
      create operator === (function = g, leftarg = mood, rightarg = mood);
      create text search configuration words (copy = english);
      create domain tab as regclass; create type link as (n int, tabs regclass[])
      """;

  private final SessionRunner source = new SessionRunner();
  private final SessionRunner target = new SessionRunner();

  private List<String> restoreTables(String... names) {
    return new MemoryBackup(source.storage)
        .restore(new RestoreScope(List.of(names), "", ""), target.storage);
  }

  private SessionRunner restoreDatabase() {
    new MemoryBackup(source.storage)
        .restore(new RestoreScope(List.of(), "halcyon", "again"), target.storage);
    return SessionRunner.inDatabase(target.storage, "again");
  }

  @Test
  void aRewrittenRowKeepsItsValuesOfUserDefinedTypes() {
    source.run(OBJECTS);
    source.run(
        """
        create type feeling as (m mood, r regclass);
        create table t (f feeling primary key, moods mood[] unique, others feeling[]);
        insert into t values ('(ok,visits)', '{ok}', '{"(ok,t)"}');
        alter table t add later regclass default 'visits'
        """);

    SessionRunner copy = restoreDatabase();

    assertThat(copy.run("select * from t where f = '(ok,visits)'::feeling"))
        .isEqualTo(source.run("table t"));
    assertThat(copy.run("select bt_index_check(indexrelid) from pg_index")).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          regclass      | visits
          regclass      | visits_pkey
          regclass      | visits_id_seq
          regclass      | pg_class
          regclass      | t
          regtype       | mood
          regtype       | mood[]
          regtype       | code[]
          regtype       | pair[]
          regtype       | span[]
          regtype       | span_multirange
          regtype       | visits[]
          regproc       | f
          regprocedure  | f(mood)
          regoperator   | ===(mood,mood)
          regnamespace  | s
          regrole       | clerk
          regconfig     | words
          tab           | visits
          tab[]         | {visits}
          regclass[]    | [2:4]={visits,NULL,pg_class}
          link[]        | {"(1,{visits})"}
          """)
  void aValueNamesTheSameObject(String type, String value) {
    source.run(OBJECTS);
    source.run("create table t (v %s); insert into t values ('%s'), (null)".formatted(type, value));
    target.run("create table shifts_ids (n int);" + OBJECTS);

    restoreTables("t");

    for (SessionRunner sql : List.of(new SessionRunner(target.storage), restoreDatabase())) {
      assertThat(sql.run("select v from t where v::text is not null")).containsExactly(value);
      assertThat(sql.run("select count(*) from t")).containsExactly("2");
    }
  }

  @Test
  void keysIndexesAndLargeValuesFollow() {
    source.run(
        """
        create table a (); create table b ();
        create table t (tab regclass primary key, n int unique, big text,
          number oid generated always as (tab::oid) stored);
        alter table t add check (tab <> 't'::regclass);
        create index on t (n) where tab = 'a'::regclass;
        insert into t values ('a', 1, repeat('x', 3000000)), ('b', 2, ''), ('pg_class', 3, '');
        create table child (tab regclass references t); insert into child values ('b');
        alter table child add late regclass default 'a';
        create materialized view m as select tab from child
        """);
    // The two tables have each other's OIDs.
    target.run("create table b (); create table a ()");

    restoreTables("t", "child");

    SessionRunner database = restoreDatabase();
    assertThat(database.run("table m")).containsExactly("b");
    for (SessionRunner sql : List.of(new SessionRunner(target.storage), database)) {
      sql.run("set enable_seqscan = off");
      assertThat(sql.run("select tab from t where n > 0 and number = tab::oid order by n"))
          .containsExactly("a", "b", "pg_class");
      assertThat(sql.run("select n from t where tab = 'a'::regclass and n > 0"))
          .containsExactly("1");
      assertThat(sql.run("select length(big) from t where n = 1")).containsExactly("3000000");
      assertThat(sql.run("select late from child join t using (tab)")).containsExactly("a");
      assertThat(sql.sqlState("insert into t values ('a')")).isEqualTo("23505");
      assertThat(sql.sqlState("delete from t where n = 2")).isEqualTo("23503");
    }
  }

  @Test
  void anIndexOnTheRowsOwnSearchConfigurationFollows() {
    source.run(
        """
        create text search configuration words (copy = english);
        create table t (lang regconfig, body text); create index on t using gin (to_tsvector(lang, body));
        insert into t values ('words', 'cats')
        """);

    assertThat(restoreDatabase().run("select lang from t where to_tsvector(lang, body) @@ 'cat'"))
        .containsExactly("words");
  }

  @Test
  void anIndexThatCallsAFunctionFollows() {
    source.run(
        """
        create function number(v oid) returns bigint language plpgsql immutable as 'begin return v; end';
        create table t (v regclass); create unique index on t (number(v::oid)); insert into t values ('t')
        """);
    target.run("create table shifts_ids ()");

    assertThat(restoreDatabase().sqlState("insert into t values ('t')")).isEqualTo("23505");
  }

  @Test
  void everyKindOfExpressionNamesTheSameTable() {
    source.run(
        """
        create table a (); create table t (n int, plain oid);
        create function f() returns trigger language plpgsql as 'begin return new; end';
        create unique index i on t (n) where plain = 'a'::regclass; insert into t values (1, 'a'::regclass);
        create trigger g before insert on t for each row when (new.plain = 'a'::regclass) execute function f();
        create policy p on t using (plain = 'a'::regclass)
        """);
    target.run("create table shifts_ids ()");

    SessionRunner sql = restoreDatabase();

    assertThat(
            sql.run(
                """
                select pg_get_indexdef('i'::regclass) union all select qual from pg_policies
                union all select pg_get_triggerdef(oid) from pg_trigger
                """))
        .hasSize(3)
        .allMatch(text -> text.contains("'a'") || text.contains("'public.a'"));
    // The old row's plain number no longer passes the predicate, so its entry must be gone.
    sql.run("insert into t values (1, 'a'::regclass)");
    assertThat(sql.sqlState("insert into t values (1, 'a'::regclass)")).isEqualTo("23505");
  }

  @Test
  void aDefaultNamesTheClustersTable() {
    source.run("create table a (); create table t (n int, tab regclass default 'a')");
    target.run("create table other (); create table a ()");

    restoreTables("t");

    assertThat(new SessionRunner(target.storage).run("insert into t values (1) returning tab"))
        .containsExactly("a");
  }

  @Test
  void theOidOfADroppedTableStillNamesNothing() {
    source.run("create table a (); create table t (v regclass); insert into t values ('a')");
    source.run("drop table a");

    assertThat(restoreDatabase().run("table t")).isEqualTo(source.run("table t"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          create table t (v regclass); insert into t values ('gone') | column v of public.t names relation public.gone
          create table t (v regclass default 'gone') | an expression of t names relation public.gone
          create table t (v regclass); insert into t values ('gone'); drop table gone | column v of public.t holds OID
          create table t (v regclass unique deferrable); insert into t values ('t') | column v of public.t (the table has a deferrable
          create table t (v regclass) partition by list (v); create table p partition of t for values in ('t') | column v of public.p (the partition key
          create table t (v regclass) partition by list (v); create table p partition of t default; insert into t values ('t') | column v of public.p (the partition key
          create type r as range (subtype = regclass); create table t (v r); insert into t values ('[t,t]') | OIDs in a range
          """)
  void whatCannotBeRewrittenIsRefused(String statements, String message) {
    source.run("create table gone ()");
    source.run(statements);
    target.run("create table other (); create table shifts_ids ()");

    assertThatThrownBy(() -> restoreTables("t"))
        .isInstanceOf(SqlError.class)
        .hasMessageContaining(message);
    assertThat(new SessionRunner(target.storage).sqlState("table t")).isEqualTo("42P01");
  }

  @Test
  void tooManyRowsAreRefused() {
    source.run("create table t (v regclass)");
    source.run("insert into t select 't' from generate_series(0, %d)".formatted(OidRows.ROWS_MAX));

    assertThatThrownBy(() -> restoreTables("t"))
        .hasMessageContaining("column v of public.t (too many rows");
  }
}
