package io.halcyon.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The first process of a node's container. Here the server sends it the SIGTERM of the kubelet.
@Tag("environment") // needs bash
@Timeout(120)
class BoundShutdownTest {
  private static int exitCode(int seconds, String server) throws IOException, InterruptedException {
    String script = Chart.DIRECTORY.resolve("files/bound-shutdown.sh").toString();
    Process process =
        new ProcessBuilder("bash", script, "" + seconds, "bash", "-c", server).start();
    try {
      return process.waitFor();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  @Test
  void aServerThatEndsByItselfKeepsItsExitCode() throws Exception {
    assertThat(exitCode(600, "exit 3")).isEqualTo(3);
  }

  @Test
  void aServerGetsTheSignalAndTimeToStop() throws Exception {
    String server = "trap 'sleep 0.3; exit 4' TERM; kill -TERM $PPID; while :; do sleep 0.1; done";
    assertThat(exitCode(600, server)).isEqualTo(4);
  }

  @Test
  void aFrozenServerIsKilled() throws Exception {
    assertThat(exitCode(1, "trap '' TERM; kill -TERM $PPID; kill -STOP $$")).isEqualTo(128 + 9);
  }
}
