package io.halcyon.clients.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.ChildJvm;
import io.halcyon.rpc.FreePorts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// The nodes `n1` to `n3` and the routers `r1` and `r2`, as processes on free ports.
final class Servers implements AutoCloseable {
  private static final Path CLI = Path.of("..", "..", "tools", "cli", "target").toAbsolutePath();
  private static final String HOST = "127.0.0.1:";
  private static final int POLLS_MAX = 1_200;

  private record Server(List<String> arguments, int httpPort) {}

  private final Path directory;
  private final Map<String, Server> servers = new LinkedHashMap<>();
  private final Map<String, Process> running = new HashMap<>();
  private final List<String> routers = new ArrayList<>();

  Servers(Path directory) {
    this.directory = directory;
    List<String> nodes = List.of(freeAddress(), freeAddress(), freeAddress());
    for (String node : nodes) {
      String name = "n" + (servers.size() + 1);
      int http = FreePorts.take();
      List<String> arguments =
          List.of(
              "node",
              "--node.data=" + directory.resolve(name),
              "--node.rpc-listen=" + node,
              "--node.peer-listen=" + freeAddress(),
              "--node.http-listen=" + HOST + http,
              "--node.membership.join=" + String.join(",", nodes),
              "--node.membership.bootstrap-nodes=3",
              "--node.membership.shards=2");
      servers.put(name, new Server(arguments, http));
    }
    for (String name : List.of("r1", "r2")) {
      int http = FreePorts.take();
      int postgres = FreePorts.take();
      List<String> arguments =
          List.of(
              "router",
              "--router.contacts=" + String.join(",", nodes),
              "--router.listen.host=127.0.0.1",
              "--router.listen.grpc-port=" + FreePorts.take(),
              "--router.listen.http-port=" + http,
              "--router.listen.postgres-port=" + postgres,
              "--router.sql.job-lease=5s");
      servers.put(name, new Server(arguments, http));
      routers.add(HOST + postgres);
    }
  }

  private static String freeAddress() {
    return HOST + FreePorts.take();
  }

  /// Returns the command line of `halcyon`, from the build's class path.
  static List<String> halcyon(List<String> arguments) throws IOException {
    String libraries = System.getProperty("halcyon.clients.classpath-file", "runtime.classpath");
    String classPath =
        CLI.resolve("classes") + ":" + Files.readString(CLI.resolve(libraries)).strip();
    return ChildJvm.of(classPath, "io.halcyon.cli.Main")
        .options(
            "-XX:MetaspaceSize=256m",
            "-Xmx768m",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow")
        .arguments(arguments.toArray(String[]::new))
        .command();
  }

  /// Returns the routers' PostgreSQL addresses, with commas between.
  String routers() {
    return String.join(",", routers);
  }

  /// Returns when these servers are ready.
  void start(String... names) throws IOException, InterruptedException {
    for (String name : names) {
      running.put(
          name,
          new ProcessBuilder(halcyon(server(name).arguments()))
              .redirectErrorStream(true)
              .redirectOutput(log(name).toFile())
              .start());
    }
    for (String name : names) {
      Process process = Objects.requireNonNull(running.get(name));
      for (int polls = 0; !isReady(name); polls++) {
        assertThat(process.waitFor(100, TimeUnit.MILLISECONDS) || polls == POLLS_MAX)
            .withFailMessage("%s is not ready: %s", name, Files.readString(log(name)))
            .isFalse();
      }
    }
  }

  private boolean isReady(String name) throws IOException {
    URI probe = URI.create("http://" + HOST + server(name).httpPort() + "/readyz");
    HttpURLConnection connection = (HttpURLConnection) probe.toURL().openConnection();
    connection.setReadTimeout(5_000);
    try {
      return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
    } catch (IOException _) {
      // It does not listen yet.
      return false;
    } finally {
      connection.disconnect();
    }
  }

  void kill(String name) {
    Objects.requireNonNull(running.remove(name)).destroyForcibly().onExit().join();
  }

  private Server server(String name) {
    return Objects.requireNonNull(servers.get(name));
  }

  private Path log(String name) {
    return directory.resolve(name + ".log");
  }

  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::kill);
  }
}
