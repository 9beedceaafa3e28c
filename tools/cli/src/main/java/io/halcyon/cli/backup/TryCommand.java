package io.halcyon.cli.backup;

import io.halcyon.backup.KeyRange;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.parts.LocalExecution;
import io.halcyon.backup.restore.RestoreRun;
import io.halcyon.backup.restore.Selection;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.backup.rpc.Loads;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Tests a backup by restoring it into a temporary cluster.
@Command(
    name = "try",
    header =
        "Tests a backup: restores it into a temporary cluster and reads every table of "
            + "every database.",
    description = {
      "The cluster runs in this process and needs about three times the backup's size "
          + "in the temporary directory. Other clusters are not affected."
    },
    footerHeading = "%nExample:%n",
    footer = "  halcyon backup try --newest s3://backups/shop")
final class TryCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @Mixin private final BackupLocationOptions locations = new BackupLocationOptions();
  @Mixin private final NewestOption newest = new NewestOption();
  private final Terminal terminal;

  @Parameters(paramLabel = "PLACE", description = "The backup's directory or s3://BUCKET/PATH.")
  private String place = "";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "table",
      description = "table or json (${DEFAULT-VALUE}).")
  private OutputFormat format = OutputFormat.TABLE;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = "The moment, as for halcyon restore. Default: the latest.")
  private @Nullable String at;

  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  TryCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (locations;
        var progress = new Progress(terminal, "records")) {
      BackupDirectory backup = newest.of(locations.at(place));
      RestoreRun.Request request =
          new RestoreRun.Request(
              backup, BackupOptions.timestamp(at, spec), KeyRange.ALL, Selection.TRIAL, false);
      try (EmbeddedCluster cluster = Halcyon.cluster(1).shards(1).start()) {
        RestoreRun.Result result;
        try (BackupConnection connection = new BackupConnection(cluster.endpoints(), TIMEOUT)) {
          result = new RestoreRun(new LocalExecution<Loads>(connection, backup, progress::at), request).run();
        }
        StoredRows read = StoredRows.read(cluster.client().sql());
        Duration took = progress.elapsed();
        progress.clear();
        report(backup, result, read, took);
        return 0;
      }
    }
  }

  private void report(
      BackupDirectory backup, RestoreRun.Result result, StoredRows read, Duration took) {
    String moment = new HlcTimestamp(result.timestamp()).toString();
    new Printer(terminal, format)
        .single(
            Row.of("place", backup.store().place())
                .with("timestamp", moment)
                .with("records", result.written())
                .with("databases", read.databases())
                .with("tables", read.tables())
                .with("rows", read.rows()),
            String.format(
                Locale.ROOT,
                "restored and read: %s of %s, %,d records, %,d rows in %,d tables of %,d database%s, in %.1f s",
                backup.store().place(),
                moment,
                result.written(),
                read.rows(),
                read.tables(),
                read.databases(),
                read.databases() == 1 ? "" : "s",
                took.toMillis() / 1e3));
  }
}
