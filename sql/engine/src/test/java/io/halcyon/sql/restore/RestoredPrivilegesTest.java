package io.halcyon.sql.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Predefined roles, admin options and privileges on types and built-in functions, through each
/// kind of restore.
class RestoredPrivilegesTest {
  private static final RestoreScope CLUSTER = new RestoreScope(List.of(), "", "");
  private static final RestoreScope DATABASE = new RestoreScope(List.of(), "halcyon", "again");
  private static final RestoreScope TABLE = new RestoreScope(List.of("t"), "", "");
  private static final String PRIVILEGES =
      """
      select r, has_type_privilege(r, 'mood', 'usage'), has_type_privilege(r, 't', 'usage'),
        has_function_privilege(r, 'pg_stat_reset()', 'execute'), has_table_privilege(r, 't', 'select')
      from unnest('{ann,bob,eve,pg_monitor}'::text[]) r
      """;
  private static final String COMMENT = "select obj_description('t_id_seq'::regclass, 'pg_class')";

  private final SessionRunner source = new SessionRunner();

  @BeforeEach
  void grant() {
    source.run(
        """
        create role ann; create role bob; create role eve; create role team;
        create type mood as enum ('calm'); create table t (id serial, m mood);
        comment on sequence t_id_seq is 'ids';
        revoke usage on type mood, t from public; grant usage on type mood to ann with grant option;
        grant execute on function pg_stat_reset() to ann with grant option;
        grant select on t to pg_monitor; grant pg_read_all_data to eve; grant team to ann with admin option;
        alter default privileges revoke usage on types from public;
        alter default privileges grant usage on types to eve;
        set role ann; grant usage on type mood to bob; grant execute on function pg_stat_reset() to bob;
        grant team to bob; reset role
        """);
  }

  private static InMemoryStorage withOtherRoleIds() {
    SessionRunner target = new SessionRunner();
    target.run("create role stranger; create role eve; create role bob; create role ann");
    return target.storage;
  }

  @Test
  void aClusterKeepsAllOfThem() {
    InMemoryStorage target = new InMemoryStorage();
    new MemoryBackup(source.storage).restore(CLUSTER, target);

    EngineRunner sql = new EngineRunner(target);
    assertThat(sql.run(PRIVILEGES))
        .containsExactly("ann,t,f,t,f", "bob,t,f,t,f", "eve,f,f,f,t", "pg_monitor,f,f,f,t");
    assertThat(
            sql.run(
                """
                select member::regrole::text, nullif(grantor, 10)::regrole::text, admin_option from pg_auth_members
                where roleid = 'team'::regrole
                """))
        .containsExactlyInAnyOrder("ann,NULL,t", "bob,ann,f");
    assertThat(sql.run(COMMENT)).containsExactly("ids");
  }

  @Test
  void aDatabaseKeepsItsGrantsWithTheirGrantorsAndBringsNoMemberships() {
    InMemoryStorage target = withOtherRoleIds();
    new MemoryBackup(source.storage).restore(DATABASE, target);

    EngineRunner sql = new EngineRunner(target).in("again");
    assertThat(sql.run(PRIVILEGES))
        .containsExactly("ann,t,f,t,f", "bob,t,f,t,f", "eve,f,f,f,f", "pg_monitor,f,f,f,t");
    assertThat(sql.run(COMMENT)).containsExactly("ids");
    sql.run("create domain later as int");
    assertThat(sql.run("select typacl from pg_type where typname = 'later'"))
        .singleElement()
        .asString()
        .matches("\\{\\w+=U/\\w+,eve=U/\\w+}");
    assertThat(
            sql.in("halcyon")
                .run("select has_function_privilege('ann', 'pg_stat_reset()', 'execute')"))
        .containsExactly("f");

    sql.run("revoke usage on type mood from ann cascade");
    sql.run("revoke execute on function pg_stat_reset() from ann cascade");
    assertThat(sql.run(PRIVILEGES)).contains("ann,f,f,f,f", "bob,f,f,f,f");
  }

  @Test
  void aTableBringsNoGrantsAndOpensNoType() {
    InMemoryStorage target = withOtherRoleIds();
    new MemoryBackup(source.storage).restore(TABLE, target);

    EngineRunner sql = new EngineRunner(target);
    assertThat(sql.run(PRIVILEGES))
        .containsExactly("ann,f,f,f,f", "bob,f,f,f,f", "eve,f,f,f,f", "pg_monitor,f,f,f,f");
    assertThat(sql.run(COMMENT)).containsExactly("ids");
  }
}
