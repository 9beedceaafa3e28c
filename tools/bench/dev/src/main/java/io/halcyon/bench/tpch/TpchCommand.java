package io.halcyon.bench.tpch;

import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import io.halcyon.core.failure.SqlState;
import java.io.IOException;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `tpch`: loads the tables, runs the queries, and compares answers and times.
@Command(
    name = "tpch",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Run queries derived from TPC-H, and compare answers and times with PostgreSQL.",
    footer = {
      "",
      "The tables are in the schema tpch, which must not exist before the load. The results are not comparable with published TPC-H results. Exits with 1 if a query fails or an answer differs."
    })
public final class TpchCommand implements Callable<Integer> {

  /// Below it, the generator repeats primary keys.
  private static final double SCALE_MIN = 0.01;

  /// The first columns are those of a run without PostgreSQL.
  private static final List<Column> COLUMNS =
      List.of(
          Column.text("query"),
          Column.number("rows", "%d"),
          Column.number("Halcyon ms", "%.1f"),
          Column.number("PostgreSQL ms", "%.1f"),
          Column.number("speed", "%.2f"),
          Column.text("answer"));

  private static final int HALCYON_COLUMNS = 3;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--url", description = "JDBC URL of a Halcyon router.")
  private String url = "jdbc:postgresql://127.0.0.1:7432/halcyon?user=halcyon";

  @Option(names = "--postgres", description = "JDBC URL of the PostgreSQL to compare with.")
  private @Nullable String postgres;

  @Option(names = "--scale", description = "Scale factor; 1 is 8.7 million rows.")
  private double scale = 0.1;

  @Option(names = "--no-load", description = "Use an earlier run's tables.")
  private boolean noLoad;

  @Option(names = "--queries", split = ",", description = "Numbers of the queries; none: all 22.")
  private List<Integer> queries = new ArrayList<>();

  @Option(names = "--warm-up-runs", description = "Untimed runs of each query.")
  private int warmUps = 1;

  @Option(names = "--runs", description = "Timed runs of each query; the median is reported.")
  private int runs = 3;

  @Option(names = "--timeout", description = "Seconds after which a query fails.")
  private int timeoutSeconds = 300;

  @Override
  public Integer call() throws IOException {
    require(scale >= SCALE_MIN && Double.isFinite(scale), "--scale must be at least " + SCALE_MIN);
    require(runs >= 1 && timeoutSeconds >= 1, "--runs and --timeout must be at least 1");
    require(warmUps >= 0, "--warm-up-runs must not be negative");
    require(
        queries.stream().allMatch(each -> each >= 1 && each <= QueryRun.QUERIES),
        "--queries must be from 1 to " + QueryRun.QUERIES);
    try (Connection halcyon = DriverManager.getConnection(url);
        Connection peer = postgres == null ? null : DriverManager.getConnection(postgres)) {
      prepare(halcyon, "Halcyon");
      if (peer != null) {
        prepare(peer, "PostgreSQL");
      }
      return compare(halcyon, peer) ? 0 : 1;
    } catch (SQLException e) {
      spec.commandLine()
          .getErr()
          .println(
              SqlState.DUPLICATE_SCHEMA.equals(e.getSQLState())
                  ? "the schema tpch exists: pass --no-load, or run DROP SCHEMA tpch CASCADE"
                  : e.getMessage());
      return 1;
    }
  }

  private void prepare(Connection connection, String system) throws SQLException, IOException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET search_path = tpch");
      if (!noLoad) {
        long start = System.nanoTime();
        Loader.load(connection, scale);
        out()
            .printf(
                Locale.ROOT, "Loaded %s in %.1f s%n", system, (System.nanoTime() - start) / 1e9);
      }
      statement.execute("SET statement_timeout = '%ds'".formatted(timeoutSeconds));
    }
  }

  /// Returns whether all queries have succeeded with equal answers.
  private boolean compare(Connection halcyon, @Nullable Connection peer) throws IOException {
    Table table = new Table(out(), peer == null ? COLUMNS.subList(0, HALCYON_COLUMNS) : COLUMNS);
    DoubleSummaryStatistics logSpeeds = new DoubleSummaryStatistics();
    boolean passed = true;
    for (int number :
        queries.isEmpty() ? IntStream.rangeClosed(1, QueryRun.QUERIES).boxed().toList() : queries) {
      String query = "Q" + number;
      try {
        QueryRun ours = QueryRun.of(halcyon, number, warmUps, runs);
        if (peer == null) {
          table.row(query, ours.rows().size(), ours.millis());
        } else {
          QueryRun theirs = QueryRun.of(peer, number, warmUps, runs);
          Optional<String> difference = ours.differenceFrom(theirs);
          double speed = theirs.millis() / ours.millis();
          table.row(
              query,
              ours.rows().size(),
              ours.millis(),
              theirs.millis(),
              speed,
              difference.orElse("equal"));
          logSpeeds.accept(Math.log(speed));
          passed &= difference.isEmpty();
        }
      } catch (SQLException e) {
        table.row(query, "failed: " + e.getMessage());
        passed = false;
      }
    }
    if (passed && peer != null) {
      out()
          .printf(
              Locale.ROOT,
              "%nSpeed relative to PostgreSQL: geometric mean %.2f, lowest %.2f%n",
              Math.exp(logSpeeds.getAverage()),
              Math.exp(logSpeeds.getMin()));
    }
    out().flush();
    return passed;
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }

  private void require(boolean valid, String message) {
    if (!valid) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }
}
