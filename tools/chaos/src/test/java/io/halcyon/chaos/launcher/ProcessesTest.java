package io.halcyon.chaos.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessesTest {
  @Test
  void outputAndErrorsAreAppendedToTheLog(@TempDir Path directory) throws Exception {
    Path log = Files.writeString(directory.resolve("log"), "before\n");

    Process process = Processes.start(shell("cat; echo out; echo error >&2"), log);

    assertThat(process.waitFor()).isZero();
    assertThat(Files.readAllLines(log)).containsExactly("before", "out", "error");
  }

  @Test
  void aProcessIsFoundOnlyWithItsStartTime() {
    ProcessHandle self = ProcessHandle.current();
    long started = Processes.startMillis(self);

    assertThat(Processes.find(self.pid(), started)).contains(self);
    assertThat(Processes.find(self.pid(), started + 1)).isEmpty();
  }

  @Test
  void aProcessThatObeysSigtermIsNotKilled() throws IOException {
    ProcessHandle process = shell("exec sleep 600").start().toHandle();

    assertThat(Processes.stop(process, Duration.ofMinutes(1))).isTrue();
    assertThat(process.isAlive()).isFalse();
  }

  @Test
  void aProcessThatIgnoresSigtermIsKilledAfterTheTimeout() throws IOException {
    Process process = shell("trap '' TERM; echo ready; exec sleep 600").start();
    assertThat(process.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("ready");

    assertThat(Processes.stop(process.toHandle(), Duration.ofMillis(50))).isFalse();
    assertThat(process.toHandle().isAlive()).isFalse();
  }

  @Test
  void aSignalReachesTheProcess() throws Exception {
    Process process = shell("exec sleep 600").start();

    assertThat(Processes.signal(process.toHandle(), "KILL")).isTrue();
    assertThat(process.waitFor()).isEqualTo(128 + 9);
  }

  private static ProcessBuilder shell(String script) {
    return Processes.builder(List.of("/bin/sh", "-c", script));
  }
}
