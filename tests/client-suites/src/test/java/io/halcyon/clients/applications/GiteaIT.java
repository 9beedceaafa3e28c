package io.halcyon.clients.applications;

import io.halcyon.clients.ClusterOfSuites;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Runs Gitea 1.25, which must be on the path, through its HTTP API.
@Tag("release")
@Tag("environment")
@Timeout(1800)
class GiteaIT {
  @RegisterExtension static final ClusterOfSuites CLUSTER = new ClusterOfSuites(Comparison.NODES);

  @Test
  void servesSixUsersAtOnce(@TempDir Path files, @TempDir Path postgres) throws Exception {
    Comparison comparison =
        Comparison.measure(
            "Gitea 1.25",
            CLUSTER,
            postgres,
            database -> Gitea.start(files.resolve(database.name()), database));

    comparison.assertNoFailureAtReadCommitted();
    // Opening and labelling an issue read counters that others change, so they can fail on both.
    comparison.assertNoMoreFailuresAtSerializable(Workload.USERS * Workload.ROUNDS);
  }
}
