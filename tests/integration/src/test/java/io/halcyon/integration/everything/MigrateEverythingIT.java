package io.halcyon.integration.everything;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.integration.replication.PrivatePostgres;
import io.halcyon.integration.replication.PrivatePostgres.Version;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Takes the {@link SampleDatabase} from PostgreSQL to Halcyon with `halcyon migrate`, and back
/// with a rollback and with a dump.
@Tag("release")
@Timeout(1800)
@ParameterizedClass
@ValueSource(ints = {15, 13, 18})
class MigrateEverythingIT {
  private static final String DATABASE = "everything";

  @TempDir Path directory;

  private final int version;
  private final PostgresSamples dialect;
  private final SampleDatabase samples;
  private final EmbeddedCluster cluster;
  private final PrivatePostgres postgres;
  private final List<Connection> connections = new ArrayList<>();

  MigrateEverythingIT(int version) throws IOException {
    this.version = version;
    dialect = new PostgresSamples(version);
    samples = dialect.database();
    postgres =
        version == 13
            ? PrivatePostgres.startOldest()
            : PrivatePostgres.start(version == 15 ? Version.V15 : Version.NEWEST);
    cluster = Halcyon.cluster(1).shards(2).start();
  }

  @AfterEach
  void stop() throws SQLException {
    try (var _ = postgres;
        var _ = cluster) {
      for (Connection connection : connections) {
        connection.close();
      }
    }
  }

  @Test
  void catalogAndRowsArriveAndReturn() throws Exception {
    postgres.execute("postgres", "CREATE DATABASE " + DATABASE);
    Sql source = source(DATABASE);
    assertThat(source.run("SHOW server_version").getFirst()).startsWith(version + ".");
    source.run("SET allow_in_place_tablespaces = on; SET password_encryption = 'scram-sha-256'");
    samples.createClusterObjects(source);
    samples.create(source);
    Contents catalog = MigratedCatalog.read(source);

    migrate("start", "--pg-dump=" + postgres.program("pg_dump"));
    samples.change(source, 1);
    samples.change(source, 2);
    Contents data = Contents.ofData(samples, source);
    migrate("verify");
    migrate("cutover", "--timeout=5m");

    Sql target = target();
    assertHolds(target, catalog, data);
    Contents.checkIndexes(target);

    change(target);
    data = Contents.ofData(samples, target);
    catalog = catalog.with(Contents.ofCatalog(target, Aspect.SEQUENCES));
    migrate("verify");
    migrate("rollback", "--timeout=5m");

    Sql returned = source(DATABASE);
    MigratedCatalog.read(returned).assertAsIn(catalog);
    Contents.ofData(samples, returned).assertAsIn(data);

    // A dump has the syntax of version 15.
    if (version >= 15) {
      migrate("verify");
      migrate("cutover", "--timeout=5m");
      migrate("finish");
      assertHolds(restoreDump(), catalog, data);
    }
  }

  /// Writes every generated row, draws from sequences, changes the key of a row with an out-of-line
  /// value, and moves a row to another partition.
  private void change(Sql target) {
    samples.change(target, 3);
    samples.change(target, 4);
    target.run("INSERT INTO objects.account (name, mood) VALUES ('Cy', 'glad')");
    target.run("UPDATE objects.large SET id = 2");
    target.run("UPDATE objects.event SET at = '2018-01-01' WHERE account = 2");
  }

  private void assertHolds(Sql copy, Contents catalog, Contents data) {
    MigratedCatalog.comparable(MigratedCatalog.read(copy), version)
        .with(Contents.ofData(samples, copy))
        .assertAsIn(MigratedCatalog.comparable(catalog, version).with(data));
  }

  private Sql restoreDump() throws IOException, InterruptedException, SQLException {
    postgres.execute("postgres", "CREATE DATABASE dumped", "CREATE ROLE halcyon");
    String file = "--file=" + directory.resolve("dump");
    program(postgres.program("pg_dump"), file, targetUri());
    program(postgres.program("psql"), "-XqvON_ERROR_STOP=1", file, postgres.conninfo("dumped"));
    return source("dumped");
  }

  private Sql source(String database) throws SQLException {
    return dialect.adapt(open("127.0.0.1:" + postgres.port(), database, "postgres"), true);
  }

  private Sql target() throws SQLException {
    return dialect.adapt(open(cluster.routerPostgresAddress(), DATABASE, "halcyon"), false);
  }

  private Sql open(String address, String database, String user) throws SQLException {
    Connection connection =
        Jdbc.connectToDatabase(address, database, "user=" + user, "preferQueryMode=simple");
    connections.add(connection);
    Jdbc.run(connection, "SET timezone = 'UTC'");
    return Sql.over(connection);
  }

  private String targetUri() {
    return "postgresql://halcyon@%s/%s".formatted(cluster.routerPostgresAddress(), DATABASE);
  }

  private void migrate(String... arguments) {
    List<String> words = new ArrayList<>(List.of("migrate"));
    words.addAll(List.of(arguments));
    words.add(
        "--source=postgresql://postgres@127.0.0.1:%d/%s".formatted(postgres.port(), DATABASE));
    words.add("--target=" + targetUri());
    Run run = Run.halcyon(words);
    assertThat(run.code()).as("%s says: %s%n%s", arguments[0], run.out(), run.err()).isZero();
  }

  private void program(Path program, String... arguments) throws IOException, InterruptedException {
    Path output = directory.resolve("output");
    ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(List.of(program.toString())));
    builder.command().addAll(List.of(arguments));
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertThat(process.waitFor(Duration.ofMinutes(10))).as("%s ends", program).isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
  }
}
