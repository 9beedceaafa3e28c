package io.halcyon.integration.replication;

import io.halcyon.cli.Run;
import io.halcyon.cli.migrate.MigrateCommand;
import io.halcyon.cli.migrate.check.TrialCluster;
import io.halcyon.cli.output.CommandConventions;
import io.halcyon.cluster.TestCluster;
import java.io.IOException;
import java.util.List;

/// Runs `halcyon migrate` with a test cluster for the trial of the schema.
final class MigrateCommands {
  private MigrateCommands() {}

  /// @param words those after `migrate`
  static Run run(List<String> words) {
    return Run.of(terminal ->
        CommandConventions.apply(MigrateCommand.line(terminal, MigrateCommands::trial), terminal)
            .execute(words.toArray(String[]::new)));
  }

  static TrialCluster trial() throws IOException {
    TestCluster cluster = TestCluster.ofShards(1).withPorts().start();
    return new TrialCluster(cluster.routerPostgresAddress(), cluster::close);
  }
}
