package io.halcyon.cli.admin;

import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.v1.BackupRecord;
import io.halcyon.proto.v1.HistoryProtection;
import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Lists and removes protected timestamps and backup records.
@Command(
    name = "history",
    header = "Shows what protects old versions, and which backups were taken.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon admin history protections",
      "  halcyon admin history release 'backup /backups/shop'",
      "  halcyon admin history backups"
    })
final class HistoryCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  private HistoryCommand() {}

  static CommandLine line(Terminal terminal) {
    return new CommandLine(new HistoryCommand())
        .addSubcommand(new Protections(terminal))
        .addSubcommand(new Release(terminal))
        .addSubcommand(new Backups(terminal))
        .addSubcommand(new Forget(terminal));
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "name what to do: " + String.join(", ", spec.subcommands().keySet()));
  }

  static String time(long timestamp) {
    return Instant.ofEpochMilli(HlcTimestamp.millisOf(timestamp)).toString();
  }

  static Row row(BackupRecord backup) {
    return Row.of("place", backup.getPlace())
        .with("oldest", time(backup.getOldestTimestamp()))
        .with("newest", time(backup.getTimestamp()))
        .with("continuous", backup.getContinuous());
  }

  @Command(name = "protections", header = "Lists the protections of backup schedules and feeds.")
  static final class Protections implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    Protections(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      try (var admin = options.connect()) {
        Printer printer = new Printer(terminal, options.format());
        for (HistoryProtection each : admin.history().state().getProtectionsList()) {
          printer.row(
              Row.of("name", each.getName())
                  .with("since", time(each.getTimestamp()))
                  .with("expires", Instant.ofEpochMilli(each.getExpiresMillis()).toString())
                  .with("expired", each.getExpiresMillis() <= SystemClock.INSTANCE.millis()));
        }
        printer.end();
        return 0;
      }
    }
  }

  @Command(
      name = "release",
      header = "Releases a protection, so that its history is garbage collected.")
  static final class Release implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    @Parameters(paramLabel = "NAME", description = "As listed by `protections`.")
    private String name = "";

    Release(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      try (var admin = options.connect()) {
        if (!Lists.any(
            admin.history().state().getProtectionsList(), each -> each.getName().equals(name))) {
          throw options.wrong(
              "there is no protection '" + name + "'; see halcyon admin history protections");
        }
        admin.history().release(name);
        terminal.out().println("released " + name);
        return 0;
      }
    }
  }

  @Command(name = "backups", header = "Lists the places that backups were written to.")
  static final class Backups implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    Backups(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      try (var admin = options.connect()) {
        Printer printer = new Printer(terminal, options.format());
        admin.history().state().getBackupsList().forEach(backup -> printer.row(row(backup)));
        printer.end();
        return 0;
      }
    }
  }

  @Command(
      name = "forget",
      header = "Removes the record of a place whose backups you have deleted.")
  static final class Forget implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    @Parameters(paramLabel = "PLACE", description = "As listed by `backups`.")
    private String place = "";

    Forget(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      try (var admin = options.connect()) {
        if (!Lists.any(
            admin.history().state().getBackupsList(), each -> each.getPlace().equals(place))) {
          throw options.wrong(
              "no backup is recorded in '" + place + "'; see halcyon admin history backups");
        }
        admin.history().forget(place);
        terminal.out().println("removed the record of " + place);
        return 0;
      }
    }
  }
}
