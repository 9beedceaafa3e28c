package io.halcyon.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Main;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerLogTest {
  /// Checking an IP address creates the first logger, which fixes the format for the whole JVM.
  @Test
  void aNodeThatAdvertisesItsIpAddressLogsAsItWasTold(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    // The node ends after it has logged its settings, because this is no directory.
    Path data = Files.createFile(directory.resolve("data"));
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "node",
                "--log=json",
                "--node.data=" + data,
                "--node.advertise-host=localhost",
                "--node.advertise-ip=127.0.0.1")
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(Files.readAllLines(output))
        .anyMatch(line -> line.startsWith("{") && line.contains("node.advertise-ip"));
  }
}
