package io.halcyon.core.testing;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.halcyon.core.hlc.SystemClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Appends the CPU seconds and the elapsed seconds of each test class to the file that
/// `-Dhalcyon.test.times` names. `tests/run` sums them by module.
///
/// A class is charged all CPU time that its JVM has used since the previous class, so the first
/// pays for the JVM's start. On Linux that includes the child processes that have ended.
public final class CpuTimeListener implements TestExecutionListener {
  /// Linux's `USER_HZ` is 100 on every architecture that Java supports.
  private static final long MILLIS_PER_TICK = 10;

  // Static, because Surefire's forks may create a listener for each class.
  private static final AtomicLong CHARGED_MILLIS = new AtomicLong();

  private final String file = System.getProperty("halcyon.test.times", "");
  private long startedNanos;

  @Override
  public void executionStarted(TestIdentifier test) {
    if (isTopLevelClass(test)) {
      startedNanos = SystemClock.INSTANCE.monotonicNanos();
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (file.isEmpty() || !isTopLevelClass(test)) {
      return;
    }
    try {
      long usedMillis = cpuMillis();
      String line =
          String.format(
              Locale.ROOT,
              "%7.1f %7.1f  %-22s %s%n",
              (usedMillis - CHARGED_MILLIS.getAndSet(usedMillis)) / 1e3,
              (SystemClock.INSTANCE.monotonicNanos() - startedNanos) / 1e9,
              Modules.root().relativize(Path.of("").toAbsolutePath()),
              test.getUniqueIdObject().getLastSegment().getValue());
      Files.writeString(Path.of(file), line, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isTopLevelClass(TestIdentifier test) {
    return test.getUniqueIdObject().getLastSegment().getType().equals("class");
  }

  private static long cpuMillis() throws IOException {
    try {
      return cpuMillis(Files.readString(Path.of("/proc/self/stat")));
    } catch (NoSuchFileException _) {
      return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
    }
  }

  /// Sums the fields `utime`, `stime`, `cutime` and `cstime` of proc_pid_stat(5).
  static long cpuMillis(String stat) {
    // The command's name may contain spaces and parentheses. The third field follows it.
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    return Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum() * MILLIS_PER_TICK;
  }
}
