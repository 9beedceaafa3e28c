package io.halcyon.chaos.nemesis;

import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlException;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Randomness;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Kills and restarts servers while a cluster is bootstrapped, or while a new node joins it. Each
/// kill waits for a step that can be seen from outside, and then for a seeded delay, so it hits
/// that step on a machine of any speed. Nothing helps the servers but their restart.
///
/// Its methods throw IllegalStateException if a step is not reached in time. For one use by one
/// thread.
public final class BootstrapKills {
  private static final Logger log = LoggerFactory.getLogger(BootstrapKills.class);
  private static final Duration POLL = Duration.ofMillis(10);

  /// About as long as each step takes.
  private static final int DELAY_MILLIS_MAX = 300;

  private static final String IDENTITY_FILE = "identity.properties";
  private static final String NO_CLUSTER = "no cluster yet";
  private static final String TABLE = "CREATE TABLE IF NOT EXISTS first_table (id int PRIMARY KEY)";

  private final ClusterDriver cluster;
  private final RandomGenerator random;
  private final Duration timeout;
  private final List<String> kills = new ArrayList<>();

  /// @param timeout for each step
  public BootstrapKills(ClusterDriver cluster, long seed, Duration timeout) {
    this.cluster = cluster;
    this.random = Randomness.seeded(seed);
    this.timeout = timeout;
  }

  /// Starts the servers of a new cluster, and returns when they are ready.
  ///
  /// @return a description of each kill
  public List<String> bootstrap(List<ServerId> servers) throws InterruptedException {
    List<ServerId> nodes = servers.stream().filter(ServerId::isNode).toList();
    List<ServerId> routers = servers.stream().filter(server -> !server.isNode()).toList();
    // The cluster cannot be created before its last node has started.
    ServerId last = any(nodes);
    List<ServerId> early = nodes.stream().filter(node -> !node.equals(last)).toList();
    early.forEach(cluster::start);
    routers.forEach(cluster::start);
    ServerId waiting = await("waits for a cluster", early, this::waitsForCluster);
    kill("before the cluster was created", List.of(waiting, any(routers)), Duration.ZERO);
    cluster.start(last);

    ServerId creator = await("has created the cluster", nodes, this::hasIdentity);
    kill("after it had created the cluster", List.of(creator), shortDelay());

    ServerId leader = await("leads a shard", nodes, node -> cluster.leaders().containsValue(node));
    kill("after the first election", random.nextBoolean() ? nodes : List.of(leader), delay());

    ServerId joined = await("has joined", nodes, this::isReady);
    kill("after the first node had joined", List.of(joined, any(routers)), delay());

    cluster.awaitReady(timeout);
    killDuringFirstCatalogWrite(routers.getFirst(), nodes);
    return List.copyOf(kills);
  }

  /// Starts a node that has no data, and returns when it is ready.
  ///
  /// @return a description of each kill
  List<String> join(ServerId node) throws InterruptedException {
    List<ServerId> only = List.of(node);
    cluster.start(node);
    await("has started", only, _ -> waitsForCluster(node) || hasIdentity(node));
    kill("while it registered", only, delay());
    // The second kill is in the restarted process even if the first one had registered.
    await("is joining", only, _ -> hasIdentity(node) && answers(node));
    kill("while it joined", only, delay());
    cluster.awaitReady(timeout);
    return List.copyOf(kills);
  }

  private void killDuringFirstCatalogWrite(ServerId router, List<ServerId> nodes)
      throws InterruptedException {
    List<ServerId> victims = random.nextBoolean() ? List.of(router) : List.of(router, any(nodes));
    Duration delay = delay();
    try (HalcyonClient client =
        HalcyonClient.builder().addresses(cluster.address(router)).timeout(timeout).build()) {
      // Loading the SQL engine takes longer than the delay.
      await("answers a query", List.of(router), _ -> succeeds(client, "SELECT 1"));
      CompletableFuture<Boolean> write =
          CompletableFuture.supplyAsync(() -> succeeds(client, TABLE), Thread::startVirtualThread);
      Nemesis.elapse(delay);
      String when = write.isDone() ? "just after" : "during";
      kill(when + " the first catalog write", victims, Duration.ZERO);
      cluster.awaitReady(timeout);
      write.join();
      for (String statement :
          List.of(TABLE, "INSERT INTO first_table VALUES (1) ON CONFLICT DO NOTHING")) {
        await("runs " + statement, List.of(router), _ -> succeeds(client, statement));
      }
    }
  }

  private static boolean succeeds(HalcyonClient client, String statement) {
    try {
      client.sql().update(statement);
      return true;
    } catch (HalcyonException | SqlException e) {
      log.atDebug().addKeyValue("statement", statement).setCause(e).log("statement failed");
      return false;
    }
  }

  private boolean waitsForCluster(ServerId node) {
    return cluster.unready(node).filter(reason -> reason.contains(NO_CLUSTER)).isPresent();
  }

  private boolean hasIdentity(ServerId node) {
    return Files.exists(cluster.data(node).resolve(IDENTITY_FILE));
  }

  private boolean answers(ServerId node) {
    return !cluster.unready(node).equals(Optional.of(ClusterDriver.NO_ANSWER));
  }

  private boolean isReady(ServerId node) {
    return cluster.unready(node).isEmpty();
  }

  /// Returns the first of some servers that reaches a step.
  private ServerId await(String step, List<ServerId> servers, Predicate<ServerId> reached)
      throws InterruptedException {
    long deadline = SystemClock.INSTANCE.monotonicNanos() + timeout.toNanos();
    while (true) {
      Optional<ServerId> found = servers.stream().filter(reached).findFirst();
      if (found.isPresent()) {
        return found.get();
      }
      if (SystemClock.INSTANCE.monotonicNanos() - deadline >= 0
          || !cluster.unexpectedExits().isEmpty()) {
        throw new IllegalStateException(
            "none of %s %s after the kills %s: %s%s"
                .formatted(servers, step, kills, cluster.unready(), cluster.unexpectedExits()));
      }
      Nemesis.elapse(POLL);
    }
  }

  private void kill(String when, List<ServerId> victims, Duration delay)
      throws InterruptedException {
    Nemesis.elapse(delay);
    victims.forEach(cluster::kill);
    kills.add("kill -9 " + victims + " " + when);
    victims.forEach(cluster::start);
  }

  private ServerId any(List<ServerId> servers) {
    return servers.get(random.nextInt(servers.size()));
  }

  private Duration delay() {
    return Duration.ofMillis(random.nextInt(DELAY_MILLIS_MAX));
  }

  /// The creator invites the other nodes at once.
  private Duration shortDelay() {
    return delay().dividedBy(4);
  }
}
