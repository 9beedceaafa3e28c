package io.halcyon.cli.backup;

import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.operation.BackupSummary;
import io.halcyon.backup.operation.Backups;
import io.halcyon.backup.operation.JobResult;
import io.halcyon.backup.parts.LocalExecution;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.config.DurationText;
import io.halcyon.proto.v1.StartBackupJobRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Takes the next backup of a series and deletes expired ones. A scheduler runs it, or a job.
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
  @Mixin private final DatabaseOption database = new DatabaseOption();
  @Mixin private final JobOptions jobs = new JobOptions();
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

  @Option(
      names = "--every",
      paramLabel = "TIME",
      description =
          "With --destination: start a job that takes a backup at this interval, or change the settings of the one that does.")
  private @Nullable Duration every;

  RotateCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    var job = jobs.request(StartBackupJobRequest.Kind.BACKUP, place, locations);
    if (job == null && every != null) {
      throw options.wrong("--every needs --destination");
    }
    try (locations;
        BackupConnection connection = options.connect(locations.retryTimeout());
        var progress = new Progress(terminal, "records")) {
      if (job != null && every != null) {
        job.putOptions("every", DurationText.format(every));
        JobOptions.start(connection, withOptions(job), terminal, options.format());
        return 0;
      }
      Optional<BackupSummary> backup =
          job == null
              ? Optional.of(take(connection, progress))
              : jobs.run(connection, withOptions(job), progress, terminal, options.format())
                  .map(JobResult::backup);
      backup.ifPresent(each ->
          Reports.print(
              each, Reports.row(each).with("deleted", each.deleted().size()), progress, terminal, options.format()));
      return 0;
    }
  }

  private BackupSummary take(BackupConnection connection, Progress progress)
      throws IOException, InterruptedException {
    BackupDirectory root = locations.at(place);
    return new Backups(new LocalExecution<>(connection, root, progress::at), connection)
        .rotate(
            new Backups.Rotation(
                root, prefix.range(), database.database(prefix), fullEvery, keep, Duration.ZERO));
  }

  private StartBackupJobRequest.Builder withOptions(StartBackupJobRequest.Builder job) {
    prefix.addTo(job);
    return job.setDatabase(database.database(prefix))
        .putOptions("rotate", "")
        .putOptions("full_every", DurationText.format(fullEvery))
        .putOptions("keep", DurationText.format(keep));
  }
}
