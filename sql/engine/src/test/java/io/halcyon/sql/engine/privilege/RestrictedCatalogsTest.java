package io.halcyon.sql.engine.privilege;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The catalogs with password verifiers are checked like tables.
class RestrictedCatalogsTest {
  private final SessionRunner session = new SessionRunner();

  @BeforeEach
  void create() {
    session.run("create role ann; grant create on schema public to ann");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pg_authid", "pg_shadow"})
  void aViewReadsThemAsItsOwner(String catalog) {
    String query = " as select count(*) > 0 from " + catalog;
    session.run("create view lent" + query);
    session.run("create view invoked with (security_invoker)" + query);
    session.run("grant select on lent, invoked to ann; set role ann; create view own" + query);

    assertThat(session.run("table lent")).containsExactly("t");
    assertThat(session.sqlState("table invoked")).isEqualTo("42501");
    assertThat(session.sqlState("table own")).isEqualTo("42501");
    assertThat(session.sqlState("select from lent, " + catalog)).isEqualTo("42501");
    session.run("reset role");
    assertThat(session.run("table invoked")).containsExactly("t");
    assertThat(session.sqlState("table own")).isEqualTo("42501");
    session.run("grant pg_read_all_data to ann");
    assertThat(session.run("table own")).containsExactly("t");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "copy pg_authid to stdout",
        "copy (table pg_shadow) to stdout",
        "explain table pg_authid",
        "declare c cursor with hold for table pg_authid",
        "create table u as table pg_authid",
        "create materialized view u as table pg_authid",
        "create temp view u as table pg_authid; table u",
        "insert into t select rolpassword from pg_authid",
        "update t set s = rolpassword from pg_authid",
        "delete from t using pg_authid",
        "insert into t values ('') returning (select max(passwd) from pg_shadow)",
        "merge into t using pg_authid on false when not matched then insert values (rolpassword)",
        "do $$ declare s text := (select max(passwd) from pg_shadow); begin end $$",
        "do $$ begin if exists (table pg_authid) then null; end if; end $$",
        "create function f() returns text return (select max(passwd) from pg_shadow); select f()",
        "create function f() returns text immutable language sql as 'select max(passwd) from pg_shadow';"
            + " create index on t ((s || f())); insert into t values ('')",
        "create procedure p(text) language sql as 'select 1'; call p((select max(passwd) from pg_shadow))",
        "create policy p on t using (exists (table pg_authid));"
            + " alter table t enable row level security, force row level security; table t"
      })
  void noStatementOfAPlainRoleReadsThem(String sql) {
    session.run("set role ann; create table t (s text); insert into t values ('')");

    assertThat(session.sqlState(sql)).isIn("42501", "0A000");
  }

  @Test
  void aPreparedStatementIsCheckedAgain() {
    session.run("prepare q as table pg_authid; execute q; set role ann");
    assertThat(session.sqlState("execute q")).isEqualTo("42501");

    session.run("reset role; grant pg_read_all_data to ann");
    session.run("set role ann; execute q");
    new SessionRunner(session.storage).run("revoke pg_read_all_data from ann");
    assertThat(session.sqlState("execute q")).isEqualTo("42501");
  }

  @Test
  void aMaterializedViewIsRefreshedAsItsOwner() {
    session.run("set role ann; create materialized view m as table pg_authid with no data");
    session.run("reset role");

    assertThat(session.sqlState("refresh materialized view m")).isEqualTo("42501");
  }
}
