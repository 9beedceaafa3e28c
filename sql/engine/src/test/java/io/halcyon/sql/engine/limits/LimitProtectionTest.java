package io.halcyon.sql.engine.limits;

import static io.halcyon.sql.engine.limits.LimitedTenant.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// How limits are set and shown, and that their tenant cannot lift them.
class LimitProtectionTest {
  private final LimitedTenant tenant = new LimitedTenant();
  private final SessionRunner admin = tenant.admin;
  private final SessionRunner ann = tenant.ann;

  @Test
  void aSuperuserSetsListsAndRemovesLimits() {
    admin.run("ALTER DATABASE shop SET halcyon.max_stored_bytes = '10240MB'");
    admin.run("ALTER DATABASE shop SET halcyon.weight = 50");
    admin.run("ALTER ROLE ann SET Halcyon.Max_Statement_Time = 30000");
    admin.run("ALTER ROLE ann SET halcyon.max_memory TO '64MB'");
    admin.run("ALTER ROLE ann SET temp_file_limit = '1GB'");
    admin.run("ALTER ROLE ann SET halcyon.max_objects = 5");
    assertThat(admin.notices).isEmpty();
    assertThat(ann.run("SELECT kind, name, parameter, setting, maximum, used FROM halcyon_limits"))
        .containsExactlyInAnyOrder(
            "database,shop,halcyon.weight,50,50,NULL",
            "database,shop,halcyon.max_stored_bytes,10GB,10737418240,0",
            "role,ann,halcyon.max_memory,64MB,67108864,NULL",
            "role,ann,temp_file_limit,1GB,1073741824,NULL",
            "role,ann,halcyon.max_objects,5,5,1",
            "role,ann,halcyon.max_statement_time,30s,30000,NULL");
    assertThat(ann.run("SHOW halcyon.max_statement_time")).containsExactly("30s");

    admin.run("CREATE USER bob");
    assertThat(tenant.connect("bob", "halcyon").run("TABLE halcyon_limits")).isEmpty();

    admin.run("ALTER ROLE ann RESET ALL");
    admin.run("ALTER DATABASE shop RESET halcyon.weight");
    admin.run("ALTER DATABASE shop SET halcyon.max_stored_bytes = -1");
    assertThat(tenant.limits()).isEmpty();
  }

  @Test
  void theSettingsThatADumpReadsRecreateTheLimits() {
    admin.run("ALTER DATABASE shop SET halcyon.max_stored_bytes = '1536MB'");
    admin.run("ALTER ROLE ann SET halcyon.max_statement_time = 1500");
    List<String> limits = tenant.limits();
    List<String> dump =
        admin.run(
            """
            SELECT format('ALTER %s SET %I TO %L', who, split_part(s, '=', 1), split_part(s, '=', 2))
            FROM pg_db_role_setting, unnest(setconfig) s,
                LATERAL (SELECT CASE setrole WHEN 0 THEN 'DATABASE shop' ELSE 'ROLE ann' END) h(who)
            """);
    admin.run("ALTER DATABASE shop RESET ALL; ALTER ROLE ann RESET ALL");
    dump.forEach(admin::run);
    assertThat(tenant.limits()).hasSize(2).isEqualTo(limits);
  }

  @Test
  void invalidValuesAndPlacesAreRefused() {
    for (String value : List.of("'lots'", "0", "10001", "'5MB'", "-2", "1e99")) {
      assertThat(refused(admin, "22023", "ALTER ROLE ann SET halcyon.weight = " + value))
          .contains("halcyon.weight");
    }
    refused(admin, "0A000", "ALTER ROLE ann IN DATABASE shop SET halcyon.max_objects = 1");
    refused(admin, "0A000", "ALTER ROLE ALL SET halcyon.max_objects = 1");
    assertThat(tenant.limits()).isEmpty();
  }

  @Test
  void noSettingStatementOfTheTenantChangesALimit() {
    admin.run("ALTER DATABASE shop SET halcyon.max_objects = 3");
    admin.run("ALTER ROLE ann SET halcyon.max_objects = 3");
    admin.run(
        "CREATE FUNCTION run(sql text) RETURNS void SECURITY DEFINER LANGUAGE plpgsql"
            + " AS 'BEGIN EXECUTE sql; END'");
    List<String> before = tenant.limits();
    for (String holder : List.of("DATABASE shop", "ROLE ann", "ROLE ann IN DATABASE shop")) {
      for (String change :
          List.of(
              "SET halcyon.max_objects = 9",
              "SET \"HALCYON.MAX_OBJECTS\" = 9",
              "SET halcyon.max_objects TO DEFAULT",
              "SET halcyon.max_objects FROM CURRENT",
              "RESET halcyon.max_objects",
              "SET halcyon.weight = 10000")) {
        refused(ann, "42501", "ALTER %s %s".formatted(holder, change));
        refused(ann, "42501", "SELECT run($$ALTER %s %s$$)".formatted(holder, change));
      }
      ann.run("ALTER %s SET search_path = public".formatted(holder));
      ann.run("ALTER %s RESET ALL".formatted(holder));
      ann.run("SELECT run('ALTER %s RESET ALL')".formatted(holder));
    }
    assertThat(tenant.limits()).isEqualTo(before);

    refused(ann, "55P02", "SET halcyon.max_objects = 9");
    refused(ann, "55P02", "SELECT set_config('halcyon.max_objects', '9', false)");
    refused(
        ann, "55P02", "CREATE FUNCTION more() RETURNS int SET halcyon.max_objects = 9 RETURN 1");
    Map<String, String> eager = Map.of("halcyon.max_objects", "9");
    assertThatThrownBy(
            () -> SessionRunner.connect(tenant.storage, tenant.engine, "ann", "shop", eager))
        .hasMessageContaining("cannot be set here");
  }

  @Test
  void theTenantCanOnlyLowerTempFileLimit() {
    admin.run("ALTER ROLE ann SET temp_file_limit = '10MB'");
    assertThat(ann.run("SELECT current_setting('temp_file_limit') FROM pg_database LIMIT 1"))
        .containsExactly("10MB");
    ann.run("SET temp_file_limit = -1");
    assertThat(ann.run("SHOW temp_file_limit")).containsExactly("10MB");
    ann.run("SET temp_file_limit = '1MB'");
    assertThat(ann.run("SHOW temp_file_limit")).containsExactly("1MB");

    ann.run("ALTER ROLE ann SET temp_file_limit = '1GB'");
    ann.run("ALTER ROLE ann RESET temp_file_limit");
    assertThat(ann.notices).hasSize(2).allMatch(each -> each.contains("stays at 10MB"));
    ann.run("ALTER ROLE ann IN DATABASE shop SET temp_file_limit = '1GB'");
    SessionRunner later = tenant.connect("ann", "shop");
    assertThat(later.run("SHOW temp_file_limit")).containsExactly("10MB");

    admin.run("ALTER ROLE ann SET temp_file_limit = '20MB'");
    assertThat(later.run("SELECT current_setting('temp_file_limit') FROM pg_database LIMIT 1"))
        .containsExactly("20MB");
    ann.run("ALTER ROLE ann SET temp_file_limit = '5MB'");
    assertThat(tenant.limits()).containsExactly("ann,temp_file_limit,5MB");
  }

  @Test
  void aLimitedDatabaseCannotBeReplacedCopiedOrGivenAway() {
    admin.run("ALTER ROLE ann CREATEDB; CREATE ROLE team CREATEDB; GRANT team TO ann");
    admin.run("ALTER DATABASE shop SET halcyon.max_stored_bytes = '1MB'");
    SessionRunner outside = tenant.connect("ann", "halcyon");
    refused(outside, "42501", "DROP DATABASE shop");
    refused(outside, "42501", "ALTER DATABASE shop OWNER TO team");
    refused(outside, "42501", "REASSIGN OWNED BY ann TO team");
    refused(outside, "42501", "CREATE DATABASE other");
    refused(outside, "42501", "CREATE DATABASE other TEMPLATE shop");
    outside.run("SET ROLE team");
    refused(outside, "42501", "CREATE DATABASE other");
    outside.run("RESET ROLE");
    outside.run("ALTER DATABASE shop RENAME TO store");
    assertThat(tenant.limits()).containsExactly("store,halcyon.max_stored_bytes,1MB");
  }

  @Test
  void newDatabasesAndRolesInheritLimitsAndCanBeDropped() {
    admin.run("ALTER ROLE ann CREATEDB CREATEROLE");
    admin.run("ALTER ROLE ann SET halcyon.max_statement_time = '1min'");
    admin.run("ALTER ROLE ann SET halcyon.weight = 500");
    admin.run("ALTER DATABASE shop SET halcyon.weight = 10");
    ann.run("CREATE USER app");
    ann.run("CREATE DATABASE shadow");
    ann.run("CREATE DATABASE twin TEMPLATE shop");
    assertThat(tenant.limits())
        .filteredOn(row -> !row.matches("(ann|shop),.*"))
        .containsExactly(
            "app,halcyon.max_statement_time,1min",
            "shadow,halcyon.weight,10",
            "twin,halcyon.weight,10");
    refused(ann, "42501", "ALTER ROLE app RESET halcyon.max_statement_time");

    ann.run("DROP DATABASE shadow");
    admin.run("ALTER ROLE app SET halcyon.max_statement_time = '1s'");
    refused(ann, "42501", "DROP ROLE app");
    admin.run("ALTER ROLE app SET halcyon.max_statement_time = '1min'");
    ann.run("DROP ROLE app");
  }

  @Test
  void aLimitedRoleCannotTakeOverTheLoginOfAnother() {
    admin.run("ALTER ROLE ann CREATEROLE; CREATE ROLE free");
    admin.run("ALTER ROLE ann SET halcyon.max_statement_time = '1min'");
    for (String change : List.of("PASSWORD 'known'", "LOGIN")) {
      refused(ann, "42501", "ALTER ROLE free " + change);
    }
    ann.run("ALTER ROLE ann PASSWORD 'new'; CREATE ROLE app; ALTER ROLE app LOGIN PASSWORD 'p'");
  }

  @Test
  void aLimitedRoleCannotMoveItsObjectsToAnUnlimitedOne() {
    admin.run("ALTER ROLE ann CREATEROLE; CREATE ROLE team; GRANT team TO ann");
    admin.run("GRANT CREATE ON SCHEMA public TO team");
    admin.run("ALTER ROLE ann SET halcyon.max_stored_bytes = '1MB'");
    ann.run("CREATE TABLE t (id int)");
    refused(ann, "42501", "CREATE USER second");
    assertThat(refused(ann, "42501", "ALTER TABLE t OWNER TO team"))
        .isEqualTo("permission denied to make role \"team\" the owner of \"t\"");
    refused(ann, "42501", "SET ROLE team; CREATE TABLE u (id int)");

    admin.run("ALTER ROLE team SET halcyon.max_stored_bytes = '1MB'");
    ann.run("ALTER TABLE t OWNER TO team");
    ann.run("SET ROLE team; CREATE TABLE u (id int)");
  }
}
