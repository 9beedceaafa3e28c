package io.halcyon.cli.admin;

import io.halcyon.cli.output.ControlCharacters;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.version.Finalization;
import io.halcyon.proto.v1.BackupRecord;
import io.halcyon.proto.v1.EraseRequest;
import io.halcyon.proto.v1.ErasureResult;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.proto.v1.RouterStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Purges deleted data from the disks of all nodes.
@Command(
    name = "erase",
    header = "Purges all deleted and overwritten data from the disks of all nodes.",
    description = {
      "Removes old versions, rewrites all store files and purges the Raft logs, while the cluster goes on serving. Earlier states cannot be read afterwards.",
      "Exit code 0 only if every replica is purged, and every materialized view is current, refreshed or kept. It can be run again at any time."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon admin erase --reason 'request 4711'",
      "  halcyon admin erase --force -o json"
    })
final class EraseCommand implements Callable<Integer> {
  @Mixin private final AdminOptions options = new AdminOptions();
  private final Terminal terminal;

  @Option(names = "--reason", paramLabel = "TEXT", description = "A note for the audit log.")
  private String reason = "";

  @Option(
      names = "--force",
      description =
          "Do not wait for backup schedules, feeds and transactions that need the history; they fail.")
  private boolean force;

  @Option(
      names = "--grace",
      paramLabel = "TIME",
      defaultValue = "1m",
      description = "How long requests in flight have to finish (${DEFAULT-VALUE}).")
  private Duration grace = Duration.ZERO;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      defaultValue = "15m",
      description =
          "How long to wait for any one obstacle, such as a node that is down (${DEFAULT-VALUE}).")
  private Duration wait = Duration.ZERO;

  @Option(
      names = "--refresh-views",
      paramLabel = "NAME",
      description =
          "Refresh these materialized views: DATABASE, DATABASE.SCHEMA, DATABASE.SCHEMA.VIEW or *. Repeatable.")
  private List<String> refreshViews = new ArrayList<>();

  @Option(
      names = "--keep-views",
      paramLabel = "NAME",
      description =
          "Leave these materialized views as they are, even if they hold deleted data. Repeatable.")
  private List<String> keepViews = new ArrayList<>();

  EraseCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    if (grace.toSeconds() < 1 || wait.toSeconds() < 1) {
      throw options.wrong("--grace and --wait must be at least 1s");
    }
    EraseRequest request =
        EraseRequest.newBuilder()
            .setReason(reason)
            .setForce(force)
            .addAllRefreshViews(refreshViews)
            .addAllKeepViews(keepViews)
            .setGraceMillis(TimeUnit.MILLISECONDS.convert(grace))
            .setWaitMillis(TimeUnit.MILLISECONDS.convert(wait))
            .build();
    try (var admin = options.connect()) {
      requireViewChoices(admin.clusterWithRouters().getRouters());
      ErasureResult result =
          admin
              .history()
              .erase(request, text -> terminal.err().println(ControlCharacters.oneLine(text)));
      if (options.format() == OutputFormat.TABLE) {
        describe(result);
      } else {
        print(result);
      }
      return 0;
    } catch (HalcyonException e) {
      if (!(e.failure() instanceof Failure.DeadlineExceeded(String why))) {
        throw e;
      }
      terminal.err().println("error: " + ControlCharacters.oneLine(why));
      terminal.err().println("Deleted data may still be on disk. Run the command again.");
      return 1;
    }
  }

  /// Any router may get the request, and one of the previous release ignores which views it names.
  static void requireViewChoices(RouterList routers) {
    for (RouterStatus router : routers.getRoutersList()) {
      if (!Finalization.isDone(router.getNewestLevel())) {
        throw new HalcyonException(
            new Failure.Unsupported(
                "the router %s would refresh every materialized view; upgrade it first"
                    .formatted(router.getAddress())));
      }
    }
  }

  private void describe(ErasureResult result) {
    line(
        "Erased everything deleted before %s from %d replicas."
            .formatted(HistoryCommand.time(result.getDeletedBefore()), result.getReplicas()));
    result
        .getReleasedList()
        .forEach(name -> line("Released '" + name + "', which must start over."));
    result
        .getRemovedNodesList()
        .forEach(node ->
            line(
                "The decommissioned node n"
                    + node
                    + " is down and was not purged: wipe its disk."));
    line(
        "Backups from before %s may still hold the data%s"
            .formatted(
                HistoryCommand.time(result.getBackupsBefore()),
                result.getOlderBackupsCount() == 0 ? "; none is recorded." : ":"));
    Printer printer = new Printer(terminal, options.format());
    result.getOlderBackupsList().forEach(backup -> printer.row(HistoryCommand.row(backup)));
    printer.end();
    if (result.getBackupsEvicted() > 0) {
      line(result.getBackupsEvicted() + " older places are no longer recorded.");
    }
  }

  private void line(String text) {
    terminal.out().println(ControlCharacters.oneLine(text));
  }

  private void print(ErasureResult result) {
    Printer printer = new Printer(terminal, options.format());
    printer.row(
        Row.of("deletedBefore", HistoryCommand.time(result.getDeletedBefore()))
            .with("replicas", result.getReplicas())
            .with("backupsBefore", HistoryCommand.time(result.getBackupsBefore()))
            .with("olderBackups", Lists.map(result.getOlderBackupsList(), BackupRecord::getPlace))
            .with("unrecordedPlaces", result.getBackupsEvicted())
            .with("released", result.getReleasedList())
            .with("removedNodes", Lists.map(result.getRemovedNodesList(), node -> "n" + node)));
    printer.end();
  }
}
