package io.halcyon.sql.engine.privilege;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Tier;
import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.engine.SessionRunner;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Row-level security (docs/internals/catalog-and-ddl.md#row-level-security), beyond what
/// `answers/policies.txt` compares with PostgreSQL.
class PoliciesTest {
  private static final List<String> POLICIES =
      List.of(
          "tenant = 1",
          "tenant = current_setting('app.tenant')::int",
          "tenant = mine()",
          "tenant in (select tenant from members where who = current_user)",
          "exists (select from members m where m.tenant = t.tenant and who = current_user)",
          "tenant = 1 or id = -1");

  /// Each fails, or makes a notice, for the rows of other tenants.
  private static final List<String> PRYING =
      List.of(
          "v::int > 5",
          "v::int = n",
          "1 / (tenant - 2) < 0",
          "spy(v)",
          "v like 'secret\\'",
          "(id = 7 or v::int = 3)",
          "(n = 2 and v::int > 0 or id = 3)",
          "(v = 'secret' and n = boom() or id = 3)",
          "v = 'secret' and n = boom()",
          "v::int in (select k from u)",
          "(n, v::int) in (select k, k from u)",
          "exists (select from u where u.k = t.v::int)",
          "array[array[v], case when tenant = 2 then array[v, v] else array[v] end] is not null");

  private static final List<String> STATEMENTS =
      List.of(
          "select id from t where %s order by id",
          "select id from t where id between 900 and 1100 and %s order by id",
          "select id from t where id = 1000 and %s",
          "select id from t where n = 2 and %s order by id desc limit 3",
          "select id from t where %s order by v::int, id limit 3 for update",
          "select n, sum(v::int) from t where %s group by n order by n",
          "select v::int, count(*) from t group by v, id, n, tenant having %s order by id limit 5",
          "select min(id), max(n) from t where %s",
          "select count(*) from u join t on t.v::int = u.k and %s",
          "select count(*) from u left join t on t.id = u.k where %s",
          "select count(*) from u o where exists (select from t where t.n = o.k and %s)",
          "select (select max(id) from t where t.n = o.k and %s) from u o order by o.k",
          "select count(*) from (select * from t union all select * from t) t where %s",
          "select count(*) from (select distinct * from t) t where %s",
          "select count(*) from own t where %s",
          "select count(*) from fenced t where %s",
          "with w as (update t set n = n where %s returning id) select count(*) from w",
          "with w as (delete from t where %s and random() > 1 returning id) select count(*) from w",
          "merge into t using u o on t.id = o.k and %s when matched then update set n = t.n");

  private static SessionRunner tenant(String policy, String rows) {
    SessionRunner sql = new SessionRunner();
    sql.run(
        """
        create role ada;
        create table t (id int primary key, tenant int, n int, v text);
        insert into t select g, 2 - g %% 2, g %% 5, case g %% 2 when 1 then (g %% 9)::text else 'secret' end
          from generate_series(1, 1500) g where %s;
        create index on t (n);
        create index on t (v);
        create table members as select 1 as tenant, 'ada'::name as who;
        create table u as select generate_series(1, 4) as k;
        create function mine() returns int stable return 1;
        create view own with (security_invoker) as table t;
        create view fenced with (security_barrier) as select * from t where %s;
        create function boom() returns int stable language plpgsql as $$ begin raise 'called'; end $$;
        create function spy(v text) returns bool stable language plpgsql
          as $$ begin if v = 'secret' then raise notice 'seen'; end if; return true; end $$;
        grant all on t, u, members, own, fenced to ada;
        alter table t enable row level security;
        create policy p on t using (%2$s)
        """
            .formatted(rows, policy));
    sql.run("set role ada; set app.tenant = 1");
    return sql;
  }

  static List<String> policies() {
    return Tier.configured().sample(POLICIES);
  }

  @ParameterizedTest
  @MethodSource("policies")
  void noStatementCanTellWhetherThereAreHiddenRows(String policy) {
    SessionRunner shared = tenant(policy, "true");
    SessionRunner alone = tenant(policy, "g % 2 = 1");
    List<String> telling = new ArrayList<>();
    for (int form = 0; form < STATEMENTS.size(); form++) {
      // Each pair has its turn with one policy, or with all if that is asked for.
      int step = Boolean.getBoolean("halcyon.policies.all") ? 1 : POLICIES.size();
      for (int i = (form + POLICIES.indexOf(policy)) % step; i < PRYING.size(); i += step) {
        String statement = STATEMENTS.get(form).formatted(PRYING.get(i));
        Answer expected = alone.ask(statement);
        assertThat(String.valueOf(expected.error()))
            .as(statement)
            .doesNotContain("sqlState=42", "XX000");
        if (!shared.ask(statement).equals(expected) || !shared.notices.isEmpty()) {
          telling.add(statement);
        }
        shared.notices.clear();
      }
    }
    assertThat(String.join("\n", telling)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from t where id = 7",
        "select * from t where v like '7x%' and n::text > ''",
        "select * from t where id > 100 order by id limit 2",
        "select * from u join t on t.id = u.k",
        "update t set n = 1 where id in (1, 2, 3)"
      })
  void indexesAreUsedUnderRowSecurity(String statement) {
    for (String policy : POLICIES) {
      SessionRunner sql = tenant(policy, "true");
      sql.run("reset role; analyze; set role ada");
      sql.storage.rowsRead.set(0);
      sql.storage.evaluatedPages.clear();
      sql.run(statement);
      assertThat(sql.storage.evaluatedPages).as(policy).isEmpty();
      assertThat(sql.storage.rowsRead.get()).as(policy).isLessThan(300);
    }
  }

  @Test
  void anIndexServesThePolicyItself() {
    SessionRunner sql = tenant("n = current_setting('app.tenant')::int", "true");
    assertThat(sql.run("explain select id from t").getFirst()).contains("t_n_idx");
  }

  @Test
  void statisticsCopyAndUpsertsDoNotRevealHiddenRows() {
    SessionRunner sql = tenant("tenant = 1", "true");
    sql.run("reset role; analyze t; set role ada");
    assertThat(sql.run("select from pg_stats where tablename = 't'")).isEmpty();
    assertThat(sql.sqlState("copy t from stdin")).isEqualTo("0A000");
    assertThat(
            sql.sqlState(
                "insert into t values (2, 1) on conflict (id) do update set n = 1 where t.v::int > 0"))
        .isEqualTo("42501");
  }

  @Test
  void aLargeInsertIsCheckedAgainstPolicies() {
    SessionRunner sql = tenant("tenant = 1", "false");
    assertThat(
            sql.sqlState("insert into t select g, 1 + g / 30000 from generate_series(1, 30000) g"))
        .isEqualTo("42501");
  }

  @Test
  void aPreparedStatementFollowsRolesAndPolicies() {
    SessionRunner sql = tenant("tenant = 1", "true");
    sql.run("prepare p as select count(*) from t");
    assertThat(sql.run("execute p")).containsExactly("750");
    assertThat(sql.sqlState("set row_security = off; execute p")).isEqualTo("42501");
    assertThat(sql.run("reset role; execute p")).containsExactly("1500");
    sql.run("alter policy p on t using (id < 4)");
    assertThat(sql.run("set role ada; execute p")).containsExactly("3");
  }

  @Test
  void aPolicyIsIndependentOfTheReadersSettings() {
    SessionRunner sql =
        tenant(
            "exists (select from members where '2024-02-01 00:00'::timestamptz > '2024-01-31 23:30Z' and members.tenant = t.tenant)",
            "true");
    sql.run("create temp table members as select 2 as tenant; set timezone = 'Asia/Tokyo'");
    assertThat(sql.run("select distinct tenant from t")).containsExactly("1");
  }

  @Test
  void aMaterializedViewHasItsOwnersRows() {
    SessionRunner sql = tenant("tenant = 1", "true");
    sql.run("reset role; grant create on schema public to ada; set role ada");
    sql.run("create materialized view m as select count(*) from t");
    sql.run("refresh materialized view m");
    assertThat(sql.run("table m")).containsExactly("750");
    sql.run("reset role");
    assertThat(sql.sqlState("refresh materialized view m")).isEqualTo("0A000");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "delete from %s where",
        "update %s set n = n where",
        "update %s set n = n from (values (1)) v (one) where one ="
      })
  void aSecurityBarrierKeepsWritesFromRowsThatInnerViewsHide(String change) {
    for (String view : List.of("shielded", "twice_shielded")) {
      SessionRunner sql = new SessionRunner();
      sql.run(
          """
          create table t (id int primary key, n int); insert into t values (1, 0), (2, 1);
          create view shown as select * from t where id in (select generate_series(2, t.id));
          create view shielded with (security_barrier) as select * from shown;
          create view twice_shielded with (security_barrier) as select * from shielded where id < 9
          """);
      String condition = change.endsWith("=") ? " 1 / n" : " 1 / n = 1";
      assertThat(sql.run(change.formatted(view) + condition + " returning id"))
          .containsExactly("2");
    }
  }
}
