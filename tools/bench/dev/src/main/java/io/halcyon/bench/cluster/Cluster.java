package io.halcyon.bench.cluster;

import io.halcyon.chaos.cluster.Backend;
import io.halcyon.chaos.cluster.LocalCluster;
import io.halcyon.chaos.cluster.LocalSpec;
import io.halcyon.chaos.cluster.ScriptLaunch;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.Topology;
import io.halcyon.chaos.cluster.rpc.AdminClient;
import io.halcyon.client.HalcyonClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/// Nodes and a router, each a process. With the usual three, every node has a replica of every
/// shard.
public final class Cluster implements AutoCloseable {
  public static final List<ServerId> NODES =
      List.of(ServerId.node(1), ServerId.node(2), ServerId.node(3));
  public static final ServerId ROUTER = ServerId.router(1);

  /// Nodes that share cores can seem slow or overloaded, and the cluster would react to that.
  private static final List<String> FIXED_LAYOUT =
      List.of(
          "node.sharding.split-after=0s",
          "node.placement.balance=false",
          "node.placement.load-after=0s",
          "node.liveness.slow-after=0s");

  /// The configuration of a cluster.
  ///
  /// @param settings `node.KEY=VALUE` or `router.KEY=VALUE`
  public record Profile(
      Backend backend,
      int shards,
      List<String> settings,
      Function<ServerId, List<String>> jvmFlags) {}

  private final LocalCluster driver;
  private final AdminClient admin;

  /// Prepares a cluster; {@link #start} runs it.
  public Cluster(Profile profile, Path script, Path directory) {
    this(NODES.size(), profile, script, directory);
  }

  public Cluster(int nodes, Profile profile, Path script, Path directory) {
    ScriptLaunch launcher =
        new ScriptLaunch(
            script,
            List.of(),
            server -> {
              List<String> flags = new ArrayList<>(profile.jvmFlags().apply(server));
              flags.add(GcLog.flag(directory, server));
              return flags;
            });
    driver =
        new LocalCluster(
            new LocalSpec(
                profile.backend(),
                nodes,
                1,
                profile.shards(),
                directory,
                launcher,
                LocalSpec.IMAGE,
                LocalSpec.flags(ServerId.Kind.NODE, profile.settings()),
                LocalSpec.flags(ServerId.Kind.ROUTER, profile.settings()),
                Optional.empty(),
                Set.of()),
            launcher);
    admin = new AdminClient(driver);
  }

  /// Returns the absolute path of a build's `halcyon` script, which a command's option names.
  ///
  /// @throws ParameterException if it is not an executable file
  public static Path launcher(CommandSpec command, String option, Path script) {
    if (!Files.isRegularFile(script) || !Files.isExecutable(script)) {
      throw new ParameterException(command.commandLine(), option + ": cannot execute " + script);
    }
    return script.toAbsolutePath();
  }

  /// Adds the settings that keep shards and leaders in place, as far as a build has them: a server
  /// refuses to start with an unknown one. Of several values for one key, the last is kept.
  public static List<String> withFixedLayout(Path script, List<String> settings) {
    String known = new ScriptLaunch(script, List.of(), _ -> List.of()).run("", "config", "node");
    Map<String, String> byKey = new LinkedHashMap<>();
    Stream.concat(
            FIXED_LAYOUT.stream().filter(setting -> known.contains(key(setting) + " ")),
            settings.stream())
        .forEach(setting -> byKey.put(key(setting), setting));
    return List.copyOf(byKey.values());
  }

  private static String key(String setting) {
    return setting.split("=", 2)[0];
  }

  /// Returns the process ids of all servers, which must be running.
  public List<Long> pids() {
    return driver.servers().stream().map(driver::pid).toList();
  }

  public void start() throws InterruptedException {
    driver.servers().forEach(driver::start);
    balance();
  }

  public LocalCluster driver() {
    return driver;
  }

  public AdminClient admin() {
    return admin;
  }

  public HalcyonClient client() {
    return HalcyonClient.connect(driver.address(ROUTER));
  }

  public Sql sql() throws SQLException {
    return sql("halcyon");
  }

  public Sql sql(String database) throws SQLException {
    return new Sql(jdbcUrl(database));
  }

  public String jdbcUrl(String database) {
    return "jdbc:postgresql://%s/%s?user=halcyon"
        .formatted(driver.postgresAddress(ROUTER), database);
  }

  /// Waits until all servers are ready, and gives each data shard to its preferred leader, so that
  /// the cluster has no reason to move a leader during a measurement.
  public void balance() throws InterruptedException {
    driver.awaitReady(Waits.TIMEOUT);
    for (Topology.Shard shard : admin.topology().dataShards()) {
      moveLeader(shard.id(), shard.replicas().getFirst());
    }
  }

  /// Retries, because a transfer is refused during an election or another transfer.
  public void moveLeader(int shard, ServerId to) throws InterruptedException {
    long deadline = System.nanoTime() + Waits.TIMEOUT.toNanos();
    String refusal = "";
    while (!admin.topology().shard(shard).isLedBy(to)) {
      if (System.nanoTime() - deadline >= 0) {
        throw new IllegalStateException(to + " did not become the leader of s" + shard + refusal);
      }
      try {
        admin.transferLeader(shard, to);
      } catch (IllegalStateException e) {
        refusal = ": " + e.getMessage();
      }
      Waits.elapse(Duration.ofMillis(200));
    }
  }

  /// Kills the servers and deletes their data. The logs stay.
  @Override
  public void close() {
    admin.close();
    driver.close();
    driver.servers().stream()
        .filter(node -> Files.exists(driver.data(node)))
        .forEach(driver::erase);
  }
}
