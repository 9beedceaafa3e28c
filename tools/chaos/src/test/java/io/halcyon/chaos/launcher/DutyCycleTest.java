package io.halcyon.chaos.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class DutyCycleTest {
  @Test
  void theProcessIsStoppedAndRunsAgainEvenAfterAnInterrupt() throws Exception {
    Process echo = new ProcessBuilder("cat").start();
    try {
      var throttling =
          new FutureTask<>(() -> DutyCycle.throttle(echo.pid(), 5, Duration.ofHours(1)));
      Thread thread = Thread.ofPlatform().daemon().start(throttling);
      while (!isStopped(echo)) {
        assertThat(throttling.isDone()).isFalse();
      }
      thread.interrupt();
      thread.join();

      echo.getOutputStream().write('x');
      echo.getOutputStream().flush();
      assertThat(echo.getInputStream().read()).isEqualTo('x');
    } finally {
      echo.destroyForcibly();
    }
  }

  @Test
  void aProcessThatHasExitedIsAnError() throws Exception {
    Process ended = new ProcessBuilder("true").start();
    ended.waitFor();

    assertThatThrownBy(() -> DutyCycle.throttle(ended.pid(), 5, Duration.ofSeconds(1)))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("cannot send SIGSTOP to process " + ended.pid());
  }

  /// Asks `/proc` where there is one, because a minimal Linux has no `ps`.
  private static boolean isStopped(Process process) throws IOException {
    String command =
        "cut -d ' ' -f 3 /proc/%1$d/stat 2>/dev/null || ps -o stat= -p %1$d"
            .formatted(process.pid());
    try (var state = new ProcessBuilder("/bin/sh", "-c", command).start().getInputStream()) {
      return new String(state.readAllBytes(), StandardCharsets.UTF_8).strip().startsWith("T");
    }
  }
}
