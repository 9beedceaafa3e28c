package io.halcyon.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A PostgreSQL of a test's own, on loopback, with nothing durable. Needs Debian's `postgresql-15`,
/// or the directory of `initdb` and `pg_ctl` in `PGBIN`. That of the newest release is in
/// `PGBIN_NEWEST`.
public final class LocalPostgres implements AutoCloseable {
  private static final Path PROGRAMS =
      Path.of(System.getenv().getOrDefault("PGBIN", "/usr/lib/postgresql/15/bin"));

  private static final Path NEWEST_PROGRAMS =
      Path.of(System.getenv().getOrDefault("PGBIN_NEWEST", "/opt/halcyon-ci/postgresql/bin"));

  /// The server refuses to run as root.
  private static final boolean AS_ROOT = System.getProperty("user.name").equals("root");

  private final Path programs;
  private final Path directory;
  private final int port;

  private LocalPostgres(Path programs, Path directory, int port) {
    this.programs = programs;
    this.directory = directory;
    this.port = port;
  }

  /// Starts a PostgreSQL 15 whose first role is called like Halcyon's.
  ///
  /// @param directory an empty one, for its files
  public static LocalPostgres start(Path directory) throws IOException {
    return start(PROGRAMS, directory);
  }

  /// As {@link #start(Path)}, with the newest release.
  public static LocalPostgres startNewest(Path directory) throws IOException {
    return start(NEWEST_PROGRAMS, directory);
  }

  private static LocalPostgres start(Path programs, Path directory) throws IOException {
    if (AS_ROOT) {
      Files.setOwner(
          directory,
          directory
              .getFileSystem()
              .getUserPrincipalLookupService()
              .lookupPrincipalByName("postgres"));
    }
    LocalPostgres server = new LocalPostgres(programs, directory, freePort());
    server.run(
        "initdb",
        "-D",
        "data",
        "-U",
        "halcyon",
        "-A",
        "trust",
        "--no-sync",
        "--encoding=UTF8",
        "--lc-collate=C",
        "--lc-ctype=C.UTF-8",
        "--lc-messages=C");
    String settings =
        "-p %d -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c fsync=off -c timezone=UTC -c wal_level=logical"
            .formatted(server.port);
    server.run("pg_ctl", "-D", "data", "-l", "log", "-w", "-o", settings, "start");
    return server;
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  public String address() {
    return "127.0.0.1:" + port;
  }

  private void run(String program, String... arguments) {
    List<String> command = new ArrayList<>();
    if (AS_ROOT) {
      command.addAll(List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"));
    }
    command.add(programs.resolve(program).toString());
    command.addAll(List.of(arguments));
    Command.Result result = Command.run(directory, Map.of(), command);
    assertThat(result.code()).as("%s says: %s", command, result.output()).isZero();
  }

  @Override
  public void close() {
    run("pg_ctl", "-D", "data", "-w", "-m", "immediate", "stop");
  }
}
