package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.launcher.Processes;
import io.halcyon.core.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs examples/payments under `halcyon chaos`, on the backend that needs no root. Needs Node.js
/// and npm. The reports are in `target/chaos`.
@Tag("chaos")
@Tag("environment")
@Tag("release")
class PaymentsExampleIT {
  @TempDir static Path example;

  private record Ended(int code, String output) {}

  @BeforeAll
  static void install() throws IOException, InterruptedException {
    for (String file : List.of("package.json", "package-lock.json", "main.js", "payments.js")) {
      Files.copy(ThisBuild.SOURCES.resolve("examples/payments/" + file), example.resolve(file));
    }
    Ended npm = run("npm", List.of("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"));
    assertThat(npm.code()).as(npm.output()).isZero();
  }

  /// All eight customers have a payment in flight at each kill, and one that commits is enough.
  @Test
  void aRetryAfterAnUnknownOutcomePaysTwice() throws IOException, InterruptedException {
    Ended chaos = chaos("naive", "kill-router", 20);

    assertThat(chaos.code()).as(chaos.output()).isEqualTo(1);
    assertThat(chaos.output())
        .contains("cents too few", "result: anomalies: --check exited with code 1");
    assertThat(report("naive")).content().contains("badge violated", "cents too few");
  }

  @Test
  void theFixedVersionPassesAndTheReportShowsTheStall() throws IOException, InterruptedException {
    Ended chaos = chaos("fixed", "shatter", 8);

    assertThat(chaos.code()).as(chaos.output()).isZero();
    assertThat(chaos.output()).contains("--check | 0 of 16 balances", "result: valid");
    assertThat(report("fixed"))
        .content()
        .contains("cut all nodes from each other for 3.0 s", "writes stall for", "0 of 16")
        .contains("halcyon chaos --seed ", "--run &#39;node main.js run fixed&#39;")
        .doesNotContain("badge violated", "badge unknown");
  }

  private static Path report(String version) {
    return ThisBuild.FILES
        .resolve("payments-" + version + "-" + ProcessHandle.current().pid())
        .resolve("report.html");
  }

  private static Ended chaos(String version, String nemesis, int seconds)
      throws IOException, InterruptedException {
    List<String> arguments =
        List.of(
            "chaos",
            "--setup=node main.js setup",
            "--run=node main.js run " + version,
            "--check=node main.js check",
            "--backend=local",
            "--routers=1",
            "--shards=1",
            "--nemesis=" + nemesis,
            "--fault-duration=3s",
            "--calm=3s",
            "--time=" + seconds,
            "--patience=3m",
            "--seed=" + Seeds.configured().one(1),
            "--report=" + report(version).getParent());
    return run(version, ThisBuild.launch().command(arguments));
  }

  private static Ended run(String name, List<String> command)
      throws IOException, InterruptedException {
    Path log = example.resolve(name + ".out");
    Process process = Processes.start(Processes.builder(command).directory(example.toFile()), log);
    try {
      assertThat(process.waitFor(10, TimeUnit.MINUTES)).as("%s has ended", name).isTrue();
      return new Ended(process.exitValue(), Files.readString(log));
    } finally {
      Processes.stop(process.toHandle(), Duration.ofMinutes(1));
    }
  }
}
