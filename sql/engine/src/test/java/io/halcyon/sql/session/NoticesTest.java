package io.halcyon.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.engine.SessionRunner;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a statement has left out, or done besides, is told. The words are PostgreSQL 15's, but for
/// those about extensions.
class NoticesTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void makeObjects() {
    sql.run(
        """
        create table p (id serial primary key, n int); create index i on p (n);
        create type mood as enum ('ok'); create domain d as int; create schema s;
        create table c (id int references p, e mood); create view v as select n from p
        """);
  }

  private List<String> noticesOf(String text) {
    sql.notices.clear();
    var _ = sql.ask(text);
    return sql.notices.stream().map(notice -> notice.replaceFirst("^NOTICE: ", "")).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          drop table if exists x                        | table "x" does not exist
          drop view if exists x                         | view "x" does not exist
          drop index if exists x                        | index "x" does not exist
          drop schema if exists x                       | schema "x" does not exist
          drop type if exists x                         | type "x" does not exist
          drop role if exists x                         | role "x" does not exist
          alter table if exists x add z int             | relation "x" does not exist
          alter table if exists x rename to y           | relation "x" does not exist
          alter index if exists x rename to y           | relation "x" does not exist
          alter sequence if exists x restart            | relation "x" does not exist
          alter table p drop column if exists x         | column "x" of relation "p" does not exist
          alter table p drop constraint if exists x     | constraint "x" of relation "p" does not exist
          alter domain d drop constraint if exists x    | constraint "x" of domain "d" does not exist
          create table if not exists p ()               | relation "p" already exists
          create table if not exists p as select 1      | relation "p" already exists
          create sequence if not exists p               | relation "p" already exists
          create index if not exists i on p (n)         | relation "i" already exists
          create schema if not exists s                 | schema "s" already exists
          alter table p add if not exists n int         | column "n" of relation "p" already exists
          alter type mood add value if not exists 'ok'  | enum label "ok" already exists
          do 'begin drop table if exists x; end'        | table "x" does not exist
          create extension plpgsql                      | extension "plpgsql" is built in
          """)
  void whatIsSkippedIsTold(String statement, String reason) {
    assertThat(noticesOf(statement)).containsExactly(reason + ", skipping");
  }

  @Test
  void whatCascadeTakesAlongIsTold() {
    assertThat(noticesOf("truncate p cascade")).containsExactly("truncate cascades to table \"c\"");
    assertThat(noticesOf("drop table p cascade"))
        .containsExactly(
            """
            drop cascades to 2 other objects
            drop cascades to constraint c_id_fkey on table c
            drop cascades to view v\
            """);
    assertThat(noticesOf("drop type mood cascade"))
        .containsExactly("drop cascades to column e of table c");
    assertThat(noticesOf("drop table c cascade")).isEmpty();
  }

  @Test
  void whatGoesWithASchemaIsToldOnce() {
    sql.run("create table s.a (id serial primary key); create table s.b (id int references s.a)");
    sql.run("create view s.w as table s.a; create view outside as table s.w");
    assertThat(noticesOf("drop schema s cascade").getFirst().lines())
        .containsExactlyInAnyOrder(
            "drop cascades to 4 other objects",
            "drop cascades to table s.a",
            "drop cascades to table s.b",
            "drop cascades to view s.w",
            "drop cascades to view outside");
  }

  @Test
  void aNameThatIsCutIsTold() {
    assertThat(noticesOf("select 1 as " + "x".repeat(64)))
        .singleElement()
        .asString()
        .contains("will be truncated");
  }

  @Test
  void aStatementThatRunsAgainTellsOnce() {
    sql.storage.committing =
        _ -> {
          sql.storage.committing = _ -> {};
          throw new HalcyonException(new Failure.TxnEnded(Failure.EndCause.UNKNOWN, "lost"));
        };
    assertThat(noticesOf("alter table p drop if exists x, add y int")).hasSize(1);
    assertThat(sql.run("select y from p")).isEmpty();
  }

  @Test
  void oneThatFailsLeavesNothingToTheNext() {
    assertThat(noticesOf("alter table p drop if exists x, drop y")).hasSize(1);
    assertThat(noticesOf("select 1")).isEmpty();
  }

  private void raiseForEachRow() {
    sql.run(
        """
        create function said(n int) returns int language plpgsql
          as $$ begin raise notice 'row %', n; return 1 / n; end $$;
        create function say() returns trigger language plpgsql
          as $$ begin perform said(new.n); return new; end $$;
        create constraint trigger say after insert on p deferrable
          for each row execute function say()
        """);
  }

  @Test
  void thoseOfCopyComeWithIt() {
    raiseForEachRow();
    sql.toCopy.add("1\n2\n".getBytes(StandardCharsets.UTF_8));
    assertThat(noticesOf("copy p (n) from stdin")).containsExactly("row 1", "row 2");
    sql.toCopy.add("0\n".getBytes(StandardCharsets.UTF_8));
    assertThat(noticesOf("copy p (n) from stdin")).containsExactly("row 0");
    assertThat(noticesOf("copy (select said(3)) to stdout")).containsExactly("row 3");
  }

  @Test
  void thoseOfACursorComeNoLaterThanItsRows() {
    raiseForEachRow();
    assertThat(noticesOf("begin; declare c cursor for select said(1); fetch c"))
        .containsExactly("row 1");
  }

  @ParameterizedTest
  @CsvSource({"1, commit", "0, commit", "0, set constraints all immediate", "1, show timezone"})
  void thoseOfDeferredTriggersComeWhenTheyFire(int n, String last) {
    raiseForEachRow();
    assertThat(
            noticesOf(
                "set constraints all deferred; insert into p (n) values (%d); %s"
                    .formatted(n, last)))
        .containsExactly("row " + n);
  }

  @Test
  void aClientCanDoWithoutThem() {
    assertThat(noticesOf("set client_min_messages = warning; drop table if exists x")).isEmpty();
  }

  @Test
  void whatThereIsNotFailsAtOnce() {
    assertThat(sql.ask("create extension postgis").lines().toString())
        .contains("0A000", "These are built in: amcheck, pgcrypto");
    assertThat(sql.ask("create table t (at box)").lines().toString()).contains("0A000", "box");
  }
}
