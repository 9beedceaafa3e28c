package io.halcyon.clients.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.clients.ClusterOfSuites;
import io.halcyon.clients.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each client of `src/test/node`, `python` and `ruby`. One that is not installed fails.
@Tag("environment")
class ScriptsIT {
  @RegisterExtension static final ClusterOfSuites CLUSTER = new ClusterOfSuites();

  private static final Path SCRIPTS = Path.of("src", "test");

  @Test
  void psql() {
    Path directory = SCRIPTS.resolve("psql");
    Command.Result version = Command.run(directory, Map.of(), List.of("psql", "--version"));
    assertThat(version.succeeded()).as("no psql here: install postgresql-client").isTrue();
    run(directory, "psql", "--no-psqlrc", "--quiet", "--set=ON_ERROR_STOP=1", "--file=suite.sql");
    System.out.println("covered: " + version.output().strip() + ": 40 of its backslash commands");
  }

  @ParameterizedTest
  @ValueSource(strings = {"psycopg2", "psycopg", "asyncpg", "sqlalchemy", "django"})
  void python(String client) {
    String python = python();
    Path directory = SCRIPTS.resolve("python");
    boolean there =
        Command.run(directory, Map.of(), List.of(python, "-c", "import psycopg2, " + client))
            .succeeded();
    assertThat(there)
        .as("no " + client + " for " + python + ": install python3-" + client)
        .isTrue();
    run(directory, python, client + "_suite.py");
  }

  @Test
  void djangosParallelTests() {
    run(SCRIPTS.resolve("python/django_project"), python(), "-B", "manage.py", "test", "--parallel=3", "--noinput");
    System.out.println("covered: Django's parallel tests");
  }

  /// Returns Debian's own, which has Debian's modules, whatever else is on the path.
  private static String python() {
    Path debian = Path.of("/usr/bin/python3");
    return Files.isExecutable(debian) ? debian.toString() : "python3";
  }

  @Test
  void activeRecord() {
    Path directory = SCRIPTS.resolve("ruby");
    List<String> load = List.of("ruby", "-e", "require 'active_record'; require 'pg'");
    assertThat(Command.run(directory, Map.of(), load).succeeded())
        .as("install ruby-activerecord and ruby-pg")
        .isTrue();
    run(directory, "ruby", "active_record_suite.rb");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"pg", "postgres", "knex", "drizzle", "sequelize", "typeorm", "graphile-worker"})
  void node(String client) {
    run(nodeProject(), "node", client + ".mjs");
  }

  @Tag("release")
  @ParameterizedTest
  @ValueSource(strings = {"pg-boss", "drizzle-kit", "kysely", "postgraphile"})
  void nodeApplication(String name) throws SQLException {
    ClientDatabase.create(CLUSTER, name).run(nodeProject(), "node", name + ".mjs");
  }

  @Tag("release")
  @Test
  void postgraphile4() throws SQLException {
    ClientDatabase.create(CLUSTER, "postgraphile4")
        .run(nodeProject().resolve("postgraphile4"), "node", "postgraphile.mjs");
  }

  private static Path nodeProject() {
    run(Path.of("."), "./install-node-modules.sh");
    return Path.of("target", "node");
  }

  private static void run(Path directory, String... command) {
    new ClientDatabase(CLUSTER, CLUSTER.database()).run(directory, command);
  }
}
