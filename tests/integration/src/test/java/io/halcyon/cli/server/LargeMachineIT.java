package io.halcyon.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks a cluster's guarantees with the threads, streams and pipelining of 32 cores. It runs in a
/// JVM of its own, so that every pool sees that many.
@Tag("slow")
public class LargeMachineIT {
  @Test
  void historiesAreValidWithTheDefaultsOfALargeMachine(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:ActiveProcessorCount=32",
                "-Xmx2g",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:CICompilerCount=1",
                "-cp",
                System.getProperty("java.class.path"),
                LargeMachineIT.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(5, TimeUnit.MINUTES)).as(Files.readString(output)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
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
