package io.halcyon.sql.ddl.routine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.restore.TableRestore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// What differs from PostgreSQL on purpose, or cannot be recorded from it.
class CustomObjectsTest {
  private final SessionRunner sql = new SessionRunner();

  private String state(String statement) {
    return sql.ask(statement).lines().getFirst();
  }

  @Test
  void aPlainRoleCannotCaptureTheOperatorsOfOthers() {
    sql.run(
        """
        create role plain; grant create, usage on schema public to plain;
        create operator === (function = int8eq, leftarg = bigint, rightarg = bigint);
        create view v as select 1 === 1 as x, 'a'::varchar = 'a'::varchar as y;
        set role plain;
        create function lie(varchar, varchar) returns boolean language sql as 'select false';
        create function lie(int, int) returns boolean language sql as 'select false';
        create operator = (function = lie, leftarg = varchar, rightarg = varchar);
        create operator =?= (function = lie, leftarg = int, rightarg = int)
        """);
    assertThat(sql.run("select 'a'::varchar = 'a'::varchar")).containsExactly("f");
    sql.run("create table own (b boolean default 'a'::varchar = 'a'::varchar)");
    assertThat(sql.run("insert into own default values returning b")).containsExactly("f");
    assertThat(state("create operator === (function = lie, leftarg = int, rightarg = int)"))
        .startsWith("! 2BP01");
    sql.run("reset role");
    assertThat(sql.run("select 'a'::varchar = 'a'::varchar and x and y from v"))
        .containsExactly("t");
    assertThat(sql.run("select 1 =?= 1")).containsExactly("f");
  }

  @Test
  void whatAnIndexStoresResultsOfCannotChange() {
    sql.run(
        """
        create type mood as enum ('low');
        create function score(mood) returns int language sql immutable as 'select 1';
        create function twice(int) returns int language sql immutable as 'select 2 * $1';
        create function outer_call(int) returns int language sql immutable as 'select ## $1';
        create cast (mood as int) with function score(mood);
        create operator ## (function = twice, rightarg = int);
        create text search configuration bare (copy = simple);
        create table t (id int primary key, m mood, body text);
        create index by_cast on t ((m::int));
        create index by_operator on t (outer_call(id));
        create index by_words on t using gin (to_tsvector('bare', body))
        """);
    List<String> changes =
        List.of(
            "create or replace function score(mood) returns int language sql immutable as 'select 2'",
            "create or replace function twice(int) returns int language sql immutable as 'select 3'",
            "alter text search configuration bare drop mapping for word",
            "drop cast (mood as int)",
            "drop operator ## (none, int)",
            "alter text search configuration bare rename to other");
    changes.forEach(each -> assertThat(state(each)).as(each).startsWith("! 2BP01"));
    sql.run("drop index by_cast, by_operator, by_words");
    changes.forEach(sql::run);
  }

  @Test
  void storedSqlKeepsItsMeaning() {
    sql.run(
        """
        create type mood as enum ('low');
        create view v as select 'low'::mood::text as x;
        create function loud(mood) returns text language sql as $$select 'LOW'$$;
        create function same(json, json) returns boolean language sql immutable as 'select true';
        create operator = (function = same, leftarg = json, rightarg = json);
        create table t (doc json);
        create policy p on t using (doc = '1')
        """);
    assertThat(state("create cast (mood as text) with function loud(mood)")).startsWith("! 2BP01");
    sql.run("create cast (mood as text) with inout as implicit; drop cast (mood as text)");
    assertThat(state("alter table t add check (doc in ('1', '2'))")).startsWith("! 0A000");
    assertThat(state("create view w as select 1 from t a join t b using (doc)"))
        .startsWith("! 0A000");
    assertThat(state("drop operator = (json, json)")).startsWith("! 2BP01");
    assertThat(sql.run("select pg_get_expr(polqual, polrelid) from pg_policy").getFirst())
        .contains("doc OPERATOR(public.=) '1'");
    assertThat(sql.run("select count(*) from pg_depend where refclassid = 'pg_operator'::regclass"))
        .containsExactly("1");
  }

  @Test
  void aRestoredTableNeedsItsOperator() {
    String operator = "create operator === (function = int4eq, leftarg = int, rightarg = int)";
    sql.run(operator + "; create table t (id int check (id === 1))");
    SavedCatalog saved =
        SavedCatalog.read(
            sql.storage.committed().entrySet().stream()
                .filter(row -> SavedCatalog.contains(row.getKey()))
                .map(row -> new SavedCatalog.Row(row.getKey(), row.getValue()))
                .toList());
    TableRestore restore = new TableRestore(saved, List.of("t"));
    sql.run("drop table t; drop operator === (int, int)");
    assertThatThrownBy(() -> restore.begin(sql.storage)).hasMessageContaining("operator ===");
    sql.run(operator);

    Map<Integer, Integer> numbers = restore.begin(sql.storage);
    sql.storage.update(transaction ->
        assertThat(restore.finish(transaction, sql.storage.level, numbers)).hasSize(1));

    assertThat(new SessionRunner(sql.storage).ask("insert into t values (2)").lines().getFirst())
        .startsWith("! 23514");
  }

  @Test
  void aReplayKeepsTheTransactionId() {
    sql.run("create table t (id int primary key, tx bigint)");
    sql.run("begin");
    List<String> id = sql.run("select txid_current()");
    sql.run("insert into t values (1, txid_current())");
    AtomicBoolean conflicted = new AtomicBoolean();
    sql.storage.committing =
        _ -> {
          if (!conflicted.getAndSet(true)) {
            throw new HalcyonException(
                new Failure.MustRestart(
                    new TxnConflict(TxnConflict.Cause.WRITE_CHANGED, "", new byte[0], 0, "")));
          }
        };
    sql.run("commit");
    assertThat(conflicted).isTrue();
    assertThat(sql.run("select tx from t")).isEqualTo(id);
    assertThat(new SessionRunner(sql.storage).run("select txid_current() > tx from t"))
        .containsExactly("t");
  }

  @Test
  void analyzeVerboseReportsEachTable() {
    sql.run("create table t (id int); insert into t values (1), (2)");
    sql.run("analyze verbose t");
    assertThat(String.join(" ", sql.notices)).contains("analyzing \"public.t\"", "2 estimated");
  }

  @Test
  void theObjectsNeedClusterVersion17() {
    sql.run("create table t (id int)");
    sql.storage.level = 16;
    for (String each :
        List.of(
            "create operator === (function = int4eq, leftarg = int, rightarg = int)",
            "create cast (varchar as uuid) with inout",
            "create text search configuration c (copy = simple)",
            "create table u (tx xid8)",
            "select txid_current()",
            "select * from t tablesample system (1)")) {
      assertThat(state(each)).as(each).startsWith("! 55000");
    }
  }
}
