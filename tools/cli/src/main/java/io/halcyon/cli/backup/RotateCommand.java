package io.halcyon.cli.backup;

import io.halcyon.backup.continuous.Archive;
import io.halcyon.backup.create.BackupRun;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.backup.series.Series;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.BeginExportRequest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Takes the next backup of a series and deletes expired ones. Intended to be run by a scheduler.
@Command(
    name = "rotate",
    header = "Takes the next backup of a series and deletes expired ones.",
    description = {
      "Each backup goes to a subdirectory named after its time. It is incremental "
          + "unless the last full backup is too old or the history since the previous backup is gone. The cluster protects that history for node.replica.protection-max.",
      "Backups that this command did not create are kept, as are the bases of remaining"
          + " backups."
    },
    footerHeading = "%nExample:%n",
    footer = "  halcyon backup rotate --in s3://backups/shop --full-every 7d --keep 30d")
final class RotateCommand implements Callable<Integer> {
  @Mixin private final BackupOptions options = new BackupOptions();
  @Mixin private final PrefixOption prefix = new PrefixOption();
  @Mixin private final BackupLocationOptions locations = new BackupLocationOptions();
  private final Terminal terminal;

  @Option(
      names = "--in",
      required = true,
      paramLabel = "PLACE",
      description = "Location of the series: a directory, or s3://BUCKET/PATH.")
  private String place = "";

  @Option(
      names = "--full-every",
      paramLabel = "TIME",
      defaultValue = "7d",
      description = "Interval between full backups (${DEFAULT-VALUE}).")
  private Duration fullEvery = Duration.ZERO;

  @Option(
      names = "--keep",
      paramLabel = "TIME",
      defaultValue = "30d",
      description = {
        "Delete a full backup and its incremental backups when the newest of them is "
            + "older than this",
        "(${DEFAULT-VALUE})."
      })
  private Duration keep = Duration.ZERO;

  RotateCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  private static Instant now() {
    return Instant.ofEpochMilli(SystemClock.INSTANCE.millis());
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (locations;
        BackupConnection connection = options.connect(locations.retryTimeout());
        var progress = new Progress(terminal, "records")) {
      BackupDirectory root = locations.at(place);
      Series series = new Series(root);
      String cluster = connection.begin(BeginExportRequest.getDefaultInstance()).getClusterId();
      BackupDirectory base = Series.base(series.members(), cluster, fullEvery, now());
      BackupDirectory target = series.next(now());
      Manifest manifest = take(connection, target, base, progress);
      Duration took = progress.elapsed();
      progress.clear();
      Registration registration = new Registration(connection, terminal);
      registration.protect(root.store().place(), manifest.timestamp());
      List<String> deleted = series.expire(keep, now());
      registration.record(root, new Archive(root).oldest(), manifest.timestamp());
      String more = deleted.isEmpty() ? "" : "; deleted " + String.join(", ", deleted);
      new Printer(terminal, options.format())
          .single(
              Reports.row(target, manifest).with("deleted", deleted.size()),
              Reports.created(target, manifest, took) + more);
      return 0;
    }
  }

  private Manifest take(
      BackupConnection connection,
      BackupDirectory target,
      @Nullable BackupDirectory base,
      Progress progress)
      throws IOException, InterruptedException {
    try {
      BackupRun.Request request = new BackupRun.Request(target, 0, base, prefix.range());
      return new BackupRun(connection, request, progress::at).run();
    } catch (HalcyonException e) {
      if (base == null || !(e.failure() instanceof Failure.OutOfRange)) {
        throw e;
      }
      terminal.err().println("taking a full backup, because " + e.getMessage());
      target.store().delete(BackupDirectory.MANIFEST);
      return take(connection, target, null, progress);
    }
  }
}
