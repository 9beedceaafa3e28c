package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.nemesis.NemesisKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerLogsTest {
  @TempDir Path directory;

  @Test
  void anErrorIsExcusedByItsOwnCauseOnly() throws IOException {
    Path log =
        Files.writeString(
            directory.resolve("n1.log"),
            """
            2026-12-27T08:00:00.000Z ERROR First - failed
            2026-12-27T08:00:01.000Z ERROR Second - failed
            Caused by: java.io.IOException: No space left on device
            2026-12-27T08:00:02.000Z WARN  Third - No space left on device
            io.halcyon.InvariantViolation: is never excused
            """);

    assertThat(ServerLogs.errors(List.of(log), List.of(NemesisKind.FULL_DISK)))
        .containsExactly(
            "n1.log: 2026-12-27T08:00:00.000Z ERROR First - failed",
            "n1.log: io.halcyon.InvariantViolation: is never excused");
    assertThat(ServerLogs.errors(List.of(log), List.of(NemesisKind.KILL_NODE))).hasSize(3);
  }
}
