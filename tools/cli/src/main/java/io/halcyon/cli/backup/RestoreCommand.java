package io.halcyon.cli.backup;

import io.halcyon.backup.continuous.Timeline;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.operation.PointInTimeParser;
import io.halcyon.backup.parts.LocalExecution;
import io.halcyon.backup.restore.RestoreRun;
import io.halcyon.backup.restore.Selection;
import io.halcyon.backup.rpc.Loads;
import io.halcyon.cli.output.ControlCharacters;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.v1.StartBackupJobRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Restores a backup into a cluster.
@Command(
    name = "restore",
    header = "Restores a cluster, a database or tables from a backup.",
    description = {
      "Every file is verified before anything is written. The cluster may have a "
          + "different number of shards than the source. It must be empty unless you restore "
          + "a database or tables.",
      "Tables become visible atomically at the end. Repeat an interrupted restore of "
          + "key-value pairs with --overwrite."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon restore --from /backups/tuesday",
      "  halcyon restore --from s3://backups/shop/tuesday --encrypt-key-file backup.key",
      "  halcyon restore --newest --from s3://backups/shop",
      "  halcyon restore --newest --destination vault --from shop",
      "  halcyon restore --from /backups/shop --at '2026-01-31 12:00 UTC'",
      "  halcyon restore --from /backups/shop --at '10 minutes ago' --table orders --as orders_old",
      "  halcyon restore --from /backups/shop --at 1764000000000.3 --database shop --as shop_old",
      "  halcyon restore --from /backups/tuesday --table sales.orders --table sales.lines",
      "  halcyon restore --from /backups/tuesday --table shop.public.users",
      "  halcyon restore --from /backups/tuesday --prefix country/ --overwrite"
    })
public final class RestoreCommand implements Callable<Integer> {
  @Mixin private final BackupOptions options = new BackupOptions();
  @Mixin private final PrefixOption prefix = new PrefixOption();
  @Mixin private final BackupLocationOptions locations = new BackupLocationOptions();
  @Mixin private final JobOptions jobs = new JobOptions();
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
      paramLabel = "TIME",
      description =
          "Any moment of a continuous backup, or the timestamp of a backup in a chain: "
              + PointInTimeParser.HELP
              + " Default: the latest.")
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
      names = "--database",
      paramLabel = "NAME",
      description =
          "Restore only this database, with its owners and privileges, next to the existing ones.")
  private @Nullable String database;

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description =
          "A new name for the database, or [SCHEMA.]TABLE for the only table. A renamed table has no foreign keys to other tables.")
  private @Nullable String newName;

  @Option(
      names = "--overwrite",
      description = "Overwrite existing key-value pairs; keys that are not in the backup are kept.")
  private boolean overwrite;

  public RestoreCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  private Selection selection() {
    if (Stream.of(!tables.isEmpty(), database != null, !prefix.range().isAll())
            .filter(given -> given)
            .count()
        > 1) {
      throw options.wrong("--database, --table and --prefix exclude each other");
    }
    if ("".equals(database) || "".equals(newName)) {
      throw options.wrong("--database and --as need a name");
    }
    if (newName != null && database == null && tables.size() != 1) {
      throw options.wrong("--as needs --database or exactly one --table");
    }
    return new Selection(
        tables, Objects.requireNonNullElse(database, ""), Objects.requireNonNullElse(newName, ""));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Selection selection = selection();
    try (locations;
        var connection = options.connect(locations.retryTimeout());
        var progress = new Progress(terminal, "records")) {
      var job = jobs.request(StartBackupJobRequest.Kind.RESTORE, from, locations);
      if (job == null) {
        BackupDirectory backup = newest.of(locations.at(from));
        var request =
            new RestoreRun.Request(backup, options.timestamp(at), prefix.range(), selection, overwrite);
        var execution = new LocalExecution<Loads>(connection, backup, progress::at);
        print(new RestoreRun(execution, request).run(), backup.store().place(), progress);
      } else {
        jobs.run(connection, withOptions(job, selection), progress, terminal, options.format())
            .ifPresent(done -> print(Objects.requireNonNull(done.restore()), done.place(), progress));
      }
      return 0;
    }
  }

  private StartBackupJobRequest.Builder withOptions(StartBackupJobRequest.Builder job, Selection selection) {
    prefix.addTo(job);
    options.addTimestamp(at, job);
    if (newName != null) {
      job.putOptions("new_name", newName);
    }
    if (newest.isSet()) {
      job.putOptions("newest", "");
    }
    if (overwrite) {
      job.putOptions("overwrite", "");
    }
    return job.setDatabase(selection.database()).addAllTables(selection.tables());
  }

  private void print(RestoreRun.Result result, String place, Progress progress) {
      Duration took = progress.elapsed();
      progress.clear();
      String notes =
          String.join(
              "", Lists.map(result.notes(), note -> "\nnote: " + ControlCharacters.oneLine(note)));
      String moment = new HlcTimestamp(result.timestamp()).toString();
      new Printer(terminal, options.format())
          .single(
              Row.of("timestamp", moment)
                  .with("written", result.written())
                  .with("place", place)
                  .with("notes", result.notes()),
              String.format(
                  Locale.ROOT,
                  "restored what the cluster held at %s (%s): %,d records in %.1f s, from %s%s",
                  moment,
                  Timeline.time(result.timestamp()),
                  result.written(),
                  took.toMillis() / 1e3,
                  place,
 notes));
  }
}
