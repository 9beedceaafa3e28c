package io.halcyon.chaos.launcher;

import io.halcyon.core.hlc.SystemClock;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Starves a process of CPU by stopping and continuing it in turn, as a CPU quota would. One shell
/// sends all signals, because starting a shell for each takes longer than the process is to run.
public final class DutyCycle {
  private static final Duration PERIOD = Duration.ofMillis(200);

  private final long pid;
  private final Writer commands;
  private final BufferedReader answers;

  private DutyCycle(long pid, Writer commands, BufferedReader answers) {
    this.pid = pid;
    this.commands = commands;
    this.answers = answers;
  }

  /// Lets a process run for a share of each 200 ms. It runs freely again when this returns.
  ///
  /// @return the time for which the process was certainly stopped
  /// @throws IOException if a signal cannot be sent, as after the process has exited
  public static Duration throttle(long pid, int runPercent, Duration length)
      throws IOException, InterruptedException {
    Process shell = new ProcessBuilder("/bin/sh").redirectErrorStream(true).start();
    try (Writer commands = shell.outputWriter(StandardCharsets.UTF_8);
        BufferedReader answers = shell.inputReader(StandardCharsets.UTF_8)) {
      return new DutyCycle(pid, commands, answers).run(runPercent, length);
    }
  }

  private Duration run(int runPercent, Duration length) throws IOException, InterruptedException {
    long runNanos = PERIOD.toNanos() * runPercent / 100;
    long stoppedNanos = 0;
    long end = SystemClock.INSTANCE.monotonicNanos() + length.toNanos();
    do {
      signal("STOP");
      try {
        elapse(PERIOD.toNanos() - runNanos);
      } finally {
        signal("CONT");
      }
      stoppedNanos += PERIOD.toNanos() - runNanos;
      elapse(runNanos);
    } while (SystemClock.INSTANCE.monotonicNanos() - end < 0);
    return Duration.ofNanos(stoppedNanos);
  }

  private void signal(String name) throws IOException {
    commands.write("kill -" + name + " " + pid + " && echo sent\n");
    commands.flush();
    String answer = answers.readLine();
    if (!"sent".equals(answer)) {
      throw new IOException("cannot send SIG" + name + " to process " + pid + ": " + answer);
    }
  }

  private static void elapse(long nanos) throws InterruptedException {
    new CountDownLatch(1).await(nanos, TimeUnit.NANOSECONDS);
  }
}
