package io.halcyon.clients.applications;

import io.halcyon.clients.ClusterOfSuites;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Runs Flowable's process engine through its Java API.
@Tag("release")
@Tag("environment")
@Timeout(1800)
class FlowableIT {
  @RegisterExtension static final ClusterOfSuites CLUSTER = new ClusterOfSuites(Comparison.NODES);

  @Test
  void servesSixUsersAtOnce(@TempDir Path postgres) throws Exception {
    Comparison comparison = Comparison.measure("Flowable 8.0", CLUSTER, postgres, Flowable::start);

    comparison.assertNoFailureAtReadCommitted();
    comparison.assertNoMoreFailuresAtSerializable(0);
  }
}
