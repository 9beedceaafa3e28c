package io.halcyon.clients.applications;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.halcyon.clients.Command;
import io.halcyon.rpc.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A Gitea process that listens on loopback and connects only to its database. Needs `gitea` and
/// `git` on the path. Thread-safe.
final class Gitea implements Application {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Path directory;
  private final Database database;
  private final int port = FreePorts.take();
  private final Process process;

  private Gitea(Path directory, Database database) throws IOException {
    this.directory = directory;
    this.database = database;
    Files.writeString(directory.resolve("app.ini"), settings(port, database));
    ProcessBuilder builder =
        new ProcessBuilder(command("web"))
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile());
    builder.environment().putAll(environment());
    process = builder.start();
  }

  private static String settings(int port, Database database) {
    return """
    I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true
    RUN_USER = %s
    [server]
    HTTP_ADDR = 127.0.0.1
    HTTP_PORT = %d
    OFFLINE_MODE = true
    DISABLE_SSH = true
    [database]
    DB_TYPE = postgres
    HOST = %s
    USER = %s
    NAME = %s
    DB_RETRIES = 1
    MAX_IDLE_CONNS = 20
    CONN_MAX_LIFETIME = 2s
    [security]
    INSTALL_LOCK = true
    [api]
    MAX_RESPONSE_ITEMS = 100000
    [picture]
    DISABLE_GRAVATAR = true
    [actions]
    ENABLED = false
    [cron.update_checker]
    ENABLED = false
    [indexer]
    ISSUE_INDEXER_TYPE = db
    [oauth2]
    JWT_SIGNING_ALGORITHM = HS256
    [log]
    LEVEL = Error
    """
        .formatted(
            System.getProperty("user.name"),
            port,
            database.address(),
            database.user(),
            database.name());
  }

  /// Starts Gitea, which creates its tables, and waits until it listens.
  ///
  /// @param directory for its settings, repositories and log
  static Gitea start(Path directory, Database database) throws IOException, InterruptedException {
    Gitea server = new Gitea(Files.createDirectories(directory), database);
    try {
      server.awaitListening();
      return server;
    } catch (IOException | InterruptedException | AssertionError e) {
      server.close();
      throw e;
    }
  }

  private void awaitListening() throws IOException, InterruptedException {
    while (true) {
      try {
        http.send(request("/version").build(), BodyHandlers.discarding());
        return;
      } catch (ConnectException _) {
        boolean exited = process.waitFor(100, TimeUnit.MILLISECONDS);
        assertThat(exited).as("Gitea has exited: %s", endOfLog()).isFalse();
      }
    }
  }

  @Override
  public Workload prepare(String name) {
    return new GiteaWorkload(this, name);
  }

  /// Gitea closes them when they reach `CONN_MAX_LIFETIME`.
  @Override
  public void renewConnections() throws SQLException {
    database.awaitEndOfSessions();
  }

  /// Creates an administrator, and returns the value of its `Authorization` header.
  String createAdministrator(String name) {
    Command.Result result =
        Command.run(
            directory,
            environment(),
            command(
                "admin",
                "user",
                "create",
                "--admin",
                "--username=" + name,
                "--email=" + name + "@example.com",
                "--random-password",
                "--must-change-password=false",
                "--access-token"));
    assertThat(result.code()).as(result.output()).isZero();
    return "token " + result.output().replaceAll("(?s).*\\b([0-9a-f]{40})\\b.*", "$1");
  }

  /// Calls the API and returns its answer.
  ///
  /// @throws IllegalStateException if Gitea answers with an error
  JsonNode call(String authorization, String method, String path, Map<String, ?> body) {
    try {
      HttpRequest request =
          request(path)
              .header("Authorization", authorization)
              .header("Content-Type", "application/json")
              .method(method, BodyPublishers.ofString(JSON.writeValueAsString(body)))
              .build();
      HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
      if (response.statusCode() >= 300) {
        throw new IllegalStateException(
            "%s %s: %d %s%n%s"
                .formatted(method, path, response.statusCode(), response.body(), endOfLog()));
      }
      return JSON.readTree(response.body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /// Returns the last errors that Gitea has logged. Its answers do not say why a request failed.
  private String endOfLog() throws IOException {
    String log = new String(Files.readAllBytes(directory.resolve("log")), StandardCharsets.UTF_8);
    return log.substring(Math.max(0, log.length() - 2000));
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1" + path));
  }

  private List<String> command(String... arguments) {
    List<String> command =
        new ArrayList<>(List.of("gitea", "--config=" + directory.resolve("app.ini")));
    command.addAll(List.of(arguments));
    return command;
  }

  private Map<String, String> environment() {
    return Map.of(
        "GITEA_WORK_DIR", directory.toString(),
        "HOME", directory.toString(),
        "USER", System.getProperty("user.name"));
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
    http.close();
  }
}
