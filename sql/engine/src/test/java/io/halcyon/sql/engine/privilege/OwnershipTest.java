package io.halcyon.sql.engine.privilege;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Who may set default privileges, and hand on or drop what a role owns. What these statements do
/// is in the recorded session `owners`.
class OwnershipTest {
  private final EngineRunner first = new EngineRunner();
  private final EngineRunner alice = first.as("alice");
  private final EngineRunner bob = first.as("bob");

  @BeforeEach
  void make() {
    first.run("create user alice");
    first.run("create user bob");
    first.run("grant create on schema public to alice, bob");
    alice.run("create table hers (id int)");
  }

  private static void refused(EngineRunner who, String sql, String state) {
    assertThatThrownBy(() -> who.run(sql))
        .as(sql)
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(state));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alter default privileges for role alice grant select on tables to bob",
        "alter default privileges for role halcyon grant select on tables to bob",
        "reassign owned by alice to bob",
        "reassign owned by bob to alice",
        "drop owned by alice"
      })
  void nobodySpeaksForARoleThatHeIsNoMemberOf(String sql) {
    refused(bob, sql, "42501");
  }

  @Test
  void defaultPrivilegesAreOnWhatTheirOwnRoleMakes() {
    alice.run("alter default privileges grant select on tables to bob");
    alice.run("create table shared (id int)");
    first.run("create table secret (id int)");
    assertThat(bob.run("select * from shared")).isEmpty();
    refused(bob, "select * from secret", "42501");
    refused(bob, "select * from hers", "42501");
  }

  @Test
  void aRoleThatDefaultPrivilegesNameIsNotDropped() {
    first.run("create role giver");
    first.run("create role taker");
    first.run("alter default privileges for role giver grant select on tables to taker");
    refused(first, "drop role giver", "2BP01");
    refused(first, "drop role taker", "2BP01");
    first.run("drop owned by giver");
    first.run("drop role giver, taker");
  }

  @Test
  void aViewOfAnothersKeepsNobodyFromDroppingAColumnThatItDoesNotRead() {
    alice.run("create table wide (a int, b int)");
    first.run("create view of_wide as select b from wide");
    alice.run("alter table wide drop column a");
    assertThat(first.run("select * from of_wide")).isEmpty();
  }

  @Test
  void aSuperuserOwnsWhatHeMakes() {
    first.run("alter role bob superuser");
    bob.run("create table his (id int)");
    assertThat(first.run("select tableowner from pg_tables where tablename = 'his'"))
        .containsExactly("bob");
  }

  @Test
  void whatOthersNeedIsDroppedOnlyWithThem() {
    first.run("create view over_hers as select * from hers");
    refused(first, "drop owned by alice", "2BP01");
    first.run("drop owned by alice cascade");
    refused(first, "select * from over_hers", "42P01");
    refused(first, "drop owned by halcyon", "2BP01");
  }

  @Test
  void aDomainsOwnerLearnsNothingOfOthersRows() {
    bob.run("create domain word as text");
    alice.run("create table words (w word)");
    alice.run("insert into words values ('hunter2')");

    refused(bob, "alter domain word add check (value::int > 0)", "42501");
  }

  @Test
  void whatAnOwnerGivesUpOutlastsAChangeOfAnotherOfHerTables() {
    alice.block(
        () -> first.run("revoke delete on hers from alice"),
        "create table more (id int)",
        "meanwhile");

    refused(alice, "delete from hers", "42501");
  }

  @Test
  void aCascadeExcusesNothingElseThatIsDoneToTheSameTable() {
    bob.run("create domain word as text");
    first.run("revoke create on schema public from bob");
    alice.run("create table words (id int, w word)");
    alice.run("create policy not_bob on words as restrictive to bob using (false)");

    refused(bob, "drop owned by bob cascade", "42501");
  }

  @Test
  void aCascadeDropsAPrimaryKeyOnlyForItsOwnerAndKeepsTheRows() {
    bob.run("create domain word as text");
    bob.run("create table his (id int, w word)");
    alice.run("create table words (w word primary key, n int)");
    alice.run("insert into words values ('a', 1), ('b', 2)");

    refused(bob, "drop domain word cascade", "42501");
    first.run("drop domain word cascade");

    alice.run("update words set n = 3 where n = 1");
    assertThat(alice.run("select * from words order by n")).containsExactly("2", "3");
  }

  @Test
  void nobodyTakesTheCallsThatAViewMakesOfAnExtension() {
    alice.run("create view hashes as select public.digest(id::text, 'md5') from hers");

    alice.run("insert into hers values (1)");
    List<String> before = alice.run("table hashes");

    bob.run("create function digest(varchar, text) returns bytea return convert_to($1, 'utf8')");

    assertThat(alice.run("table hashes")).isEqualTo(before).doesNotContain("\\x31");
  }

  @Test
  void noSchemaIsRenamedOntoThePathOfAFunctionOfAnIndex() {
    first.run("create schema near");
    first.run("create schema aside");
    first.run("create function near.h(numeric) returns int immutable return 1");
    first.run("create function aside.h(int) returns int immutable return 2");
    first.run(
        "create function w(int) returns int immutable language sql"
            + " set search_path = near, far as 'select h($1)'");
    first.run("create table keyed (i int)");
    first.run("create unique index on keyed (w(i))");

    refused(first, "alter schema aside rename to far", "2BP01");
  }
}
