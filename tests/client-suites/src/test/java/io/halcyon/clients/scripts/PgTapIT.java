package io.halcyon.clients.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.clients.ClusterOfSuites;
import io.halcyon.clients.Covered;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Installs pgTAP from its SQL script, Debian's or the one that `PGTAP_SQL` names, and runs the
/// tests of `src/test/pgtap`.
@Tag("environment")
@Tag("release")
class PgTapIT {
  @RegisterExtension static final ClusterOfSuites CLUSTER = new ClusterOfSuites();

  private static final Path TESTS = Path.of("src", "test", "pgtap");
  private static final Path SCRIPT =
      Path.of(
          System.getenv()
              .getOrDefault("PGTAP_SQL", "/usr/share/postgresql/15/extension/pgtap--1.2.0.sql"));

  @Test
  void installsAndPassesItsAssertions() throws SQLException {
    assertThat(SCRIPT).as("install postgresql-15-pgtap").exists();
    ClientDatabase database = ClientDatabase.create(CLUSTER, "pgtap");
    database.run(
        TESTS,
        "psql",
        "-Xq",
        "--single-transaction",
        "--set=ON_ERROR_STOP=1",
        "--file=" + SCRIPT,
        "--file=schema.sql");

    String report = database.run(TESTS, "pg_prove", "catalog.pg", "results.pg", "xunit.pg");

    assertThat(report).contains("Files=3, Tests=59,", "Result: PASS");
    Covered.say("pgTAP 1.2", "installation, assertions on schemas, results and errors, runtests");
  }
}
