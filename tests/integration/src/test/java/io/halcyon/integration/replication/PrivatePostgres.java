package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.rpc.FreePorts;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// A PostgreSQL server of a test's own, on loopback, with `wal_level = logical`. Its superuser is
/// `postgres`, and needs no password; all other roles need one.
public final class PrivatePostgres implements AutoCloseable {
  /// The server refuses to run as root.
  private static final boolean AS_ROOT = System.getProperty("user.name").equals("root");

  /// An installed version, whose programs an environment variable can locate.
  public enum Version {
    /// Debian's `postgresql-15`.
    V15("PGBIN", "/usr/lib/postgresql/15/bin"),
    /// The one that `.ci/run` installs from conda-forge.
    NEWEST("PGBIN_NEWEST", "/opt/halcyon-ci/postgresql/bin");

    private final String programs;

    Version(String variable, String otherwise) {
      this.programs = System.getenv().getOrDefault(variable, otherwise);
    }
  }

  private final String programs;
  private final Path directory;
  private final int port = FreePorts.take();
  private boolean running;

  private PrivatePostgres(String programs, Path directory) {
    this.programs = programs;
    this.directory = directory;
  }

  public static PrivatePostgres start(Version version) {
    return start(version.programs);
  }

  /// Starts the oldest version that can be migrated. It is no {@link Version}, because only
  /// `.ci/run --release` installs it.
  public static PrivatePostgres startOldest() {
    return start(System.getenv().getOrDefault("PGBIN_OLDEST", "/opt/halcyon-ci/postgresql-13/bin"));
  }

  private static PrivatePostgres start(String programs) {
    try {
      PrivatePostgres server =
          new PrivatePostgres(programs, Files.createTempDirectory("halcyon-postgres"));
      server.initialize();
      server.restart();
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void initialize() throws IOException {
    if (AS_ROOT) {
      Files.setOwner(
          directory,
          directory
              .getFileSystem()
              .getUserPrincipalLookupService()
              .lookupPrincipalByName("postgres"));
    }
    run("initdb", "-D", "data", "-U", "postgres", "--no-sync", "-E", "UTF8", "--locale=C.UTF-8");
    Files.writeString(
        directory.resolve("data/pg_hba.conf"),
        """
        host all postgres 127.0.0.1/32 trust
        host all all 127.0.0.1/32 scram-sha-256
        """);
    Files.writeString(
        directory.resolve("data/postgresql.conf"),
        """
        port = %d
        listen_addresses = '127.0.0.1'
        unix_socket_directories = ''
        wal_level = logical
        max_replication_slots = 40
        max_wal_senders = 40
        max_prepared_transactions = 5
        fsync = off
        shared_buffers = 32MB
        timezone = UTC
        """
            .formatted(port));
  }

  public int port() {
    return port;
  }

  /// Returns libpq's connection string for a database.
  public String conninfo(String database) {
    return "host=127.0.0.1 port=%d user=postgres dbname=%s".formatted(port, database);
  }

  public Connection connect(String database) throws SQLException {
    return Jdbc.connectToDatabase("127.0.0.1:" + port, database, "user=postgres");
  }

  /// Runs each text in autocommit mode.
  public void execute(String database, String... texts) {
    try (Connection connection = connect(database)) {
      Jdbc.run(connection, texts);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Returns the rows of a query, each as its texts with commas between.
  public List<String> query(String database, String sql) {
    try (Connection connection = connect(database);
        Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery(sql)) {
      List<String> rows = new ArrayList<>();
      while (result.next()) {
        List<String> cells = new ArrayList<>();
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
          cells.add(Objects.requireNonNullElse(result.getString(i), "NULL"));
        }
        rows.add(String.join(",", cells));
      }
      return rows;
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Returns a program of this version, such as `pgbench`.
  public Path program(String name) {
    return Path.of(programs, name);
  }

  /// Shuts the server down cleanly.
  public void stop() {
    stop("fast");
  }

  /// Ends the server without a checkpoint, as a crash does.
  public void kill() {
    stop("immediate");
  }

  private void stop(String mode) {
    if (running) {
      run("pg_ctl", "-D", "data", "-w", "-m", mode, "stop");
      running = false;
    }
  }

  /// Starts the server on the same port, after a clean shutdown if it is running.
  public void restart() {
    restart("");
  }

  /// @param options for the server's command line
  public void restart(String options) {
    stop();
    run("pg_ctl", "-D", "data", "-l", "log", "-o", options, "-w", "start");
    running = true;
  }

  private void run(String program, String... arguments) {
    List<String> command = new ArrayList<>();
    if (AS_ROOT) {
      command.addAll(List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"));
    }
    // A subscription's libpq fails if it cannot look for certificates in the home directory.
    command.addAll(List.of("env", "HOME=" + directory, program(program).toString()));
    command.addAll(List.of(arguments));
    Path output = directory.resolve("output");
    try {
      int code =
          new ProcessBuilder(command)
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start()
              .waitFor();
      assertThat(code).as("%s says: %s", command, Files.readString(output)).isZero();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    kill();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
