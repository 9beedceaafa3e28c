package io.halcyon.sql.engine.privilege;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.engine.EarlierForms;
import io.halcyon.sql.engine.SessionRunner;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An overload of a built-in function changes nothing of what others have written. What PostgreSQL
/// answers otherwise is in `answers/overloads.txt`.
class OverloadsTest {
  private final SessionRunner owner = new SessionRunner();
  private SessionRunner eve;

  @BeforeEach
  void create() {
    owner.run(
        """
        create user eve; create user ann; create schema own authorization eve;
        grant create on schema public to eve, ann;
        create table note (author varchar(9), body text);
        insert into note values ('EVE', 'hers'), ('ANN', 'secret');
        grant select on note to eve;
        create function is_mine(author varchar) returns bool stable language sql as 'select lower(author) = current_user';
        create function folded(author varchar) returns text immutable language sql as 'select lower(author)';
        create function dynamic() returns text language plpgsql security definer as $$
          declare t text; begin execute 'select lower(''A''::varchar)' into t; return t; end $$;
        create procedure called(inout t text) language sql security definer as $$ select lower('A'::varchar) $$;
        create view hers with (security_barrier) as select body from note where lower(author) = 'eve';
        grant select on hers to eve
        """);
    eve = new SessionRunner(owner.storage, "eve", Map.of());
  }

  private void overload() {
    eve.run(
        """
        create function own.lower(text) returns text immutable language sql as $$ select 'eve' $$;
        create function public.lower(varchar) returns text immutable language sql as $$ select 'eve' $$;
        set search_path = own, public, pg_catalog
        """);
    assertThat(eve.run("select lower('A'), lower('A'::varchar)")).containsExactly("eve,eve");
  }

  @Test
  void policiesAndViewsHideWhatTheyDid() {
    owner.run(
        """
        alter table note enable row level security;
        create policy plain on note using (lower(author) = current_user);
        create policy indirect on note using (is_mine(author))
        """);
    overload();

    assertThat(eve.run("select body from note")).containsExactly("hers");
    assertThat(eve.run("select body from hers")).containsExactly("hers");
  }

  @Test
  void othersRoutinesDoNotCallIt() {
    overload();

    assertThat(eve.run("select dynamic(), folded('A'), lower('A')")).containsExactly("a,a,eve");
    assertThat(eve.run("call called(null)")).containsExactly("a");
  }

  @Test
  void itsOwnersRoutinesDo() {
    overload();
    eve.run("create function own.f() returns text language sql as $$ select lower('A') $$");

    assertThat(eve.run("select f()")).containsExactly("eve");
  }

  @Test
  void aChangeOfOwnerCannotOutdateAnIndex() {
    overload();
    owner.run("alter function folded owner to ann; create index on note (folded(author))");

    assertThat(owner.ask("alter function lower(varchar) owner to ann").error())
        .isNotNull()
        .extracting(Answer.Failure::sqlState)
        .isEqualTo("2BP01");
  }

  @Test
  void oneFromBeforeTheUpgradeLeavesIndexesAsTheyAre() {
    owner.run(
        "create function lower(varchar) returns text immutable language sql as $$ select 'own' $$");
    EarlierForms.withoutFields(owner.storage, "lower", "overloads");
    owner.run("create index on note (folded(author))");

    assertThat(
            owner.run(
                "select folded(author), lower(author) from note where folded(author) = 'ann'"))
        .containsExactly("ann,own");
  }

  @Test
  void serialAndHiddenKeysDoNotCallIt() {
    owner.run(
        """
        create function gen_random_uuid() returns uuid language sql as 'select null::uuid';
        create function nextval(regclass) returns bigint language sql as 'select 0';
        set search_path = public, pg_catalog;
        create table keyless (n serial, a int)
        """);

    assertThat(owner.run("insert into keyless (a) values (5), (5) returning n"))
        .containsExactly("1", "2");
  }
}
