package io.halcyon.bench.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the CPU time and memory of processes on this machine, including their descendants, because
/// some systems start a process per connection.
public final class ProcessUsage {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessUsage.class);

  /// The JVM flag without which {@link #jvmCpuTime} would miss compiler threads that have exited.
  public static final String KEEP_COMPILER_THREADS = "-XX:-UseDynamicNumberOfCompilerThreads";

  /// Linux's `USER_HZ`.
  private static final double TICKS_PER_SECOND = 100;

  private final List<Long> pids;

  public ProcessUsage(List<Long> pids) {
    this.pids = List.copyOf(pids);
  }

  public static ProcessUsage self() {
    return new ProcessUsage(List.of(ProcessHandle.current().pid()));
  }

  /// Returns the CPU time that the processes have used so far. Processes that have exited are not
  /// counted.
  public double cpuSeconds() {
    return processes()
        .map(process -> process.info().totalCpuDuration())
        .flatMap(Optional::stream)
        .mapToDouble(ProcessUsage::seconds)
        .sum();
  }

  /// Returns whether this system has the `/proc` that {@link #jvmCpuTime} reads.
  public static boolean hasThreadTimes() {
    return Files.isDirectory(Path.of("/proc/self/task"));
  }

  /// Returns the CPU time that these JVMs have used so far, without their child processes.
  ///
  /// @throws UncheckedIOException if one of them has exited
  public CpuTime jvmCpuTime() {
    CpuTime sum = CpuTime.ZERO;
    for (long pid : pids) {
      Path process = Path.of("/proc/" + pid);
      try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
        double jit = 0;
        for (Path thread : threads) {
          jit += compilerSeconds(thread);
        }
        double all = statSeconds(Files.readString(process.resolve("stat")));
        sum = sum.plus(new CpuTime(all - jit, jit));
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read the CPU time of process " + pid, e);
      }
    }
    return sum;
  }

  private static double compilerSeconds(Path thread) throws IOException {
    try {
      String stat = Files.readString(thread.resolve("stat"));
      return stat.contains(" CompilerThre") ? statSeconds(stat) : 0;
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
      return 0; // The thread has exited, so it was not a compiler thread.
    }
  }

  /// Adds `utime` and `stime`, fields 14 and 15. Field 2, the name, may contain spaces.
  private static double statSeconds(String stat) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
  }

  private Stream<ProcessHandle> processes() {
    return pids.stream()
        .map(ProcessHandle::of)
        .flatMap(Optional::stream)
        .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()));
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / 1e9;
  }

  /// Returns the total proportional set size, or 0 if the operating system does not report it.
  long memoryMib() {
    return processes().mapToLong(process -> memoryKib(process.pid())).sum() / 1024;
  }

  private static long memoryKib(long pid) {
    Path rollup = Path.of("/proc/" + pid + "/smaps_rollup");
    if (!Files.isReadable(rollup)) {
      return 0;
    }
    try (var lines = Files.lines(rollup)) {
      return lines
          .filter(line -> line.startsWith("Pss:"))
          .map(line -> line.toLowerCase(Locale.ROOT).replaceAll("[^0-9]", ""))
          .mapToLong(Long::parseLong)
          .findFirst()
          .orElse(0);
    } catch (IOException gone) {
      LOG.atDebug().addKeyValue("pid", pid).setCause(gone).log("process memory not readable");
      return 0;
    }
  }
}
