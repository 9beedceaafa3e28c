package io.halcyon.bench.vector;

import io.halcyon.bench.cluster.Waits;
import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.postgresql.PGConnection;
import org.postgresql.copy.PGCopyOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `bench vector`: loads vectors, builds each kind of index, and searches with several settings.
@Command(
    name = "vector",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measure recall@10 and the rate of vector searches, with one client.",
    footer = {"", "The table bench_vectors must not exist. It is dropped at the end."})
public final class VectorCommand implements Callable<Integer> {
  private static final int QUERIES = 100;
  private static final int EXACT_QUERIES = 10;

  /// The index does not hold `label`, so both systems read the rows that they return.
  private static final String SEARCH =
      "SELECT id, label FROM bench_vectors ORDER BY v <-> ?::vector LIMIT " + Dataset.NEIGHBOURS;

  private static final List<Column> COLUMNS =
      List.of(
          Column.text("index"),
          Column.number("built in s", "%.1f"),
          Column.text("setting"),
          Column.number("recall@10", "%.3f"),
          Column.number("queries/s", "%.1f"));

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--url",
      description = "JDBC URL of a Halcyon router, or of PostgreSQL with pgvector.")
  private String url = "jdbc:postgresql://127.0.0.1:7432/halcyon?user=halcyon";

  @Option(names = "--rows", description = "Number of vectors.")
  private int rows = 100_000;

  @Option(names = "--dimensions", description = "Elements of each vector.")
  private int dimensions = 128;

  @Option(names = "--warm-up-seconds", description = "Untimed searches after each index build.")
  private double warmUpSeconds = 10;

  @Option(names = "--seconds", description = "Timed searches with each setting.")
  private double seconds = 2;

  private record Measured(double recall, double perSecond) {}

  @Override
  public Integer call() throws IOException {
    if (rows < Dataset.NEIGHBOURS || dimensions < 1) {
      throw new ParameterException(
          spec.commandLine(), "--rows must be at least 10, and --dimensions at least 1");
    }
    Properties untyped = new Properties();
    untyped.setProperty("stringtype", "unspecified");
    try (Connection connection = DriverManager.getConnection(url, untyped);
        Statement sql = connection.createStatement()) {
      Dataset data = new Dataset(rows, dimensions);
      List<Dataset.Query> queries = Stream.generate(data::query).limit(QUERIES).toList();
      load(sql, data);
      var _ = search(sql, queries.subList(0, EXACT_QUERIES), 0);
      Measured exact = search(sql, queries.subList(0, EXACT_QUERIES), seconds);
      Table table = new Table(out(), COLUMNS);
      table.row("none", "", "exact", exact.recall(), exact.perSecond());
      String lists = "ivfflat (v vector_l2_ops) WITH (lists = %d)".formatted((int) Math.sqrt(rows));
      sweep(table, sql, queries, lists, "ivfflat.probes", List.of(20, 10, 5));
      sweep(table, sql, queries, "hnsw (v vector_l2_ops)", "hnsw.ef_search", List.of(40, 20, 10));
      sql.execute("DROP TABLE bench_vectors");
      return 0;
    } catch (SQLException e) {
      spec.commandLine().getErr().println(e.getMessage());
      return 1;
    }
  }

  private void load(Statement sql, Dataset data) throws SQLException, IOException {
    sql.execute("CREATE EXTENSION IF NOT EXISTS vector");
    // pgvector builds its graph much faster in memory.
    sql.execute("SET maintenance_work_mem = '1GB'");
    sql.execute(
        "CREATE TABLE bench_vectors (id int PRIMARY KEY, label text, v vector(%d))"
            .formatted(dimensions));
    long start = System.nanoTime();
    try (var copy =
        new PGCopyOutputStream(
            sql.getConnection().unwrap(PGConnection.class), "COPY bench_vectors FROM STDIN")) {
      for (int id = 0; id < rows; id++) {
        String line = id + "\titem " + id + "\t" + Arrays.toString(data.rows().get(id)) + "\n";
        copy.write(line.getBytes(StandardCharsets.UTF_8));
      }
    }
    out().printf(Locale.ROOT, "loaded in %.1f s%n%n", Waits.secondsSince(start));
    sql.execute("ANALYZE bench_vectors");
  }

  private void sweep(
      Table table,
      Statement sql,
      List<Dataset.Query> queries,
      String index,
      String setting,
      List<Integer> values)
      throws SQLException {
    long start = System.nanoTime();
    sql.execute("CREATE INDEX bench_vectors_v ON bench_vectors USING " + index);
    double buildSeconds = Waits.secondsSince(start);
    sql.execute("SET " + setting + " = " + values.getFirst());
    var _ = search(sql, queries, warmUpSeconds);
    for (int value : values) {
      sql.execute("SET " + setting + " = " + value);
      Measured measured = search(sql, queries, seconds);
      table.row(
          index, buildSeconds, setting + " = " + value, measured.recall(), measured.perSecond());
    }
    sql.execute("DROP INDEX bench_vectors_v");
  }

  /// Runs all queries once, and again until the time has passed.
  private static Measured search(Statement sql, List<Dataset.Query> queries, double leastSeconds)
      throws SQLException {
    long found = 0;
    double count = 0;
    long start = System.nanoTime();
    try (PreparedStatement search = sql.getConnection().prepareStatement(SEARCH)) {
      do {
        for (Dataset.Query query : queries) {
          search.setString(1, query.text());
          try (ResultSet result = search.executeQuery()) {
            while (result.next()) {
              found += query.nearest().contains(result.getInt(1)) ? 1 : 0;
            }
          }
          count++;
        }
      } while (Waits.secondsSince(start) < leastSeconds);
    }
    return new Measured(found / count / Dataset.NEIGHBOURS, count / Waits.secondsSince(start));
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
