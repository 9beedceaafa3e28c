package io.halcyon.clients.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.clients.Command;
import io.halcyon.clients.LocalPostgres;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Migrates a PostgreSQL under pgbench's load, while servers and the command itself are killed.
@Tag("release")
@Tag("environment")
class MigrationUnderLoadIT {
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
    try (LocalPostgres postgres = LocalPostgres.start(data);
        Servers servers = new Servers(directory)) {
      query(
          "postgresql://" + postgres.address() + "/postgres?user=halcyon", "create database shop");
      source = "postgresql://" + postgres.address() + "/shop?user=halcyon";
      succeed(List.of("pgbench", "-i", "-q", source));
      query(source, "delete from pgbench_accounts where aid > 10000");
      query(source, "alter table pgbench_history replica identity full, add id bigserial");
      servers.start("n1", "n2", "n3", "r1", "r2");
      target = "postgresql://" + servers.routers() + "/shop?user=halcyon";
      migrateAndRollBack(servers);
    }
  }

  private void migrateAndRollBack(Servers servers) throws Exception {
    List<String> acknowledged = new ArrayList<>();
    try (Load load = new Load(directory, 1, source)) {
      killAt("copying the rows", "start");
      servers.kill("r1");
      servers.kill("n2");
      succeed(migrate("start"));
      // Only r2 can be running the subscription now.
      servers.start("r1");
      servers.kill("r2");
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

  private List<String> migrate(String... arguments) throws IOException {
    List<String> words = new ArrayList<>(List.of("migrate"));
    words.addAll(List.of(arguments));
    words.addAll(List.of("--source", source, "--target", target));
    return Servers.halcyon(words);
  }

  private String succeed(List<String> command) {
    Command.Result result = Command.run(directory, Map.of(), command);
    assertThat(result.code()).as("%s", result.output()).isZero();
    return result.output();
  }

  private static List<String> query(String uri, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:" + uri)) {
      return Jdbc.firstColumn(connection, sql);
    }
  }
}
