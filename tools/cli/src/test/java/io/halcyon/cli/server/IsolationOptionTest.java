package io.halcyon.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IsolationOptionTest {
  @ParameterizedTest
  @ValueSource(strings = {"read-committed", "read committed", "READ_COMMITTED", "Read Committed"})
  void theFlagAndTheSettingAcceptTheSameSpellings(String level) {
    for (String flag : List.of("--default-isolation=", "--router.sql.default-isolation=")) {
      assertThat(Run.halcyon(List.of("config", "router", "--changed", flag + level)).out())
          .containsPattern("router.sql.default-isolation +read-committed");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"router", "node", "demo", "cluster start"})
  void anotherLevelIsRefusedWithTheChoices(String command) {
    Run run = Run.halcyon(List.of((command + " --default-isolation=snapshot").split(" ", -1)));

    assertThat(run.err())
        .contains(
            "--default-isolation", "not one of serializable, repeatable-read, read-committed");
  }
}
