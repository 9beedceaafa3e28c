package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A statement neither locks nor waits for a row that a policy hides from it.
@Tag("slow")
@Timeout(120)
class HiddenRowLocksTest {
  private static final List<String> STATEMENTS =
      List.of(
          "SELECT FROM docs WHERE id = 2 FOR UPDATE",
          "SELECT FROM docs WHERE id = 2 FOR SHARE",
          "SELECT FROM docs WHERE id IN (1, 2) FOR UPDATE",
          "SELECT FROM docs WHERE code = 2 FOR UPDATE",
          "SELECT FROM docs FOR UPDATE",
          "SELECT FROM docs JOIN (VALUES (2)) wanted (id) USING (id) FOR UPDATE OF docs",
          "SELECT FROM docs WHERE id = 2 FOR KEY SHARE",
          "SELECT FROM docs WHERE id = 2 AND n::text IS NULL LIMIT 1 FOR UPDATE",
          "SELECT FROM docs WHERE id = (SELECT 2) FOR UPDATE",
          "SELECT FROM docs WHERE id = 2 ORDER BY n FETCH FIRST ROW WITH TIES FOR UPDATE",
          "SELECT count(*) FROM (SELECT FROM docs WHERE id = 2 FOR UPDATE) locked",
          "SELECT FROM members LEFT JOIN (SELECT * FROM docs WHERE id = 2 FOR UPDATE) d ON true",
          "SELECT FROM members, LATERAL (SELECT FROM docs WHERE id = members.tenant + 1 FOR UPDATE) d",
          "WITH gone AS (DELETE FROM docs WHERE id = 2 RETURNING id) TABLE gone",
          "UPDATE docs SET n = 1 WHERE id IN (SELECT id FROM docs WHERE id = 2 FOR UPDATE)",
          "UPDATE docs SET n = 1 WHERE id IN (1, 2)",
          "UPDATE docs SET n = 1 WHERE id = 2 AND n::text IS NULL",
          "UPDATE docs SET n = 1 WHERE id = 2",
          "UPDATE docs SET n = 1 WHERE code = 2",
          "UPDATE docs SET n = 1",
          "UPDATE docs SET n = 1 FROM (VALUES (2)) wanted (id) WHERE docs.id = wanted.id",
          "DELETE FROM docs WHERE id = 2",
          "MERGE INTO docs USING (VALUES (2)) s (id) ON docs.id = s.id WHEN MATCHED THEN DELETE",
          "MERGE INTO docs USING (VALUES (2)) s (id) ON docs.id = s.id WHEN MATCHED THEN DELETE"
              + " WHEN NOT MATCHED THEN INSERT VALUES (3, 3, 1)");

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          1 | tenant = current_setting('app.tenant')::int
          2 | tenant IN (SELECT tenant FROM members)
          3 | is_member(tenant)
          """)
  void aHiddenRowIsNotLocked(int n, String policy) throws SQLException {
    try (JdbcSession owner = CLUSTER.session();
        JdbcSession tenant = CLUSTER.session()) {
      String role = "hidden" + n;
      owner.ok(
          """
          CREATE ROLE $r; CREATE SCHEMA $r; GRANT USAGE ON SCHEMA $r TO $r; SET search_path = $r;
          CREATE TABLE docs (id int PRIMARY KEY, code int UNIQUE, tenant int, n int);
          INSERT INTO docs VALUES (1, 1, 1), (2, 2, 2); CREATE TABLE members AS SELECT 1 AS tenant;
          CREATE FUNCTION is_member(t int) RETURNS boolean LANGUAGE plpgsql AS 'BEGIN RETURN t = 1; END';
          GRANT ALL ON docs, members TO $r; ALTER TABLE docs ENABLE ROW LEVEL SECURITY;
          CREATE POLICY own ON docs USING ($p)
          """
              .replace("$r", role)
              .replace("$p", policy));
      tenant.ok("SET search_path = %1$s; SET ROLE %1$s; SET app.tenant = 1".formatted(role));

      assertThat(locks(tenant, owner, "BEGIN; SELECT FROM docs WHERE id = 1 FOR KEY SHARE", 1))
          .isTrue();
      List<String> locking = new ArrayList<>();
      for (String level : List.of("READ COMMITTED", "SERIALIZABLE")) {
        for (String statement : STATEMENTS) {
          String sql = "BEGIN ISOLATION LEVEL " + level + "; " + statement;
          if (locks(tenant, owner, sql, 2)) {
            locking.add("locks: " + sql);
          }
        }
      }
      // A routine of an autocommit statement locks rows as it reaches them.
      owner.ok("BEGIN; SELECT FROM docs WHERE id = 2 FOR UPDATE");
      tenant.ok("SET lock_timeout = '1s'");
      for (String statement : STATEMENTS) {
        String sql = "DO $d$ BEGIN EXECUTE $s$%s$s$; END $d$".formatted(statement);
        if (tenant.run(sql).startsWith("!")) {
          locking.add("waits: " + sql);
        }
      }
      owner.ok("ROLLBACK");
      assertThat(locking).isEmpty();
    }
  }

  private static boolean locks(JdbcSession tenant, JdbcSession owner, String sql, int id) {
    // The locks of earlier transactions are released just after their end.
    owner.ok("SELECT FROM docs FOR UPDATE");
    tenant.ok(sql);
    String free = owner.run("SELECT id FROM docs WHERE id = " + id + " FOR UPDATE SKIP LOCKED");
    tenant.ok("ROLLBACK");
    return free.isEmpty();
  }
}
