package io.halcyon.sql.engine.limits;

import static io.halcyon.sql.engine.limits.LimitedTenant.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObjectLimitTest {
  private final LimitedTenant tenant = new LimitedTenant();
  private final SessionRunner admin = tenant.admin;
  private final SessionRunner ann = tenant.ann;

  private List<String> used() {
    return admin.run("SELECT used FROM halcyon_limits");
  }

  @Test
  void everyKindOfObjectCounts() {
    admin.run("ALTER DATABASE shop SET halcyon.max_objects = 3");
    ann.run("CREATE TABLE t (id serial PRIMARY KEY, v int)");
    ann.run("CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'");
    for (String sql :
        List.of(
            "CREATE TABLE u ()",
            "CREATE TABLE u AS SELECT 1",
            "CREATE INDEX ON t (v)",
            "ALTER TABLE t ADD UNIQUE (v)",
            "CREATE VIEW w AS SELECT 1",
            "CREATE MATERIALIZED VIEW w AS SELECT 1",
            "CREATE SEQUENCE s",
            "CREATE SCHEMA s",
            "CREATE TYPE e AS ENUM ('a')",
            "CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION f()",
            "CREATE POLICY p ON t USING (true)",
            "CREATE PUBLICATION p")) {
      assertThat(refused(ann, "53400", sql))
          .isEqualTo("number of objects exceeds halcyon.max_objects (3) of database \"shop\"");
    }
    ann.run("CREATE TEMP TABLE scratch (id int)");
    assertThat(used()).containsExactly("3");
  }

  @Test
  void aTenantAboveItsLimitCanChangeAndDropObjects() {
    ann.run("CREATE TABLE a (id int); CREATE TABLE b (id int); CREATE TABLE c (id int)");
    admin.run("ALTER DATABASE shop SET halcyon.max_objects = 1");
    ann.run("ALTER TABLE a ADD v int; TRUNCATE a; INSERT INTO a VALUES (1, 1); DROP TABLE c");
    refused(ann, "53400", "CREATE TABLE d ()");
    ann.run("DROP TABLE a, b; CREATE TABLE d ()");
  }

  @Test
  void aRolesLimitCoversItsDatabasesAndWhatItIsGiven() {
    admin.run("ALTER ROLE ann CREATEDB; CREATE TABLE gift ()");
    ann.run("CREATE TABLE t (v int)");
    admin.run("ALTER ROLE ann SET halcyon.max_objects = 3");
    refused(ann, "53400", "CREATE DATABASE twin TEMPLATE shop");
    ann.run("CREATE DATABASE other");
    assertThat(refused(tenant.connect("ann", "other"), "53400", "CREATE TABLE u ()"))
        .endsWith("(3) of role \"ann\"");
    refused(ann, "53400", "CREATE INDEX ON t (v)");
    refused(admin, "53400", "ALTER TABLE gift OWNER TO ann");
    assertThat(used()).containsExactly("3");
  }

  @Test
  void theSecondOfTwoTransactionsThatEachFitFailsAtItsCommit() {
    admin.run("ALTER DATABASE shop SET halcyon.max_objects = 1");
    SessionRunner other = tenant.connect("ann", "shop");
    ann.run("BEGIN; CREATE TABLE a ()");
    other.run("BEGIN; CREATE TABLE b ()");
    ann.run("COMMIT");
    refused(other, "53400", "COMMIT");
    assertThat(used()).containsExactly("1");
  }
}
