package io.halcyon.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.EmbeddedCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs the commands that the tests of backups need, in this process.
final class BackupCommands {
  private BackupCommands() {}

  static Run halcyon(String... words) {
    return Run.halcyon(List.of(words));
  }

  static String router(EmbeddedCluster of) {
    return "--router=" + of.routerAddress();
  }

  static String router(TestCluster of) {
    return "--router=" + of.routerAddress();
  }

  static Run restore(TestCluster into, Path from, String... more) {
    return restore(into, from.toString(), more);
  }

  static Run restore(TestCluster into, String from, String... more) {
    List<String> words =
        new ArrayList<>(List.of("restore", router(into), "--from=" + from, "--patience=10s"));
    words.addAll(List.of(more));
    return halcyon(words.toArray(String[]::new));
  }

  static String sql(TestCluster on, String statements) {
    return sql(on, "halcyon", statements);
  }

  static String sql(TestCluster on, String database, String statements) {
    Run run = halcyon("sql", router(on), "-d", database, "-o", "csv", "-e", statements);
    assertThat(run.err()).isEmpty();
    return run.out().lines().skip(1).reduce("", (a, b) -> a + b);
  }
}
