package io.halcyon.sql.engine.privilege;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the recorded answers of one session cannot show of column privileges and grant options.
class ColumnPrivilegesTest {
  private final InMemoryStorage storage = new InMemoryStorage();
  private final SessionRunner owner = new SessionRunner(storage);
  private final SessionRunner clerk;

  ColumnPrivilegesTest() {
    owner.run("create user clerk; create user other");
    owner.run(
        "create table staff (id int primary key, name text check (name <> ''), pay int, unique (name, pay))");
    owner.run("insert into staff values (1, 'ann', 4711), (2, 'bob', 4711)");
    owner.run("grant select (id, name), insert (id), update (name) on staff to clerk");
    clerk = new SessionRunner(storage, "clerk", Map.of());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "copy staff to stdout",
        "copy staff (pay) to stdout",
        "copy (select pay from staff) to stdout",
        "copy staff from stdin",
        "copy staff (id, name) from stdin",
        "select xmin from staff",
        "create temp view v as select name from staff where pay = 1; update v set name = 'x'",
        "select pay from staff where id = 1",
        "declare c cursor with hold for select pay from staff",
        "do 'begin perform pay from staff; end'",
        "set session authorization other",
        "select set_config('session_authorization', 'halcyon', false)"
      })
  void isDenied(String sql) {
    assertThat(clerk.ask(sql).lines().getFirst()).startsWith("! 42501");
  }

  @Test
  void grantedColumnsAreCopied() {
    clerk.toCopy.add("3\n".getBytes(StandardCharsets.UTF_8));
    clerk.run("copy staff (id) from stdin");
    clerk.run("copy staff (id) to stdout");
    assertThat(clerk.copied.toString(StandardCharsets.UTF_8).lines())
        .containsExactlyInAnyOrder("1", "2", "3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "bob"})
  void aViolationQuotesNoHiddenColumn(String name) {
    String update = "update staff set name = '" + name + "' where id = 1";
    assertThat(owner.ask(update).lines().toString()).contains("4711");
    assertThat(clerk.ask(update).lines().toString()).contains("! 23").doesNotContain("4711");
  }

  @Test
  void partitionsRevealNoHiddenColumn() {
    owner.run("create table parts (n int check (n <> 5), pay int) partition by range (n, pay)");
    owner.run("create table leaf (pay int, n int constraint parts_n_check check (n <> 5))");
    owner.run("alter table parts attach partition leaf for values from (0, 0) to (9, 0)");
    owner.run("insert into parts values (1, 4711); grant select (n), update (n) on parts to clerk");
    assertThat(clerk.run("update parts set n = n + 1 returning n")).containsExactly("2");
    for (String read :
        List.of("pay from parts", "p from parts p", "xmin from parts", "n from leaf")) {
      assertThat(clerk.ask("select " + read).lines().getFirst()).startsWith("! 42501");
    }
    for (String update : List.of("update parts set n = 5", "update parts set n = 10")) {
      assertThat(owner.ask(update).lines().toString()).contains("4711");
      assertThat(clerk.ask(update).lines().toString()).contains("! 23514").doesNotContain("4711");
    }
  }

  @Test
  void aRevokeReachesTheCachedPlansOfAnotherRouter() {
    clerk.run("prepare one as select name from staff where id = $1");
    for (int run = 0; run < 3; run++) {
      assertThat(clerk.run("execute one(1)")).containsExactly("ann");
    }
    owner.run("revoke select (name) on staff from clerk");
    assertThat(clerk.ask("execute one(1)").lines().getFirst()).startsWith("! 42501");
  }

  @Test
  void aGrantWithoutTheOptionWarnsAndGivesNothing() {
    clerk.run("grant select (id) on staff to other");
    assertThat(clerk.notices.toString()).contains("no privileges were granted");
    assertThat(owner.run("select has_any_column_privilege('other', 'staff', 'select')"))
        .containsExactly("f");
  }

  @Test
  void aRevokeOnTheTableCascadesToGrantsOnItsColumns() {
    owner.run("grant select on staff to clerk with grant option");
    clerk.run("grant select (pay) on staff to other");
    assertThat(owner.ask("drop role other").lines().getFirst()).startsWith("! 2BP01");
    owner.run("revoke select on staff from clerk cascade");
    assertThat(owner.run("select has_any_column_privilege('other', 'staff', 'select')"))
        .containsExactly("f");
  }

  @Test
  void aSessionAuthorizationNeedsASuperuserAtEveryStatement() {
    owner.run("alter role clerk superuser; grant select on staff to other");
    clerk.run("set session authorization other");
    clerk.run("reset all");
    assertThat(clerk.run("select session_user, max(pay) from staff")).containsExactly("other,4711");
    owner.run("alter role clerk nosuperuser");
    assertThat(clerk.ask("select pay from staff").lines().getFirst()).startsWith("! 42501");
    clerk.run("discard all");
    assertThat(clerk.run("select session_user")).containsExactly("clerk");
  }
}
