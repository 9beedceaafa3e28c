package io.halcyon.cli.backup;

import io.halcyon.backup.continuous.Timeline;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.operation.BackupSummary;
import io.halcyon.cli.output.ByteCount;
import io.halcyon.cli.output.Bytes;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Lists;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Formats backups as table rows and messages.
final class Reports {
  private Reports() {}

  static Row row(BackupDirectory directory, Manifest manifest) {
    return row(BackupSummary.of(directory, manifest, List.of(), List.of()));
  }

  static Row row(BackupSummary backup) {
    return Row.of("place", backup.place())
        .with("kind", backup.base() == null ? "full" : "incremental")
        .with("timestamp", backup.timestamp())
        .with("created", backup.created())
        .with("records", backup.records())
        .with("deletions", backup.deletions())
        .with("bytes", backup.bytes())
        .with("id", backup.id())
        .with("base", backup.base())
        .with("cluster", backup.cluster());
  }

  /// Returns a row for each restorable window of a continuous backup, and warns of gaps.
  static List<Row> windows(Timeline timeline, Terminal terminal) {
    timeline.problems().forEach(problem -> terminal.report("warning: " + problem));
    return Lists.map(
        timeline.windows(),
        window ->
            Row.of("place", timeline.archive().name())
                .with("kind", "continuous")
                // Rounded up, so that the time shown can be restored.
                .with("from", Timeline.time(window.from() + HlcTimestamp.packMillis(1) - 1))
                .with("to", Timeline.time(window.to()))
                .with("timestamp", new HlcTimestamp(window.to()).toString())
                .with("lag_seconds", ageMillis(window.to()) / 1_000)
                .with("cluster", timeline.baseOf(window.to()).manifest().clusterId()));
  }

  static long ageMillis(long timestamp) {
    return Math.max(0, SystemClock.INSTANCE.millis() - HlcTimestamp.millisOf(timestamp));
  }

  static Row row(DataFile file) {
    return Row.of("file", file.name())
        .with("shard", "s" + file.shard())
        .with("bytes", file.bytes())
        .with("records", file.records())
        .with("deletions", file.deletions())
        .with("first key", Bytes.HEX.show(file.firstKey()))
        .with("last key", Bytes.HEX.show(file.lastKey()))
        .with("sha256", file.sha256());
  }

  /// Prints a backup that has just finished, after its warnings.
  static void print(
      BackupSummary backup, Row row, Progress progress, Terminal terminal, OutputFormat format) {
    Duration took = progress.elapsed();
    progress.clear();
    backup.warnings().forEach(terminal::report);
    String text =
        "%s backup of %s in %s: %,d records, %s, stored as %s%s"
            .formatted(
                backup.base() == null ? "full" : "incremental",
                backup.timestamp(),
                backup.place(),
                backup.records(),
                speed(backup.recordBytes(), took),
                ByteCount.show(backup.bytes()),
                backup.deleted().isEmpty() ? "" : "; deleted " + String.join(", ", backup.deleted()));
    new Printer(terminal, format).single(row, text);
  }

  /// Returns for instance `12.0 MiB in 0.5 s (24.0 MiB/s)`.
  static String speed(long bytes, Duration took) {
    double seconds = Math.max(1e-3, took.toMillis() / 1e3);
    return String.format(
        Locale.ROOT,
        "%s in %.1f s (%s/s)",
        ByteCount.show(bytes),
        seconds,
        ByteCount.show((long) (bytes / seconds)));
  }
}
