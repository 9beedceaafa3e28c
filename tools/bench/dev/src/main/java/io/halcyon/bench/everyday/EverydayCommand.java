package io.halcyon.bench.everyday;

import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.parser.Script;
import io.halcyon.sql.parser.Scripts;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.PreferQueryMode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `everyday`: loads a suite into Halcyon and PostgreSQL, and compares times and answers.
@Command(
    name = "everyday",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Time single statements, and compare times and answers with PostgreSQL.",
    footer = {
      "",
      "Each size and placement gets a database everyday_SUITE_SIZE_PLACEMENT, which must not exist before the load. A figure is Halcyon's time divided by PostgreSQL's. Exits with 1 if a statement fails or an answer differs."
    })
public final class EverydayCommand implements Callable<Integer> {
  private static final List<String> PLACEMENTS = List.of("colocated", "spread");
  private static final List<String> INTERFACES = List.of("postgres", "grpc");
  private static final String SETTINGS = "SET timezone = 'UTC'; SET statement_timeout = '120s'";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "SUITE",
      description = "Directory with schema.sql and statements.txt.",
      showDefaultValue = Visibility.NEVER)
  private Path suite = Path.of("");

  @Option(names = "--url", description = "JDBC URL of a Halcyon router.")
  private String url = "jdbc:postgresql://127.0.0.1:7432/halcyon?user=halcyon";

  @Option(names = "--router", description = "host:port of its gRPC interface, without TLS.")
  private String router = "127.0.0.1:7400";

  @Option(
      names = "--postgres",
      required = true,
      description = "JDBC URL of the PostgreSQL to compare with.",
      showDefaultValue = Visibility.NEVER)
  private String postgres = "";

  @Option(names = "--sizes", split = ",", description = "Values of {n} in the suite.")
  private List<Integer> sizes = List.of(500, 20_000);

  @Option(names = "--placements", split = ",", description = "Placements of Halcyon's tables.")
  private List<String> placements = PLACEMENTS;

  @Option(names = "--interfaces", split = ",", description = "Protocols to reach Halcyon by.")
  private List<String> interfaces = INTERFACES;

  @Option(names = "--statements", split = ",", description = "Names of the statements; none: all.")
  private List<String> statements = new ArrayList<>();

  @Option(names = "--seconds", description = "Time for each figure; at least two runs are made.")
  private double seconds = 1;

  @Option(
      names = "--warm-up",
      description = "Seconds of untimed queries before each size, for the JIT compiler.")
  private int warmUp = 120;

  @Option(names = "--no-load", description = "Use an earlier run's databases.")
  private boolean noLoad;

  @Override
  public Integer call() {
    require(sizes.stream().allMatch(size -> size > 0), "--sizes must be positive");
    require(PLACEMENTS.containsAll(placements), "--placements must be among " + PLACEMENTS);
    require(INTERFACES.containsAll(interfaces), "--interfaces must be among " + INTERFACES);
    require(seconds >= 0 && Double.isFinite(seconds), "--seconds must not be negative");
    require(warmUp >= 0, "--warm-up must not be negative");
    try {
      boolean passed = true;
      for (int size : sizes) {
        passed &= compare(size);
      }
      return passed ? 0 : 1;
    } catch (SQLException | IOException | SqlError | HalcyonException e) {
      spec.commandLine()
          .getErr()
          .println(
              e instanceof NoSuchFileException
                  ? "no such file: " + e.getMessage()
                  : e.getMessage());
      return 1;
    }
  }

  private boolean compare(int size) throws SQLException, IOException {
    Suite read = Suite.read(suite, size);
    List<String> names = read.entries().stream().map(Suite.Entry::name).toList();
    require(!names.isEmpty(), suite + " has no statements");
    statements.forEach(
        name -> require(names.contains(name), "--statements: the suite has no " + name));
    String title = suite.toAbsolutePath().normalize().getFileName().toString();
    String prefix =
        "everyday_%s_%d".formatted(title.toLowerCase(Locale.ROOT).replaceAll("\\W", "_"), size);
    if (!noLoad) {
      load(postgres, prefix, read.schema());
      for (String placement : placements) {
        load(
            url,
            prefix + "_" + placement,
            "SET default_table_placement = %s;\n".formatted(placement) + read.schema());
      }
    }
    SequencedMap<String, Target> targets = new LinkedHashMap<>();
    try (Target expected = connect(postgres, prefix);
        HalcyonClient client = interfaces.contains("grpc") ? HalcyonClient.connect(router) : null) {
      for (String placement : placements) {
        String database = prefix + "_" + placement;
        for (String protocol : interfaces) {
          Target target =
              client != null && protocol.equals("grpc")
                  ? new Target.Grpc(
                      client.sql().withoutDeadline().with(SqlOptions.DEFAULT.in(database)).open())
                  : connect(url, database);
          targets.put(placement + ", " + protocol, target);
          var _ = target.run(SETTINGS + "; SET default_table_placement = " + placement);
        }
      }
      var _ = expected.run(SETTINGS);
      PrintWriter out = spec.commandLine().getOut();
      out.printf(Locale.ROOT, "%s, size %d%n%n", title, size);
      RatioReport report =
          new RatioReport(expected, targets, Duration.ofNanos((long) (seconds * 1e9)), out);
      List<Suite.Entry> chosen =
          read.entries().stream()
              .filter(each -> statements.isEmpty() || statements.contains(each.name()))
              .toList();
      report.warmUp(chosen, Duration.ofSeconds(warmUp));
      for (Suite.Entry entry : chosen) {
        report.add(entry);
      }
      return report.conclude();
    } finally {
      for (Target target : targets.values()) {
        target.close();
      }
    }
  }

  private static void load(String server, String database, String schema)
      throws SQLException, IOException {
    try (Target first = new Target.Jdbc(source(server).getConnection())) {
      var _ = first.run("CREATE DATABASE " + database);
    }
    try (Target target = connect(server, database)) {
      var _ = target.run(SETTINGS + "; SET statement_timeout = 0");
      // Each statement is a transaction of its own, as in psql.
      for (Script.Part part : Scripts.parse(schema).parts()) {
        var _ = target.run(schema.substring(part.start(), part.end()));
      }
    }
  }

  private static Target connect(String server, String database) throws SQLException {
    PGSimpleDataSource source = source(server);
    source.setDatabaseName(database);
    return new Target.Jdbc(source.getConnection());
  }

  private static PGSimpleDataSource source(String server) throws SQLException {
    PGSimpleDataSource source = new PGSimpleDataSource();
    try {
      source.setUrl(server);
    } catch (IllegalArgumentException e) {
      throw new SQLException("not a JDBC URL of PostgreSQL: " + server, e);
    }
    source.setPreferQueryMode(PreferQueryMode.SIMPLE);
    return source;
  }

  private void require(boolean valid, String message) {
    if (!valid) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }
}
