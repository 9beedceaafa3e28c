package io.halcyon.bench.databases;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.halcyon.bench.cluster.Sql;
import io.halcyon.bench.load.ProcessUsage;
import io.halcyon.chaos.cluster.ScriptLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A cluster of `halcyon cluster`, whose data outlives a run, with the heaps of the Helm chart.
final class KeptCluster implements AutoCloseable {
  private static final String ROUTER = "r1";
  private static final List<String> ROUTER_FLAGS =
      List.of("-Xms512m", "-Xmx512m", "-XX:MaxDirectMemorySize=128m");
  private static final List<String> NODE_FLAGS =
      List.of("-Xms1024m", "-Xmx1024m", "-XX:MaxDirectMemorySize=256m");
  private static final Pattern HISTOGRAM_TOTAL = Pattern.compile("Total +\\d+ +(\\d+)");

  private final Path script;
  private final Path directory;
  private final List<String> jvmFlags;
  private final List<Long> nodePids = new ArrayList<>();
  private volatile boolean started;
  private long routerPid;
  private String postgres = "";

  KeptCluster(Path script, Path directory, List<String> jvmFlags) {
    this.script = script;
    this.directory = directory;
    this.jvmFlags = List.copyOf(jvmFlags);
    // The servers are no children of this process.
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(this::stop));
  }

  /// `cluster start` has one set of flags, so the router is started again with its own.
  void start(int nodes) throws IOException {
    started = true;
    var _ = cluster(NODE_FLAGS, "start", "--nodes", Integer.toString(nodes));
    stopRouter();
    startRouter();
    locate();
  }

  void stopRouter() {
    var _ = cluster(List.of(), "stop", ROUTER);
  }

  void startRouter() {
    var _ = cluster(ROUTER_FLAGS, "start");
  }

  /// Reads the addresses and process ids of the running servers.
  void locate() throws IOException {
    nodePids.clear();
    for (String line : cluster(List.of(), "status", "-o", "json").lines().toList()) {
      JsonNode member = new ObjectMapper().readTree(line);
      if (member.path("name").asText().equals(ROUTER)) {
        routerPid = member.path("pid").asLong();
        postgres = member.path("postgres").asText();
      } else {
        nodePids.add(member.path("pid").asLong());
      }
    }
  }

  Sql admin() throws SQLException {
    return sql("halcyon");
  }

  /// Connects to a database as the role of the same name.
  Sql sql(String tenant) throws SQLException {
    return new Sql(url(tenant, tenant));
  }

  Sql adminIn(String database) throws SQLException {
    return new Sql(url(database, "halcyon"));
  }

  private String url(String database, String user) {
    return "jdbc:postgresql://%s/%s?user=%s".formatted(postgres, database, user);
  }

  /// Returns the CPU seconds of all servers so far, without their JIT compilers.
  double cpuSeconds() {
    List<Long> pids = new ArrayList<>(nodePids);
    pids.add(routerPid);
    return new ProcessUsage(pids).jvmCpuTime().work();
  }

  double routerHeapMib() throws IOException, InterruptedException {
    return heapMib(routerPid, ROUTER);
  }

  double nodeHeapMib() throws IOException, InterruptedException {
    return heapMib(nodePids.getFirst(), "n1");
  }

  /// Returns the live heap after a full collection, and leaves the class histogram beside the logs.
  private double heapMib(long pid, String name) throws IOException, InterruptedException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    Path file = directory.resolve(name + ".histogram");
    new ProcessBuilder(jcmd.toString(), Long.toString(pid), "GC.class_histogram")
        .redirectErrorStream(true)
        .redirectOutput(file.toFile())
        .start()
        .waitFor();
    Matcher total = HISTOGRAM_TOTAL.matcher(Files.readString(file));
    if (!total.find()) {
      throw new IllegalStateException("jcmd printed no class histogram; see " + file);
    }
    return Long.parseLong(total.group(1)) / (double) (1 << 20);
  }

  private String cluster(List<String> heap, String... arguments) {
    List<String> flags = new ArrayList<>(heap);
    flags.add(ProcessUsage.KEEP_COMPILER_THREADS);
    flags.addAll(jvmFlags);
    List<String> command = new ArrayList<>(List.of("cluster"));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--data", directory.toString()));
    return new ScriptLaunch(script, flags, _ -> List.of()).run("", command.toArray(String[]::new));
  }

  void stop() {
    if (started) {
      var _ = cluster(List.of(), "stop");
      started = false;
    }
  }

  @Override
  public void close() {
    stop();
  }
}
