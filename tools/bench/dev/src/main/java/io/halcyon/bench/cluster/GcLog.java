package io.halcyon.bench.cluster;

import io.halcyon.chaos.cluster.ServerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// The pauses in a JVM's unified log, for any collector.
///
/// @param longestPauseMillis of the stop-the-world pauses
/// @param longestStallMillis that a thread waited for a concurrent collector to free memory
public record GcLog(
    String collector, int pauses, double longestPauseMillis, double longestStallMillis) {
  private static final Pattern COLLECTOR = Pattern.compile("] Using (.+)");
  private static final Pattern PAUSE = Pattern.compile(" Pause .* (\\d+[.,]\\d+)ms");
  private static final Pattern STALL =
      Pattern.compile("(?:Allocation|Relocation) Stall \\(.* (\\d+[.,]\\d+)ms");

  /// Returns the JVM flag that writes the log. ZGC reports its pauses as phases.
  static String flag(Path directory, ServerId server) {
    return "-Xlog:gc,gc+phases:file=" + file(directory, server) + "::filecount=0";
  }

  public static GcLog read(Path directory, ServerId server) throws IOException {
    return parse(Files.readString(file(directory, server)));
  }

  static GcLog parse(String log) {
    List<Double> pauses = millis(PAUSE, log);
    return new GcLog(
        COLLECTOR
            .matcher(log)
            .results()
            .map(found -> found.group(1))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("the GC log names no collector")),
        pauses.size(),
        pauses.stream().reduce(0.0, Math::max),
        millis(STALL, log).stream().reduce(0.0, Math::max));
  }

  private static List<Double> millis(Pattern event, String log) {
    return event
        .matcher(log)
        .results()
        .map(found -> Double.valueOf(found.group(1).replace(',', '.')))
        .toList();
  }

  private static Path file(Path directory, ServerId server) {
    return directory.resolve(server + ".gc");
  }
}
