package io.halcyon.chaos.run;

import io.halcyon.chaos.nemesis.NemesisKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Finds errors in the servers' logs.
final class ServerLogs {
  private static final int LINES_MAX = 20;
  private static final int LINE_CHARS_MAX = 400;

  /// Ratis logs this as an error, but it is harmless: a request that arrives while a replica
  /// starts.
  private static final String HARMLESS = "Failed appendEntries";

  /// Matches the boundary between log events. A stack trace, which names the cause, belongs to the
  /// line above it.
  private static final Pattern EVENT = Pattern.compile("\\n(?=[0-9]{4}-)");

  private static final Pattern CLOCK_BEHIND = Pattern.compile("physical clock is too far behind");

  private static final Pattern READ_ERROR = Pattern.compile("read error: |Input/output error");

  /// The errors that servers are expected to log during each kind of fault.
  private static final Map<NemesisKind, Pattern> RIGHTLY =
      Map.of(
          NemesisKind.CLOCK_JUMP,
          CLOCK_BEHIND,
          NemesisKind.CLOCK_STROBE,
          CLOCK_BEHIND,
          NemesisKind.CLOCK_DRIFT,
          CLOCK_BEHIND,
          NemesisKind.DAMAGE,
          Pattern.compile(
              "(its files are kept|replica stopped).*(mismatch|log file .* is damaged)"),
          NemesisKind.READ_ERROR,
          READ_ERROR,
          NemesisKind.LOG_READ_ERROR,
          READ_ERROR,
          NemesisKind.FULL_DISK,
          Pattern.compile(
              "No space left on device|Log already failed|Failed to write log entry"
                  + "|Failed to flush SegmentedRaftLogOutputStream|clock's bound durable"
                  // Ratis leaves that file empty, and finds the members in the log
                  // (docs/internals/raft-and-ratis.md#workarounds).
                  + "|Failed (writing|reading) configuration|StateMachineUpdater caught a Throwable"));

  private ServerLogs() {}

  /// Returns the lines of server logs at level ERROR: a broken invariant, or data at risk.
  ///
  /// @param kinds of faults that happened
  static List<String> errors(List<Path> logs, List<NemesisKind> kinds) {
    List<String> errors = new ArrayList<>();
    for (Path log : logs) {
      if (!Files.exists(log)) {
        continue;
      }
      try {
        EVENT
            .splitAsStream(Files.readString(log, StandardCharsets.ISO_8859_1))
            .filter(event -> kinds.stream().noneMatch(kind -> rightly(kind, event)))
            .flatMap(String::lines)
            .filter(line -> line.contains(" ERROR ") || line.contains("InvariantViolation"))
            .filter(line -> !line.contains(HARMLESS))
            .limit(LINES_MAX)
            .map(line -> line.substring(0, Math.min(line.length(), LINE_CHARS_MAX)))
            .forEach(line -> errors.add(log.getFileName() + ": " + line));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return errors;
  }

  private static boolean rightly(NemesisKind kind, String event) {
    Pattern complaint = RIGHTLY.get(kind);
    return complaint != null
        && complaint.matcher(event).find()
        && !event.contains("InvariantViolation");
  }
}
