package io.halcyon.chaos.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControlsTest {
  @TempDir Path directory;

  @Test
  void aServerSeesAtOnceWhatTheTestSets() {
    Controls test = Controls.open(directory.resolve("controls"));
    Controls server = Controls.open(directory.resolve("controls"));
    assertThat(server.shown(5_000)).isEqualTo(5_000);

    test.clock(-300, 0, 5_000);
    assertThat(server.shown(7_000)).isEqualTo(6_700);

    test.clock(0, 200_000, 5_000);
    assertThat(server.shown(5_000)).isEqualTo(5_000);
    assertThat(server.shown(6_000)).isEqualTo(6_200);

    test.forcePause(40);
    assertThat(server.forcePauseNanos()).isEqualTo(40);
  }
}
