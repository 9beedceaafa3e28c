package io.halcyon.cli.backup;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.continuous.Archive;
import io.halcyon.backup.continuous.Timeline;
import io.halcyon.backup.create.BackupRun;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.operation.BackupSummary;
import io.halcyon.backup.operation.Backups;
import io.halcyon.backup.operation.JobResult;
import io.halcyon.backup.parts.LocalExecution;
import io.halcyon.backup.restore.Chain;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.v1.StartBackupJobRequest;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The commands that create and inspect backups.
@Command(
    name = "backup",
    header = "Creates, lists and verifies backups of a running cluster.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon backup create --to /backups/monday --schedule daily",
      "  halcyon backup create --to /backups/tuesday --incremental-from /backups/monday --schedule daily",
      "  halcyon backup create --to s3://backups/shop/monday --encrypt-key-file backup.key",
      "  halcyon backup create --destination vault --to shop/monday --database shop",
      "  halcyon backup continuous --in /backups/shop",
      "  halcyon backup list /backups",
      "  halcyon backup verify /backups/tuesday",
      "  halcyon restore --from /backups/tuesday"
    })
public final class BackupCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  private BackupCommand() {}

  /// Returns the command with its sub-commands.
  public static CommandLine line(Terminal terminal) {
    CommandLine line = new CommandLine(new BackupCommand());
    line.addSubcommand(new Create(terminal));
    line.addSubcommand(new ListBackups(terminal));
    line.addSubcommand(new Show(terminal));
    line.addSubcommand(new VerifyBackupCommand(terminal));
    line.addSubcommand(new TryCommand(terminal));
    line.addSubcommand(new RotateCommand(terminal));
    line.addSubcommand(new ContinuousCommand(terminal));
    line.addSubcommand(new HistoryCommand(terminal));
    return line;
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "name what to do: " + String.join(", ", spec.subcommands().keySet()));
  }

  @Command(
      name = "create",
      header = "Writes a consistent snapshot of the cluster to a new location.",
      description = "Writes are not blocked. Writes after the backup's timestamp are not included.")
  static final class Create implements Callable<Integer> {
    @Mixin private final BackupOptions options = new BackupOptions();
    @Mixin private final PrefixOption prefix = new PrefixOption();
    @Mixin private final BackupLocationOptions locations = new BackupLocationOptions();
  @Mixin private final DatabaseOption database = new DatabaseOption();
  @Mixin private final JobOptions jobs = new JobOptions();
    private final Terminal terminal;

    @Option(
        names = "--to",
        required = true,
        paramLabel = "PLACE",
        description = {
          "A new or empty directory, or an unused s3://BUCKET/PATH. The endpoint and "
              + "credentials come from the standard AWS sources (AWS_ENDPOINT_URL, AWS_REGION, "
              + "AWS_ACCESS_KEY_ID, ~/.aws, a web identity)."
        })
    private String to = "";

    @Option(
        names = "--at",
        paramLabel = "TIMESTAMP",
        description =
            "Backup timestamp, within the GC window: 1764000000000.3 or 2026-01-31T12:00:00Z."
                + " Default: now.")
    private @Nullable String at;

    @Option(
        names = "--incremental-from",
        paramLabel = "PLACE",
        description = {
          "Take an incremental backup on top of this base, which must be within the GC "
              + "window or the latest of a --schedule. A restore needs both backups, at the same relative locations."
        })
    private @Nullable String base;

    @Option(
        names = "--schedule",
        paramLabel = "NAME",
        description =
            "Protect the history since this backup from garbage collection, so that the next backup with this NAME can be incremental.")
    private @Nullable String schedule;

    Create(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
      try (locations;
          var connection = options.connect(locations.retryTimeout());
          var progress = new Progress(terminal, "records")) {
        var job = jobs.request(StartBackupJobRequest.Kind.BACKUP, to, locations);
        Optional<BackupSummary> backup =
            job == null
                ? Optional.of(take(connection, progress))
                : jobs.run(connection, withOptions(job), progress, terminal, options.format())
                    .map(JobResult::backup);
        backup.ifPresent(each ->
            Reports.print(each, Reports.row(each), progress, terminal, options.format()));
        return 0;
      }
    }

    private BackupSummary take(BackupConnection connection, Progress progress)
        throws IOException, InterruptedException {
      BackupDirectory target = locations.at(to);
      var request =
          new BackupRun.Request(
              target,
              options.timestamp(at),
              base == null ? null : locations.at(base),
              prefix.range(),
              database.database(prefix));
      return new Backups(new LocalExecution<>(connection, target, progress::at), connection)
          .create(request, Objects.requireNonNullElse(schedule, ""));
    }

    private StartBackupJobRequest.Builder withOptions(StartBackupJobRequest.Builder job) {
      prefix.addTo(job);
      options.addTimestamp(at, job);
      if (base != null) {
        job.putOptions("incremental_from", base);
      }
      if (schedule != null) {
        job.putOptions("schedule", schedule);
      }
      return job.setDatabase(database.database(prefix));
    }
  }

  /// The options of commands that only read backups.
  static final class Output {
    @Option(
        names = {"-o", "--output"},
        paramLabel = "FORMAT",
        defaultValue = "table",
        description = "table or json (${DEFAULT-VALUE}).")
    OutputFormat format = OutputFormat.TABLE;
  }

  @Command(
      name = "list",
      header = "Lists the backups in a location and its immediate subdirectories, oldest first.")
  static final class ListBackups implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final BackupLocationOptions locations = new BackupLocationOptions();
    private final Terminal terminal;

    @Parameters(paramLabel = "PLACE", description = "A directory, or s3://BUCKET/PATH.")
    private String place = "";

    ListBackups(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
      record Found(BackupDirectory directory, Manifest manifest) {}
      List<Found> found = new ArrayList<>();
      List<Row> windows = new ArrayList<>();
      try (locations) {
        BackupDirectory top = locations.at(place);
        List<BackupDirectory> candidates = new ArrayList<>(List.of(top));
        top.store().below().forEach(store -> candidates.add(top.at(store.place())));
        for (BackupDirectory candidate : candidates) {
          try {
            Archive archive = new Archive(candidate);
            if (candidate.isBackup()) {
              found.add(new Found(candidate, candidate.manifest()));
            } else if (archive.exists()) {
              windows.addAll(Reports.windows(archive.timeline().withoutDamage(), terminal));
            }
          } catch (BackupException damaged) {
            terminal.err().println("warning: " + damaged.getMessage());
          } catch (AccessDeniedException denied) {
            terminal.report("warning: " + denied.getFile() + ": permission denied");
          }
        }
      }
      found.sort(Comparator.comparingLong(one -> one.manifest().timestamp()));
      Printer printer = new Printer(terminal, output.format);
      printer.rows(
          found.stream().map(one -> Reports.row(one.directory(), one.manifest())).toList());
      printer.rows(windows);
      if (found.isEmpty() && windows.isEmpty() && !printer.isJson()) {
        terminal.out().println("(none)");
      }
      return 0;
    }
  }

  @Command(
      name = "show",
      header = "Shows a backup and its files, or the moments that a continuous backup can restore.",
      description =
          "It checks the manifests and the names and sizes of files. Only halcyon backup verify reads their contents.")
  static final class Show implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final BackupLocationOptions locations = new BackupLocationOptions();
    private final Terminal terminal;

    @Parameters(paramLabel = "PLACE", description = "The backup's directory or s3://BUCKET/PATH.")
    private String place = "";

    Show(Terminal terminal) {
      this.terminal = terminal;
    }

    private void show(Timeline timeline) {
      timeline.requireFull();
      Printer printer = new Printer(terminal, output.format);
      printer.rows(Reports.windows(timeline, terminal));
      if (!printer.isJson()) {
        terminal.out().println();
        printer.rows(
            Lists.map(timeline.fulls(), full -> Reports.row(full.directory(), full.manifest())));
      }
    }

    @Override
    public Integer call() throws IOException {
      try (locations) {
        BackupDirectory directory = locations.at(place);
        Archive archive = new Archive(directory);
        if (archive.exists()) {
          show(archive.timeline().withoutDamage());
          noteUnchecked(
              directory, "the contents of the files, and whether a file of changes is cut short");
          return 0;
        }
        Manifest manifest = directory.manifest();
        List<Row> files = manifest.files().stream().map(Reports::row).toList();
        Printer printer = new Printer(terminal, output.format);
        if (printer.isJson()) {
          printer.rows(List.of(Reports.row(directory, manifest).with("files", files)));
        } else {
          printer.rows(List.of(Reports.row(directory, manifest)));
          terminal.out().println();
          printer.rows(files);
        }
        warnOfDamage(directory);
        noteUnchecked(directory, "the contents of the files");
        return 0;
      }
    }

    /// Warns about damaged files in a backup and in its base backups.
    private void warnOfDamage(BackupDirectory directory) throws IOException {
      try {
        for (Chain.Link link : Chain.of(directory).links()) {
          link.directory()
              .damage(link.manifest())
              .forEach(damage -> terminal.report("warning: " + damage));
        }
      } catch (BackupException brokenChain) {
        terminal.report("warning: " + brokenChain.getMessage());
      }
    }

    private void noteUnchecked(BackupDirectory directory, String unchecked) {
      terminal.report(
          "note: not checked: %s; halcyon backup verify %s reads them"
              .formatted(unchecked, directory.store().place()));
    }
  }
}
