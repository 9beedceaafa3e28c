package io.halcyon.cli.migrate;

import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.replication.ChangeStream;
import io.halcyon.cli.migrate.replication.Migration;
import io.halcyon.cli.migrate.replication.Phase;
import io.halcyon.cli.migrate.replication.Subscription;
import io.halcyon.cli.output.ByteCount;
import io.halcyon.cli.output.ControlCharacters;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "status",
    header = "Shows the phase of a migration, its progress and its lag.",
    description =
        "The lag is the time that a heartbeat takes to the other side. Exit code 1 if the stream has"
            + " a problem, the heartbeat does not arrive, the sides differ, or not exactly one of them takes writes.")
final class StatusCommand implements Callable<Integer> {
  @Mixin private final MigrationOptions options = new MigrationOptions();
  private final Terminal terminal;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      defaultValue = "10s",
      description = "How long to wait for the heartbeat (${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  StatusCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    try (Migration migration = Migration.observe(options.addresses())) {
      Phase phase = migration.phase();
      Row row = Row.of("phase", phase.key());
      List<String> lines = new ArrayList<>(List.of("phase:     " + phase.key()));
      List<String> problems = new ArrayList<>();
      if (!phase.command().isEmpty()) {
        lines.add("next:      halcyon migrate %s, unless it is running".formatted(phase.command()));
      }
      try {
        addStream(migration, phase, row, lines, problems);
      } catch (MigrationException e) {
        // The phase and the WAL matter most when Halcyon does not answer.
        problems.add(e.getMessage());
      }
      long retained = retainedWalBytes(migration);
      lines.add("WAL held:  " + ByteCount.show(retained));
      problems.forEach(problem -> lines.add("problem:   " + ControlCharacters.oneLine(problem)));
      row.with("retained_wal_bytes", retained).with("problems", problems);
      options.printer(terminal).single(row, String.join("\n", lines));
      return problems.isEmpty() ? 0 : 1;
    }
  }

  private void addStream(
      Migration migration, Phase phase, Row row, List<String> lines, List<String> problems) {
    String writer = writer(migration, phase);
    row.with("writable", writer);
    lines.add("writable:  " + writer);
    if (phase.isSwitching()) {
      problems.add("the %s is not complete".formatted(phase.command()));
    }
    if (writer.equals("neither")) {
      problems.add("neither side takes writes");
    } else if (phase.isSteady() || phase.isSwitching()) {
      problems.addAll(migration.writerProblems(phase));
    }
    ChangeStream stream = migration.streamFrom(phase.publisher());
    if (phase == Phase.COPYING) {
      Subscription.Copy copy = stream.subscription().copy();
      row.with("tables", copy.tables())
          .with("tables_copied", copy.tablesCopied())
          .with("rows_copied", copy.rows());
      lines.add(
          "copied:    %d of %d tables, %,d rows"
              .formatted(copy.tablesCopied(), copy.tables(), copy.rows()));
    }
    boolean late = phase.isSteady() && !addLag(stream, row, lines, problems);
    if (late || phase == Phase.COPYING || phase == Phase.INDEXING) {
      problems.add(stream.subscription().problem());
      problems.remove("");
    }
    if (phase.isSteady()) {
      problems.addAll(migration.schemaChanges(phase.publisher()));
    }
  }

  private static String writer(Migration migration, Phase phase) {
    if (migration.state(Side.SOURCE).isWritable()) {
      return Side.SOURCE.key();
    }
    return phase == Phase.FINISHING
            || phase == Phase.FINISHED
            || (phase != Phase.ABANDONING && migration.state(Side.TARGET).isWritable())
        ? Side.TARGET.key()
        : "neither";
  }

  /// Returns whether the heartbeat has arrived.
  private boolean addLag(ChangeStream stream, Row row, List<String> lines, List<String> problems) {
    // The time to connect is not lag.
    stream.migration().database(Side.TARGET);
    ChangeStream.Beat beat = stream.beat();
    Deadline deadline = Deadline.after(timeout);
    boolean arrived = stream.await(beat, deadline);
    long millis = deadline.elapsed().toMillis();
    row.with("lag_millis", millis).with("heartbeat_arrived", arrived);
    lines.add("lag:       %s%,d ms".formatted(arrived ? "" : "more than ", millis));
    if (!arrived) {
      problems.add("the heartbeat has not arrived within " + deadline);
    }
    return arrived;
  }

  private static long retainedWalBytes(Migration migration) {
    return migration
        .database(Side.SOURCE)
        .row(
            "select max(pg_current_wal_lsn() - restart_lsn)::bigint from pg_replication_slots"
                + " where slot_name = "
                + Sql.literal(migration.name()))
        .number(0);
  }
}
