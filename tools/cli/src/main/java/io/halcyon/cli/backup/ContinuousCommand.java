package io.halcyon.cli.backup;

import io.halcyon.backup.continuous.Archive;
import io.halcyon.backup.continuous.ContinuousBackup;
import io.halcyon.backup.continuous.Timeline;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.format.Segment;
import io.halcyon.backup.parts.LocalExecution;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.config.DurationText;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.StartBackupJobRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Runs a continuous backup.
@Command(
    name = "continuous",
    header = "Backs up every change until it is stopped, for point-in-time restore.",
    description = {
      "It starts with a full backup, or resumes the backup in PLACE. It outlasts outages of the cluster and the store. One process writes a location at a time.",
      "With --destination it starts a job, or changes the settings of the one that writes there, and returns."
    },
    footerHeading = "%nExample:%n",
    footer = "  halcyon backup continuous --in s3://backups/shop --full-every 1d --keep 7d")
final class ContinuousCommand implements Callable<Integer>, ContinuousBackup.Listener {
  @Mixin private final BackupOptions options = new BackupOptions();
  @Mixin private final BackupLocationOptions locations = new BackupLocationOptions();
  @Mixin private final JobOptions jobs = new JobOptions();
  private final Terminal terminal;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile boolean hadGap;

  @Option(
      names = "--in",
      required = true,
      paramLabel = "PLACE",
      description = "A directory, or s3://BUCKET/PATH.")
  private String place = "";

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      defaultValue = "10s",
      description =
          "Time between rounds, each of which saves the changes since the last (${DEFAULT-VALUE}).")
  private Duration interval = Duration.ZERO;

  @Option(
      names = "--full-every",
      paramLabel = "TIME",
      defaultValue = "1d",
      description = "Interval between full backups (${DEFAULT-VALUE}).")
  private Duration fullEvery = Duration.ZERO;

  @Option(
      names = "--keep",
      paramLabel = "TIME",
      defaultValue = "7d",
      description = "How far back moments stay restorable (${DEFAULT-VALUE}).")
  private Duration keep = Duration.ZERO;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description =
          "Exit after N rounds, with 1 after a failure or a gap. Default: run until stopped.")
  private @Nullable Long rounds;

  ContinuousCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (Stream.of(interval, fullEvery, keep).anyMatch(time -> time.toMillis() < 1)
        || (rounds != null && rounds < 1)) {
      throw options.wrong("--interval, --full-every, --keep and --rounds must be positive");
    }
    var job = jobs.request(StartBackupJobRequest.Kind.CONTINUOUS_BACKUP, place, locations);
    if (job != null) {
      submit(job);
      return 0;
    }
    try (locations;
        BackupConnection connection = options.connect(locations.retryTimeout());
        var backup = backup(connection, locations.at(place))) {
      Thread atExit = Thread.ofPlatform().name("halcyon-backup-end").unstarted(() -> stop(backup));
      Runtime.getRuntime().addShutdownHook(atExit);
      try {
        backup.open();
        run(backup);
      } finally {
        if (stopped.getCount() > 0) {
          var _ = Runtime.getRuntime().removeShutdownHook(atExit);
        }
      }
    }
    return hadGap ? 1 : 0;
  }

  private ContinuousBackup backup(BackupConnection connection, BackupDirectory root) {
    return new ContinuousBackup(
        new LocalExecution<>(connection, root, (_, _) -> {}),
        connection,
        new Archive(root),
        new ContinuousBackup.Settings(interval, fullEvery, keep),
        this);
  }

  private void submit(StartBackupJobRequest.Builder job) {
    if (rounds != null) {
      throw options.wrong("--rounds and --destination exclude each other");
    }
    job.putOptions("interval", DurationText.format(interval))
        .putOptions("full_every", DurationText.format(fullEvery))
        .putOptions("keep", DurationText.format(keep));
    try (BackupConnection connection = options.connect(locations.retryTimeout())) {
      JobOptions.start(connection, job, terminal, options.format());
    }
  }

  private void run(ContinuousBackup backup) throws IOException, InterruptedException {
    long dueNanos = SystemClock.INSTANCE.monotonicNanos();
    for (long done = 0; rounds == null || done < rounds; done++) {
      if (stopped.await(dueNanos - SystemClock.INSTANCE.monotonicNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
      dueNanos = SystemClock.INSTANCE.monotonicNanos() + interval.toNanos();
      try {
        backup.round();
      } catch (HalcyonException | IOException e) {
        if (rounds != null) {
          throw e;
        }
        terminal.report("warning: " + e.getMessage() + "; trying again");
      }
    }
    backup.finish();
  }

  private void stop(ContinuousBackup backup) {
    stopped.countDown();
    try {
      backup.release();
    } catch (IOException e) {
      terminal.report(
          "warning: the next writer must wait for the lease to expire: " + e.getMessage());
    }
  }

  /// The lag is at its peak just before a segment appears.
  @Override
  public void segment(Segment segment, long records) {
    long lagMillis = Reports.ageMillis(segment.since());
    print(
        row("changes", segment.until(), records).with("lag_millis", lagMillis),
        String.format(
            Locale.ROOT,
            "backed up to %s: %,d changes, peak lag %.1f s",
            Timeline.time(segment.until()),
            records,
            lagMillis / 1e3));
  }

  @Override
  public void fullBackup(Manifest manifest) {
    print(
        row("full", manifest.timestamp(), manifest.records()),
        "full backup of %s: %,d records"
            .formatted(Timeline.time(manifest.timestamp()), manifest.records()));
  }

  @Override
  public void gap(String message) {
    hadGap = true;
    terminal.report("error: " + message);
  }

  private static Row row(String kind, long timestamp, long records) {
    return Row.of("kind", kind)
        .with("timestamp", new HlcTimestamp(timestamp).toString())
        .with("records", records);
  }

  private void print(Row row, String text) {
    new Printer(terminal, options.format()).single(row, text);
  }
}
