package io.halcyon.clients.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.halcyon.clients.Command;
import io.halcyon.clients.LocalPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Migrates a PostgreSQL under pgbench's load, while servers and the command itself are killed.
@Tag("environment")
class MigrationUnderLoadIT {
  private static final Path CLI = Path.of("..", "..", "tools", "cli", "target").toAbsolutePath();
  private static final String BALANCES =
      """
      select sum(abalance) from pgbench_accounts union all select sum(tbalance) from pgbench_tellers
      union all select sum(bbalance) from pgbench_branches
      union all select sum(delta) from pgbench_history
      """;

  @TempDir Path directory;
  private String source = "";
  private String target = "";

  @Test
  void everyAcknowledgedTransactionIsOnceOnBothSides(@TempDir Path data) throws Exception {
    try (LocalPostgres postgres = LocalPostgres.start(data)) {
      query(
          "postgresql://" + postgres.address() + "/postgres?user=halcyon", "create database shop");
      source = "postgresql://" + postgres.address() + "/shop?user=halcyon";
      succeed(List.of("pgbench", "-i", "-q", source));
      query(source, "delete from pgbench_accounts where aid > 10000");
      query(source, "alter table pgbench_history replica identity full, add id bigserial");
      try {
        cluster("start", "--nodes", "3", "--routers", "2");
        target = "postgresql://" + String.join(",", routers()) + "/shop?user=halcyon";
        migrateAndRollBack();
      } finally {
        cluster("stop");
      }
    }
  }

  private void migrateAndRollBack() throws Exception {
    List<String> acknowledged = new ArrayList<>();
    try (Load load = new Load(directory, 1, source)) {
      killAt("copying the rows", "start");
      cluster("kill", "r1", "n2");
      succeed(migrate("start"));
      // Whichever router runs the subscription, it is killed once.
      cluster("restart", "r1", "n2");
      cluster("kill", "r2");
      assertThat(succeed(migrate("verify"))).contains("no differences");
      killAt("starting the stream", "cutover");
      succeed(migrate("cutover"));
      acknowledged.addAll(load.acknowledged());
    }
    try (Load load = new Load(directory, 2, target)) {
      assertThat(succeed(migrate("verify"))).contains("no differences");
      succeed(migrate("rollback"));
      acknowledged.addAll(load.acknowledged());
    }
    query(source, "insert into pgbench_history (delta, filler) values (0, 'last')");
    acknowledged.add("last");
    succeed(migrate("status", "--timeout", "1m"));

    String history = "select trim(filler) from pgbench_history order by id";
    assertThat(query(source, history))
        .doesNotHaveDuplicates()
        .containsAll(acknowledged)
        .isEqualTo(query(target, history));
    assertThat(query(source, "select id from pgbench_history")).doesNotHaveDuplicates();
    assertThat(Set.copyOf(query(source, BALANCES))).hasSize(1);
    assertThat(query(target, BALANCES)).isEqualTo(query(source, BALANCES));
    succeed(migrate("abandon"));
    assertThat(query(source, "select slot_name from pg_replication_slots")).isEmpty();
    assertThat(query(target, "select slot_name from pg_replication_slots")).isEmpty();
  }

  /// Kills a command as soon as it reports the step.
  private void killAt(String step, String command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(migrate(command)).redirectErrorStream(true).start();
    List<String> lines = new ArrayList<>();
    try (var output = process.inputReader()) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        lines.add(line);
        if (line.contains(step)) {
          break;
        }
      }
    } finally {
      process.destroyForcibly().waitFor();
    }
    assertThat(lines).anyMatch(line -> line.contains(step));
  }

  private List<String> routers() throws IOException {
    List<String> addresses = new ArrayList<>();
    for (String line : cluster("status", "-o", "json").lines().toList()) {
      JsonNode server = new ObjectMapper().readTree(line);
      if (server.path("name").asText().startsWith("r")) {
        addresses.add(server.path("postgres").asText());
      }
    }
    return addresses;
  }

  private String cluster(String... arguments) throws IOException {
    List<String> command = halcyon("cluster", arguments);
    command.addAll(List.of("--data", directory.resolve("cluster").toString()));
    return succeed(command);
  }

  private List<String> migrate(String... arguments) throws IOException {
    List<String> command = halcyon("migrate", arguments);
    command.addAll(List.of("--source", source, "--target", target));
    return command;
  }

  private static List<String> halcyon(String group, String... arguments) throws IOException {
    String libraries = System.getProperty("halcyon.clients.classpath-file", "runtime.classpath");
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xmx1g",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                CLI.resolve("classes") + ":" + Files.readString(CLI.resolve(libraries)).strip(),
                "io.halcyon.cli.Main",
                group));
    command.addAll(List.of(arguments));
    return command;
  }

  private String succeed(List<String> command) {
    Command.Result result = Command.run(directory, Map.of(), command);
    assertThat(result.code()).as("%s", result.output()).isZero();
    return result.output();
  }

  private static List<String> query(String uri, String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection("jdbc:" + uri);
        Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        try (ResultSet rows = statement.getResultSet()) {
          while (rows.next()) {
            values.add(rows.getString(1));
          }
        }
      }
    }
    return values;
  }
}
