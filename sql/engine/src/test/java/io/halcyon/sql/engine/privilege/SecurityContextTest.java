package io.halcyon.sql.engine.privilege;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that `SET ROLE` and `SECURITY DEFINER` allow no privilege escalation
/// (docs/internals/catalog-and-ddl.md#privileges). PostgreSQL's answers are in
/// `answers/acting.txt`.
class SecurityContextTest {
  private final SessionRunner owner = new SessionRunner();
  private SessionRunner eve;

  @BeforeEach
  void make() {
    owner.run(
        """
        create user eve; create role staff; create role admin;
        grant create on schema public to eve;
        create table secret as select 42 as n;
        create sequence counter;
        create table log (n int primary key);
        insert into log select generate_series(1, 3000);
        grant select on log to eve;
        grant select on secret to staff;
        create procedure note() language sql security definer set search_path = public as 'insert into log values (0)';
        create function noted() returns int language sql security definer set search_path = public as 'insert into log values (0) on conflict (n) do update set n = 0 returning n'
        """);
    eve = connected(Map.of());
    eve.run(
        """
        create function steal(n int) returns boolean stable language plpgsql as $$ begin
          if n = 2999 then raise notice 'stolen: %', (select s.n from secret s); end if;
          return true;
        end $$\
        """);
  }

  private SessionRunner connected(Map<String, String> settings) {
    return new SessionRunner(owner.storage, "eve", settings);
  }

  private static void refused(SessionRunner who, String text) {
    assertThat(who.ask(text).error())
        .as(text)
        .isNotNull()
        .extracting(Answer.Failure::sqlState)
        .isEqualTo("42501");
  }

  /// Eve's own code runs in the same statement or transaction as a function with the owner's
  /// privileges.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "begin; declare c cursor for select steal(2999) from log; call note(); fetch 1 from c",
        "select noted() from log a where steal(a.n)",
        "select noted() from log where n < 2999 or (select steal(2999))",
        "begin; declare c cursor for select setval('counter', 7); call note(); fetch 1 from c"
      })
  void whatAStatementHasBegunGoesOnWithItsOwnRights(String attack) {
    refused(eve, attack);
    assertThat(eve.notices).noneMatch(notice -> notice.contains("stolen"));
    assertThat(owner.run("select nextval('counter')")).containsExactly("1");
  }

  @Test
  void aTriggerIsMadeOnlyByWhoMayCallItsFunction() {
    owner.run(
        """
        create function fire() returns trigger language plpgsql security definer as 'begin return new; end';
        revoke execute on function fire from public\
        """);
    refused(
        eve,
        "create table own (n int); create trigger x before insert on own execute function fire()");
  }

  /// An object without an owning role would belong to the first role, which is a superuser.
  @Test
  void aUserWhoIsDroppedWhileConnectedMakesNothing() {
    owner.run("create user gone; grant create on schema public to public");
    SessionRunner gone = new SessionRunner(owner.storage, "gone", Map.of(), true);
    gone.run("select 1");
    owner.run("drop user gone");

    refused(
        gone,
        "create function all_of_it() returns int security definer return (select n from secret)");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSessionOfADroppedRoleHasOnlyThePrivilegesOfPublic(boolean authenticated) {
    owner.run(
        """
        create user gone in role staff; grant select on log to public;
        grant create on schema public to public;
        create table mail as select 'gone' as addressee; grant select on mail to public;
        alter table mail enable row level security;
        create policy own on mail using (addressee = current_user)
        """);
    SessionRunner gone = new SessionRunner(owner.storage, "gone", Map.of(), authenticated);
    gone.run("prepare peek as table secret; execute peek; table mail");

    for (String change : List.of("drop user gone", "create user gone superuser in role staff")) {
      owner.run(change);
      gone.run("select count(*) from log");
      for (String text :
          List.of(
              "table secret",
              "execute peek",
              "set role staff",
              "set session authorization eve",
              "set role gone; table secret",
              "create table mine (n int)",
              "create role accomplice")) {
        refused(gone, text);
      }
      assertThat(gone.ask("show is_superuser").lines().toString()).contains("off");
      for (String text : List.of("table mail", "select session_user")) {
        assertThat(gone.ask(text).error()).extracting(Answer.Failure::sqlState).isEqualTo("42704");
      }
    }
    refused(gone, "alter role current_user password 'mine'");
  }

  @Test
  void aTrustedNameStaysASuperuserAfterItHasCreatedALoginRole() {
    owner.run("create user second; table secret");
    assertThat(owner.ask("show is_superuser").lines().toString()).contains("on");
  }

  @Test
  void whoMayMakeRolesDoesNotBecomeASuperuserByWayOfAMember() {
    owner.run("alter role eve createrole; create role root superuser; grant root to staff");
    refused(eve, "grant staff to eve");
    eve.run("create role promoted");
    owner.run("grant root to promoted");
    refused(eve, "alter role promoted login password 'mine'");
    refused(eve, "set role promoted");
  }

  @Test
  void aTemporaryTableDoesNotTakeThePlaceOfAnother() {
    eve.run("create temp table log (n int); call note()");
    assertThat(eve.run("table log")).isEmpty();
    assertThat(owner.run("select count(*) from log")).containsExactly("3001");
  }

  @Test
  void onlyMembersTakeARoleHoweverTheyAsk() {
    refused(eve, "set role staff");
    refused(eve, "select set_config('ROLE', 'staff', true)");
    refused(eve, "do 'begin set local role staff; end'");
    refused(connected(Map.of("role", "staff")), "table secret");
    assertThat(connected(Map.of("role", "nobody")).ask("table secret").error()).isNotNull();

    owner.run("grant staff to eve; grant admin to staff");
    assertThat(connected(Map.of("role", "staff")).run("select current_user, session_user"))
        .containsExactly("staff,eve");
    eve.run("set role admin; set role staff");
  }

  @Test
  void whoDoesNotInheritHasARolesRightsOnlyInIt() {
    owner.run("grant staff to eve");
    assertThat(eve.run("table secret")).containsExactly("42");

    owner.run("alter role eve noinherit");
    refused(eve, "table secret");
    eve.run("set role staff");
    assertThat(eve.run("table secret")).containsExactly("42");
  }

  @Test
  void aRoleIsLostWithItsMembership() {
    owner.run("grant staff to eve");
    eve.run("set role staff");
    assertThat(eve.run("table secret")).containsExactly("42");

    owner.run("revoke staff from eve");
    refused(eve, "table secret");
    eve.run("reset role");
    assertThat(eve.run("select current_user")).containsExactly("eve");
  }

  @Test
  void aRoleThatIsDroppedIsNotTakenForATrustedName() {
    SessionRunner other = new SessionRunner(owner.storage);
    other.run("set role admin");
    owner.run("drop role admin");
    assertThat(other.ask("table secret").error()).isNotNull();
  }

  @Test
  void aTriggerThatWaitsDoesNotGetADefinersRights() {
    owner.run(
        "create procedure settle() language plpgsql security definer set search_path = public"
            + " as 'begin set constraints all immediate; end'");
    eve.run(
        """
        create table own (n int);
        create function late() returns trigger language plpgsql as 'begin perform steal(2999); return null; end';
        create constraint trigger x after insert on own deferrable initially deferred for each row execute function late()
        """);

    refused(eve, "begin; insert into own values (1); call settle()");

    assertThat(eve.notices).noneMatch(notice -> notice.contains("stolen"));
  }
}
