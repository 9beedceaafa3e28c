package io.halcyon.cli.backup;

import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.restore.RestoreRun;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.hlc.HlcTimestamp;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Writes a backup into a cluster.
@Command(
    name = "restore",
    header = "Restores a full or incremental backup, or selected tables from it.",
    description = {
      "Every file is verified before anything is written. The cluster may have a "
          + "different number of shards than the source. It must be empty unless you restore "
          + "selected tables.",
      "Tables become visible atomically at the end. Repeat an interrupted restore of "
          + "key-value pairs with --overwrite."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon restore --from /backups/tuesday",
      "  halcyon restore --from s3://backups/shop/tuesday --encrypt-key-file backup.key",
      "  halcyon restore --newest --from s3://backups/shop",
      "  halcyon restore --from /backups/tuesday --at 1764000000000.3",
      "  halcyon restore --from /backups/tuesday --table sales.orders --table sales.lines",
      "  halcyon restore --from /backups/tuesday --table shop.public.users",
      "  halcyon restore --from /backups/tuesday --prefix country/ --overwrite"
    })
public final class RestoreCommand implements Callable<Integer> {
  @Mixin private final BackupOptions options = new BackupOptions();
  @Mixin private final PlaceOptions places = new PlaceOptions();
  @Mixin private final NewestOption newest = new NewestOption();
  private final Terminal terminal;

  @Option(
      names = "--from",
      required = true,
      paramLabel = "PLACE",
      description =
          "The backup's directory or s3://BUCKET/PATH; for an incremental chain, the newest"
              + " backup.")
  private String from = "";

  @Option(
      names = "--at",
      paramLabel = "TIMESTAMP",
      description = "Timestamp of an earlier backup in the chain. Default: this backup's.")
  private @Nullable String at;

  @Option(
      names = "--table",
      paramLabel = "NAME",
      description = {
        "Restore only this table, with its indexes and sequences, next to the existing "
            + "tables; may be repeated. Objects that it references must exist or be restored "
            + "with it. Use DATABASE.SCHEMA.TABLE outside the default database; that database "
            + "must exist."
      })
  private List<String> tables = List.of();

  @Option(
      names = "--overwrite",
      description = "Overwrite existing key-value pairs; keys that are not in the backup are kept.")
  private boolean overwrite;

  public RestoreCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!tables.isEmpty() && !options.range().isAll()) {
      throw options.wrong("--table and --prefix exclude each other");
    }
    try (places;
        var connection = options.connect(places.patience());
        var progress = new Progress(terminal, "records")) {
      BackupDirectory backup = newest.of(places.at(from));
      RestoreRun.Request request =
          new RestoreRun.Request(backup, options.timestamp(at), options.range(), tables, overwrite);
      RestoreRun.Result result = new RestoreRun(connection, request, progress::at).run();
      Duration took = progress.elapsed();
      progress.clear();
      String moment = new HlcTimestamp(result.timestamp()).toString();
      new Printer(terminal, options.format())
          .single(
              Row.of("timestamp", moment)
                  .with("written", result.written())
                  .with("place", backup.store().place()),
              String.format(
                  Locale.ROOT,
                  "restored what the cluster held at %s: %,d records in %.1f s, from %s",
                  moment,
                  result.written(),
                  took.toMillis() / 1e3,
                  backup.store().place()));
      return 0;
    }
  }
}
