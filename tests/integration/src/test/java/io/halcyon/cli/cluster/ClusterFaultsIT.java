package io.halcyon.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.chaos.launcher.Processes;
import io.halcyon.cli.HalcyonCommand;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.Eventually;
import io.halcyon.rpc.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Injects faults by hand into a node and a router that run as processes.
@Timeout(600)
class ClusterFaultsIT {
  @TempDir Path directory;

  @AfterEach
  void killTheMembers() throws IOException {
    manifest().members().stream()
        .flatMap(member -> MemberProcess.process(member).stream())
        .forEach(Processes::kill);
  }

  @Test
  void eachFaultStopsWritesUntilItIsHealed() throws IOException {
    var members =
        Stream.of("n1", "r1")
            .map(name ->
                new Member(name, FreePorts.take(), FreePorts.take(), FreePorts.take(), 0, 0));
    new ClusterManifest(1, 1, "", false, members.toList(), null).save(directory);
    assertThat(cluster(1, "partition n1")).contains("does not run");
    cluster(0, "start");
    assertThat(cluster(1, "partition n7")).contains("no member n7; there are n1, r1");
    assertThat(cluster(2, "partition n1 r1")).contains("two sides");
    assertThat(cluster(2, "delay 2m")).contains("0s to 1m");

    assertThat(cluster(0, "partition r1 --one-way"))
        .contains("r1  cannot send to n1", "n1  receives nothing from r1");
    assertThatWritesFailUntilTheHeal();

    assertThat(cluster(0, "delay 4s n1")).contains("r1  +4s to n1");
    assertThatThrownBy(() -> put(Duration.ofSeconds(1))).isInstanceOf(HalcyonException.class);
    assertThat(cluster(0, "delay 0s")).contains("no network faults");

    cluster(0, "pause n1");
    Eventually.holds("n1 is frozen", () -> MemberProcess.isPaused(manifest().nodes().getFirst()));
    assertThat(cluster(0, "partition n1")).contains("n1  cut off from r1");
    assertThat(cluster(1, "status")).contains("paused", "cut off from n1");
    assertThatWritesFailUntilTheHeal();

    cluster(0, "pause r1");
    assertThat(cluster(0, "stop")).contains("r1  stopped", "n1  stopped");
  }

  private void assertThatWritesFailUntilTheHeal() throws IOException {
    assertThatThrownBy(() -> put(Duration.ofSeconds(1))).isInstanceOf(HalcyonException.class);
    assertThat(cluster(0, "heal")).contains("no network faults");
    assertThat(put(Duration.ofMinutes(2))).isEqualTo("value");
  }

  private String put(Duration timeout) throws IOException {
    String router = manifest().routers().getFirst().address();
    try (HalcyonClient client =
        HalcyonClient.builder().addresses(router).timeout(timeout).build()) {
      client.put("key", "value");
      return client.get("key").orElseThrow().text();
    }
  }

  private ClusterManifest manifest() throws IOException {
    return ClusterManifest.load(directory).orElseThrow();
  }

  private String cluster(int exitCode, String command) {
    String[] arguments =
        Stream.concat(
                Stream.of(("cluster " + command).split(" ", -1)),
                Stream.of("--wait=3m", "--data=" + directory))
            .toArray(String[]::new);
    var printed = new ByteArrayOutputStream();
    int code;
    try (Terminal terminal = Terminal.of(InputStream.nullInputStream(), printed, printed, false)) {
      code = HalcyonCommand.line(terminal, arguments).execute(arguments);
    }
    String text = printed.toString(StandardCharsets.UTF_8);
    assertThat(code).as(text).isEqualTo(exitCode);
    return text;
  }
}
