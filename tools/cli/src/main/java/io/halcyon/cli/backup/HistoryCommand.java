package io.halcyon.cli.backup;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.CatalogKeys;
import io.halcyon.backup.continuous.Archive;
import io.halcyon.backup.continuous.Timeline;
import io.halcyon.backup.format.Segment;
import io.halcyon.backup.restore.RestorePoint;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.restore.SchemaHistory;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists the DDL in a continuous backup, to help choose a restore timestamp.
@Command(
    name = "history",
    header = "Lists the schema changes of tables and databases in a continuous backup.",
    description = "BEFORE is the last moment without the change, for halcyon restore --at.",
    footerHeading = "%nExample:%n",
    footer = "  halcyon backup history s3://backups/shop --table orders")
final class HistoryCommand implements Callable<Integer> {
  @Mixin private final BackupCommand.Output output = new BackupCommand.Output();
  @Mixin private final BackupLocationOptions locations = new BackupLocationOptions();
  private final Terminal terminal;

  @Parameters(paramLabel = "PLACE", description = "The backup's directory or s3://BUCKET/PATH.")
  private String place = "";

  @Option(
      names = "--table",
      paramLabel = "NAME",
      description = "Only tables of this name: [[DATABASE.]SCHEMA.]TABLE.")
  private @Nullable String table;

  HistoryCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (locations) {
      Archive archive = new Archive(locations.at(place));
      if (!archive.exists()) {
        throw new BackupException(archive.name() + " holds no continuous backup");
      }
      Timeline timeline = archive.timeline();
      timeline.problems().forEach(problem -> terminal.report("warning: " + problem));
      Set<Segment> withDdl = archive.withDdl();
      Printer printer = new Printer(terminal, output.format);
      for (Timeline.Window window : timeline.windows()) {
        List<Segment> segments =
            Lists.filter(timeline.between(window.from(), window.to()), withDdl::contains);
        SchemaHistory history = new SchemaHistory();
        RestorePoint.of(archive, timeline.baseOf(window.from()), segments, window.to())
            .forEach(
                CatalogKeys.OBJECTS,
                record ->
                    history.add(
                        record.timestamp(),
                        record.key(),
                        record.isDeletion() ? null : record.value()));
        history.after(window.from()).stream()
            .filter(event -> table == null || event.isOfTable(table))
            .forEach(event -> printer.row(row(event)));
      }
      printer.end();
      if (!printer.isJson()) {
        terminal.out().println("(backed up to " + Timeline.time(timeline.latest()) + ")");
      }
      return 0;
    }
  }

  private static Row row(SchemaHistory.Event event) {
    return Row.of("time", Timeline.time(event.timestamp()))
        .with("change", event.change())
        .with("name", event.quotedName())
        .with("before", new HlcTimestamp(event.timestamp() - 1).toString());
  }
}
