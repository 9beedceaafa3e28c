package io.halcyon.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.application.Application.Phase;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.verify.run.FaultLog;
import io.halcyon.verify.workload.Decision;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs real shell commands; no cluster listens at the addresses that they are told.
@Tag("slow")
class ApplicationRunTest {
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final String IDLE = "echo up; while :; do sleep 1; done";

  /// Starts a child, and a daemon that has another session, no environment and no parent.
  private static final String FORKS =
      """
      sleep 600 & echo $! > "$CHAOS_DIR/pids"
      (env -i setsid sleep 600 >/dev/null 2>&1 & echo $! >> "$CHAOS_DIR/pids")
      """;

  @TempDir Path directory;
  private final List<String> events = new CopyOnWriteArrayList<>();
  private final FaultLog faults = new FaultLog(SystemClock.INSTANCE, events::add);

  @Test
  void theCommandsRunInTurnAndEachIsJudged() throws Exception {
    try (ApplicationRun run =
        of(
            LONG,
            Map.of(
                Phase.SETUP, "echo \"$HALCYON_ROUTER\" $DATABASE_URL $# 'a  b'",
                Phase.RUN, "sh -c 'trap \"echo bye; exit 0\" TERM; " + IDLE + "'",
                Phase.CHECK, "echo wrong >&2; exit 7"))) {
      disturbAndStop(run, LONG);
      run.check();

      assertThat(run.results())
          .extracting(CommandResult::describe)
          .containsExactly(
              "--setup exited with code 0",
              "--run exited with code 0",
              "--check exited with code 7");
      assertThat(run.results())
          .extracting(CommandResult::decision)
          .containsExactly(Decision.VALID, Decision.VALID, Decision.ANOMALIES);
    }
    assertThat(events)
        .containsSubsequence(
            "--setup | r1:7400,r2:7400 postgresql://halcyon@lb:5/halcyon 0 a  b",
            "--run | bye",
            "--check | wrong");
    assertThat(directory.resolve("check.log")).hasContent("wrong");
  }

  @Test
  void aProgramThatIsCutShortPassesOnlyWithACheck() throws Exception {
    try (ApplicationRun run = of(LONG, Map.of(Phase.RUN, "echo up; sleep 600"))) {
      assertThat(disturbAndStop(run, LONG).decision()).isEqualTo(Decision.UNKNOWN);
    }
    events.clear();
    try (ApplicationRun run = of(LONG, Map.of(Phase.RUN, "echo up; sleep 600", Phase.CHECK, ":"))) {
      assertThat(disturbAndStop(run, LONG).decision()).isEqualTo(Decision.VALID);
    }
  }

  @Test
  void aProgramThatIgnoresSigtermIsKilledAndFails() throws Exception {
    try (ApplicationRun run = of(LONG, Map.of(Phase.RUN, "trap '' TERM; " + IDLE))) {
      CommandResult result = disturbAndStop(run, Duration.ofMillis(300));

      assertThat(result.decision()).isEqualTo(Decision.ANOMALIES);
      assertThat(result.describe()).isEqualTo("--run was killed 300ms after SIGTERM");
    }
  }

  @Test
  void aSetupThatHangsStartsNoProgram() throws Exception {
    try (ApplicationRun run =
        of(Duration.ofMillis(100), Map.of(Phase.SETUP, "sleep 600", Phase.RUN, ":"))) {
      assertThat(run.begin()).isFalse();
      assertThat(run.results())
          .extracting(CommandResult::describe)
          .containsExactly("--setup was killed after 100ms (--command-timeout)");
      assertThat(run.results().getFirst().decision()).isEqualTo(Decision.UNKNOWN);
    }
  }

  @Test
  @Tag("environment")
  void aProgramThatExitsAtOnceIsUndecidedAndLeavesNoDaemon() throws Exception {
    try (ApplicationRun run = of(LONG, Map.of(Phase.RUN, FORKS))) {
      assertThat(run.begin()).isTrue();
      assertThat(run.awaitExit(LONG)).isTrue();
      run.stop(LONG);

      assertThat(run.results().getFirst().decision()).isEqualTo(Decision.UNKNOWN);
      assertThatTheForksAreGone();
    }
  }

  @Test
  @Tag("environment")
  void anAbortedRunKillsWhatIgnoresSigterm() throws Exception {
    try (ApplicationRun run = of(LONG, Map.of(Phase.RUN, "trap '' TERM\n" + FORKS + IDLE))) {
      assertThat(run.begin()).isTrue();
      Eventually.holds("the program runs", () -> events.contains("--run | up"));
    }
    assertThatTheForksAreGone();
  }

  @Test
  void inheritedVariablesCannotRedirectAClient() {
    Map<String, String> variables =
        new HashMap<>(Map.of("PGHOSTADDR", "x", "PGSERVICE", "x", "PGHOST", "x", "PGTZ", "UTC"));

    environment().applyTo(variables);

    assertThat(variables).doesNotContainValue("x").containsEntry("PGTZ", "UTC");
  }

  private void assertThatTheForksAreGone() throws IOException {
    assertThat(Files.readAllLines(directory.resolve("pids")))
        .hasSize(2)
        .allMatch(pid -> ProcessHandle.of(Long.parseLong(pid)).isEmpty());
  }

  private CommandResult disturbAndStop(ApplicationRun run, Duration grace) throws Exception {
    assertThat(run.begin()).isTrue();
    Eventually.holds("the program runs", () -> events.contains("--run | up"));
    faults.healed(faults.begin("a fault"));
    run.stop(grace);
    return run.results().getLast();
  }

  private ApplicationRun of(Duration timeout, Map<Phase, String> commands) {
    return new ApplicationRun(new Application(commands, timeout), environment(), faults);
  }

  private ClusterEnvironment environment() {
    return new ClusterEnvironment(
        List.of("r1:7400", "r2:7400"), "lb:5", List.of("r1:7432", "r2:7432"), directory, 1);
  }
}
