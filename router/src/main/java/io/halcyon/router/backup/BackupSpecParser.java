package io.halcyon.router.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.halcyon.backup.operation.PointInTimeParser;
import io.halcyon.core.config.ByteSize;
import io.halcyon.core.config.DurationText;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.v1.StartBackupJobRequest;
import io.halcyon.router.destination.DestinationPath;
import io.halcyon.router.destination.Destinations;
import io.halcyon.sql.engine.job.JobRequest;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the options of a backup or restore job. Single-use.
final class BackupSpecParser {
  private static final int TEXT_CHARS_MAX = 500;
  private static final long RATE_MIN = 64 << 10;
  private static final Duration TIME_MAX = Duration.ofDays(36_500);

  /// A series names its folders by the second.
  private static final Duration EVERY_MIN = Duration.ofSeconds(1);

  private static final Map<BackupSpec.Mode, List<String>> OPTIONS =
      Map.of(
          BackupSpec.Mode.CREATE,
          List.of("at", "incremental_from", "prefix", "prefix_hex", "rate", "schedule"),
          BackupSpec.Mode.ROTATE,
          List.of("every", "full_every", "keep", "prefix", "prefix_hex", "rate", "rotate"),
          BackupSpec.Mode.CONTINUOUS,
          List.of("full_every", "interval", "keep", "rate"),
          BackupSpec.Mode.RESTORE,
          List.of("at", "new_name", "newest", "overwrite", "prefix", "prefix_hex", "rate"));

  private final StartBackupJobRequest request;
  private final Map<String, String> options;

  BackupSpecParser(StartBackupJobRequest request) {
    this.request = request;
    this.options = new TreeMap<>(request.getOptionsMap());
  }

  /// @param zone that of a time without one
  /// @throws SqlError 22023 if an option is unknown, malformed or excluded by another
  BackupSpec parse(Instant now, ZoneId zone, Destinations destinations) {
    BackupSpec.Mode mode = mode();
    List<String> known = OPTIONS.getOrDefault(mode, List.of());
    for (String option : options.keySet()) {
      if (!known.contains(option)) {
        throw invalid("option \"%s\" does not apply here; these do: %s".formatted(option, String.join(", ", known)));
      }
    }
    boolean continuous = mode == BackupSpec.Mode.CONTINUOUS;
    boolean retains = continuous || mode == BackupSpec.Mode.ROTATE;
    long every = continuous ? millis("interval", Duration.ofSeconds(10)) : millis("every", Duration.ZERO);
    if (!continuous && every != 0 && every < EVERY_MIN.toMillis()) {
      throw invalid("option \"every\" must be at least 1s");
    }
    String prefix = prefix();
    String newName = value("new_name", BackupSpecParser::name, "");
    checkScope(mode, prefix != null, newName);
    DestinationPath place = destinations.resolve(request.getDestination(), path(request.getPath()));
    String base = options.get("incremental_from");
    return new BackupSpec(
        mode,
        place,
        request.getDatabase(),
        request.getTablesList(),
        prefix,
        value("at", text -> PointInTimeParser.read(text, now, zone), 0L),
        base == null ? null : place.withPath(path(base)).path(),
        value("schedule", BackupSpecParser::name, ""),
        flag("newest"),
        flag("overwrite"),
        newName,
        every,
        retains ? millis("full_every", Duration.ofDays(continuous ? 1 : 7)) : 0,
        retains ? millis("keep", Duration.ofDays(continuous ? 7 : 30)) : 0,
        value("rate", BackupSpecParser::rate, 0L),
        every == 0 ? request.getRequestId() : 0);
  }

  /// Returns whether the job would restore, or change the retention of backups or of history.
  boolean needsSuperuser() {
    return mode() != BackupSpec.Mode.CREATE || options.containsKey("schedule");
  }

  private BackupSpec.Mode mode() {
    return switch (request.getKind()) {
      case BACKUP -> {
        if (flag("rotate") || options.containsKey("every")) {
          yield BackupSpec.Mode.ROTATE;
        }
        options.remove("rotate");
        yield BackupSpec.Mode.CREATE;
      }
      case CONTINUOUS_BACKUP -> BackupSpec.Mode.CONTINUOUS;
      case RESTORE -> BackupSpec.Mode.RESTORE;
      case KIND_UNSPECIFIED, UNRECOGNIZED -> throw invalid("the kind of the job is unknown");
    };
  }

  private void checkScope(BackupSpec.Mode mode, boolean prefix, String newName) {
    boolean database = !request.getDatabase().isEmpty();
    int tables = request.getTablesCount();
    if (Stream.of(database, tables > 0, prefix).filter(given -> given).count() > 1) {
      throw invalid("a database, tables and a prefix exclude each other");
    }
    if (tables > 0 && mode != BackupSpec.Mode.RESTORE) {
      throw invalid("a backup cannot be limited to tables");
    }
    if (database && mode == BackupSpec.Mode.CONTINUOUS) {
      throw invalid("a continuous backup cannot be limited to a database");
    }
    if (!newName.isEmpty() && !database && tables != 1) {
      throw invalid("option \"new_name\" needs a database or exactly one table");
    }
  }

  private @Nullable String prefix() {
    if (options.containsKey("prefix") && options.containsKey("prefix_hex")) {
      throw invalid("options \"prefix\" and \"prefix_hex\" exclude each other");
    }
    if (!options.containsKey("prefix") && !options.containsKey("prefix_hex")) {
      return null;
    }
    byte[] text = value("prefix", each -> each.getBytes(UTF_8), new byte[0]);
    byte[] bytes = value("prefix_hex", HexFormat.of()::parseHex, text);
    if (bytes.length > StoredKey.KEY_BYTES_MAX) {
      throw invalid("the prefix is longer than any key");
    }
    return HexFormat.of().formatHex(bytes);
  }

  /// Accepts the spellings of a shell: `.` for the destination itself, and a final slash.
  private static String path(String given) {
    return given.equals(".") ? "" : given.replaceFirst("(?<=[^/])/$", "");
  }

  private static String name(String text) {
    if (text.isEmpty() || text.length() > TEXT_CHARS_MAX) {
      throw new IllegalArgumentException("write 1 to " + TEXT_CHARS_MAX + " characters");
    }
    return text;
  }

  private static long rate(String text) {
    long bytes = ByteSize.parse(text).bytes();
    if (bytes < RATE_MIN) {
      throw new IllegalArgumentException("write at least " + new ByteSize(RATE_MIN));
    }
    return bytes;
  }

  private long millis(String option, Duration absent) {
    return value(
            option,
            text -> {
              Duration time = DurationText.parse(text);
              if (time.compareTo(TIME_MAX) > 0 || time.toMillis() < 1) {
                throw new IllegalArgumentException("write 1ms to " + DurationText.format(TIME_MAX));
              }
              return time;
            },
            absent)
        .toMillis();
  }

  private boolean flag(String option) {
    return JobRequest.isOn(options, option);
  }

  private <T> T value(String option, Function<String, T> reader, T absent) {
    String text = options.get(option);
    try {
      return text == null ? absent : reader.apply(text);
    } catch (IllegalArgumentException e) {
      throw invalid("invalid value for option \"%s\": %s".formatted(option, e.getMessage()));
    }
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_PARAMETER_VALUE, message);
  }
}
