package io.halcyon.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Main;
import io.halcyon.core.testing.ChildJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerLogTest {
  /// Checking an IP address creates the first logger, which fixes the format for the whole JVM.
  @Test
  void aNodeThatAdvertisesItsIpAddressUsesTheConfiguredLogFormat(@TempDir Path directory)
      throws Exception {
    // The node ends after it has logged its settings, because this is no directory.
    Path data = Files.createFile(directory.resolve("data"));
    ChildJvm.Result result =
        ChildJvm.of(Main.class)
            .arguments(
                "node",
                "--log=json",
                "--node.data=" + data,
                "--node.advertise-host=localhost",
                "--node.advertise-ip=127.0.0.1")
            .run();

    assertThat(result.output().lines())
        .anyMatch(line -> line.startsWith("{") && line.contains("node.advertise-ip"));
  }
}
