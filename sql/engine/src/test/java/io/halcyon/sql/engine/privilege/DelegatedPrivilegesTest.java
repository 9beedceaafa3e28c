package io.halcyon.sql.engine.privilege;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Membership;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The limits of predefined roles, admin options, and privileges on types and built-in functions,
/// beyond the single sessions that `SessionAnswerTest` compares with PostgreSQL.
class DelegatedPrivilegesTest {
  private static final String MAY_RESET =
      "select has_function_privilege('bob', 'pg_stat_reset()', 'execute')";

  private final EngineRunner admin = new EngineRunner();
  private final EngineRunner ann = admin.as("ann");

  @BeforeEach
  void create() {
    admin.run("create user ann");
    admin.run("create user bob");
    admin.run("create role team");
    admin.run("create table t (n int)");
    admin.run("create type mood as enum ('calm')");
    admin.run("grant create on schema public to ann");
  }

  private static void fails(EngineRunner user, String sql, String state) {
    assertThatThrownBy(() -> user.run(sql))
        .as(sql)
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(state));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          grant usage on type mood to public  | create table u (m mood)          | revoke usage on type mood from public
          grant pg_read_all_data to ann       | create table u as table t        | revoke pg_read_all_data from ann
          grant team to ann with admin option | grant team to bob                | revoke admin option for team from ann
          grant team to ann with admin option | grant team to bob                | revoke team from ann
          grant team to ann with admin option, inherit false, set false | grant team to bob | revoke team from ann
          """)
  void ddlCannotCommitWhatARevokedPrivilegeAllowed(String grant, String use, String revoke) {
    admin.run(grant);

    assertThatThrownBy(() -> ann.block(() -> admin.run(revoke), use, "meanwhile"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("40001"));
    fails(ann, use, "42501");
  }

  @Test
  void createRoleReachesOnlyAdministeredRoles() {
    admin.run("alter role ann createrole");

    for (String sql :
        List.of(
            "grant pg_read_all_data to ann",
            "grant team to ann",
            "revoke team from bob",
            "create role helper in role team",
            "alter group team add user ann",
            "alter role bob password 'known'",
            "alter role bob set work_mem = '1MB'",
            "alter role ann connection limit 9",
            "drop role bob",
            "create role helper createdb",
            "create role helper bypassrls",
            "create role helper replication")) {
      fails(ann, sql, "42501");
    }

    admin.run("grant bob to ann with admin true, inherit false, set false");
    admin.run("alter role ann bypassrls");
    ann.run("alter role bob password 'known' bypassrls");
    admin.run("revoke admin option for bob from ann");
    fails(ann, "drop role bob", "42501");
  }

  @ParameterizedTest
  @ValueSource(strings = {"nocreatedb", "nobypassrls", "noreplication", "nosuperuser"})
  void aRoleCannotAlterAnAttributeThatItLacks(String option) {
    admin.run("alter role ann createrole");
    ann.run("create role made " + option);

    fails(ann, "alter role made " + option, "42501");
    admin.run("alter role ann " + option.substring(2));
    ann.run("alter role made " + option);
  }

  private List<String> teamMembers() {
    return admin.run(
        "select member::regrole::text from pg_auth_members where roleid = 'team'::regrole order by 1");
  }

  @ParameterizedTest
  @CsvSource({
    "revoke team from ann, '', other",
    "revoke admin option for team from ann, '', ann other",
    "revoke team from ann, ', inherit false, set false', other"
  })
  void membershipsDependOnTheAdminOptionOfTheirGrantor(String revoke, String bare, String left) {
    admin.run("create role carl");
    admin.run("create role other in role team");
    admin.run("grant team to ann with admin option" + bare);
    ann.run("grant team to bob with admin option" + bare);
    admin.as("bob").run("grant team to bob, carl");

    fails(admin, revoke, "2BP01");
    fails(admin, "alter group team drop user ann", "2BP01");
    admin.run(revoke + " cascade");
    assertThat(teamMembers()).containsExactly(left.split(" "));
    assertThat(role("bob").groups()).isEmpty();
  }

  @Test
  void theGrantorIsTheRoleThatHoldsTheAdminOption() {
    admin.run("create role leads role ann");
    admin.run("grant team to leads with admin option");
    ann.run("grant team to bob");
    admin.run("revoke leads from ann");

    fails(admin, "revoke team from leads", "2BP01");
    admin.run("revoke team from leads, bob");
    assertThat(teamMembers()).isEmpty();
  }

  @Test
  void anAdministratorCannotDetachItsOptionFromItsGrantor() {
    admin.run("alter role bob createrole");
    admin.run("grant team to ann with admin option");
    ann.run("grant team to bob with admin option");
    admin.as("bob").run("revoke team from bob");
    admin.as("bob").run("grant team to bob with admin option, inherit false, set false");

    admin.run("revoke team from ann cascade");
    assertThat(role("bob").groups()).isEmpty();
  }

  @Test
  void aRevocationDoesNotMissAnOverlappingGrant() {
    admin.run("grant team to ann with admin option");
    Runnable grant = () -> ann.run("grant team to bob");

    assertThatThrownBy(() -> admin.block(grant, "revoke team from ann cascade", "meanwhile"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("40001"));
  }

  @Test
  void aCreatorAdministersItsRoleWithoutBeingAMember() {
    String state =
        "select concat(pg_has_role('made', 'member'), pg_has_role('made', 'member with admin option'))";
    admin.run("alter role ann createrole");
    ann.run("create role made role bob");
    admin.run("grant select on t to made");
    assertThat(ann.run(state)).containsExactly("ft");
    fails(ann, "table t", "42501");

    ann.run("grant made to ann");
    assertThat(ann.run(state)).containsExactly("tt");
    ann.run("revoke made from ann");
    assertThat(ann.run(state)).containsExactly("ft");

    admin.run("revoke select on t from made");
    ann.run("drop role made");
    assertThat(role("ann").groups()).isEmpty();
  }

  @Test
  void aCreatorAdministersTheRolesOfOverlappingTransactions() {
    admin.run("alter role ann createrole");

    ann.block(() -> admin.as("ann").run("create role second"), "create role first", "meanwhile");

    ann.run("drop role first, second");
  }

  @ParameterizedTest
  @ValueSource(strings = {"inherit false", "inherit true", "set false", "admin option, set false"})
  void aMembershipHasNoOptionsOfItsOwn(String options) {
    assertThatThrownBy(() -> admin.run("grant team to ann with " + options))
        .hasMessageContaining("own INHERIT or SET option is not supported");
  }

  private RoleDescriptor role(String name) {
    return Objects.requireNonNull(admin.engine.catalog().role(name));
  }

  @Test
  void noRoleIsGrantedToPublicButAStoredMembershipApplies() {
    fails(admin, "grant team to public", "42704");
    fails(admin, "revoke team from public", "42704");

    CatalogEdit stored = new CatalogEdit(admin.engine.catalog());
    stored.put(stored.snapshot().publicRole().withMembership(role("team").id(), Membership.PLAIN));
    assertThat(PrivilegeChecker.of(stored.snapshot(), "ann").hasPrivilegesOf(role("team")))
        .isTrue();
  }

  @Test
  void aDatabasesOwnerDoesNotOwnItsBuiltInFunctions() {
    admin.run("create database shop owner ann");
    EngineRunner owner = ann.in("shop");
    fails(owner, "grant execute on function pg_stat_reset() to bob", "42501");
    fails(owner, "grant execute on database shop to bob", "0LP01");
    owner.run("grant all on database shop to bob with grant option");
    assertThat(owner.run(MAY_RESET)).containsExactly("f");

    admin.in("shop").run("grant execute on function pg_stat_reset() to bob");
    owner.run("revoke all on database shop from bob");
    admin.run("alter database shop owner to bob");
    admin.run("alter database shop owner to team");
    assertThat(owner.run(MAY_RESET)).containsExactly("t");
    assertThat(admin.run(MAY_RESET)).containsExactly("f");
    assertThat(owner.run(MAY_RESET.replace("bob", "team"))).containsExactly("f");
    fails(admin, "drop role bob", "2BP01");
  }

  @Test
  void createRoleLeadsToNoAdministratorOfASuperuser() {
    admin.run("create role boss superuser");
    admin.run("grant boss to team with admin option");
    admin.run("alter role ann createrole");

    fails(ann, "grant team to ann", "42501");
    fails(ann, "create role helper in role team", "42501");
    fails(ann, "grant halcyon_kv to ann", "42501");
    fails(admin.as("team"), "grant boss to bob", "42501");
  }

  @Test
  void aColumnOfARevokedTypeCannotBeCopiedOrMadeTemporary() {
    admin.run("create table moods (m mood)");
    admin.run("grant select on moods to ann");
    admin.run("revoke usage on type mood from public");

    assertThat(ann.run("table moods")).isEmpty();
    fails(ann, "create table u (like moods)", "42501");
    fails(ann, "create table u as table moods", "42501");
    fails(ann, "create temp table u (m mood[])", "42501");
    fails(ann, "create materialized view u as table moods", "42501");
  }
}
