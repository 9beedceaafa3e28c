package io.halcyon.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.core.testing.ChildJvm;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks a cluster's guarantees with the threads, streams and pipelining of 32 cores. It runs in a
/// JVM of its own, so that every pool sees that many.
@Tag("release")
public class LargeMachineIT {
  @Test
  void historiesAreValidWithTheDefaultsOfALargeMachine(@TempDir Path directory) throws Exception {
    ChildJvm.Result result =
        ChildJvm.of(LargeMachineIT.class)
            .options("-XX:ActiveProcessorCount=32", "-Xmx2g", "-XX:CICompilerCount=1")
            .arguments(directory.toString())
            .run(Duration.ofMinutes(5));

    assertThat(result.exitCode()).as(result.output()).isZero();
  }

  public static void main(String[] args) throws IOException {
    ServerConfig config = MachineDefaultsTest.load(MachineDefaultsTest.LARGE).value();
    try (EmbeddedCluster cluster =
        Halcyon.cluster(3)
            .shards(4)
            .directory(Path.of(args[0], "cluster"))
            .nodeSettings(_ -> config.node())
            .routerSettings(_ -> config.router())
            .start()) {
      Run run =
          Run.halcyon(
              List.of(
                  "verify",
                  "--router=" + cluster.routerAddress(),
                  "--workload=register,monotonic,causal-reverse,list-append,feed,sql-bank",
                  "--time=10m",
                  "--timeout=30s",
                  "--rate=0",
                  "--operations-max=200",
                  "--seed=7",
                  "--report=" + Path.of(args[0], "report")));
      assertThat(run.code()).as(run.out() + run.err()).isZero();
    }
  }
}
