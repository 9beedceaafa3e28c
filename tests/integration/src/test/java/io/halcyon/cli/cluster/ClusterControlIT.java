package io.halcyon.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.chaos.launcher.Processes;
import io.halcyon.cli.output.Terminal;
import io.halcyon.router.sql.DefaultIsolation;
import io.halcyon.rpc.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Starts local clusters as real processes.
@Timeout(600)
class ClusterControlIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @TempDir Path directory;

  @Test
  void aClusterWithInvalidSettingsIsNotRecorded() throws Exception {
    ClusterManifest cluster = cluster(false, FreePorts.take(), "r1");
    try (ClusterControl control = open(cluster)) {
      assertThatThrownBy(() -> control.found(cluster))
          .hasMessageContainingAll("r1 cannot start", "https-port needs router.tls");
    }
    assertThat(ClusterManifest.load(directory)).isEmpty();
  }

  @Test
  @Tag("release")
  void aFailedStartLeavesNoProcessAndTheNextOneServesTheConsoles() throws Exception {
    int port = FreePorts.take();
    // The second router's console takes the next port.
    while (FreePorts.take() != port + 1) {
      port = FreePorts.take();
    }
    ClusterManifest cluster = cluster(true, port, "r1", "r2");
    try (ClusterControl control = open(cluster)) {
      control.found(cluster);
      try {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
          assertThatThrownBy(() -> control.startAll(PATIENCE)).hasMessageContaining("r1 has ended");
        }
        assertThat(control.cluster().members())
            .noneMatch(member -> MemberProcess.process(member).isPresent());

        control.startAll(PATIENCE);

        assertThat(List.of(port, port + 1)).noneMatch(FreePorts::isFree);
        assertThat(directory.resolve("r2.log")).content().contains("read-committed");
      } finally {
        control.cluster().members().stream()
            .flatMap(member -> MemberProcess.process(member).stream())
            .forEach(Processes::kill);
      }
    }
  }

  private ClusterManifest cluster(boolean tls, int consolePort, String... routers)
      throws IOException {
    Path config =
        Files.writeString(
            directory.resolve("h.yaml"), "router: {console: {https-port: " + consolePort + "}}");
    List<Member> members =
        Stream.concat(Stream.of("n1"), Stream.of(routers))
            .map(name ->
                new Member(name, FreePorts.take(), FreePorts.take(), FreePorts.take(), 0, 0))
            .toList();
    return new ClusterManifest(
        1, 1, config.toString(), tls, members, DefaultIsolation.READ_COMMITTED);
  }

  private ClusterControl open(ClusterManifest cluster) throws IOException {
    OutputStream nowhere = OutputStream.nullOutputStream();
    return ClusterControl.open(
        directory, Terminal.of(InputStream.nullInputStream(), nowhere, nowhere, false), cluster);
  }
}
