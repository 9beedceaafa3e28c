package io.halcyon.chaos.cluster;

import io.halcyon.chaos.agent.Machine;
import io.halcyon.chaos.launcher.ServerArguments;
import io.halcyon.core.hlc.SystemClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A cluster of processes on this machine, data and logs below one directory. Processes die with
/// this JVM. If that is killed, those with the agent exit by themselves.
///
/// Not thread-safe.
public final class LocalCluster implements ClusterDriver {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final int REPLICATION = 3;

  /// Makes logs and stores allocate new files frequently. Otherwise a full disk would have no
  /// effect for minutes, because log space is preallocated, and a power cut would rarely follow the
  /// creation or deletion of a file.
  private static final List<String> SMALL_FILES =
      List.of("--node.raft.segment-bytes=32768", "--node.raft.flush-entries=50");

  private final Map<ServerId, LocalServer> servers = new LinkedHashMap<>();
  private final Map<ServerId, Machine> machines = new HashMap<>();
  private final Map<ServerId, List<String>> serverArguments = new HashMap<>();
  private final List<String> routerAddresses = new ArrayList<>();
  private final List<String> unexpectedExits = new ArrayList<>();
  private final Optional<MountedDisks> disks;
  private final Hosts hosts;
  private final ServerLinks links;
  private final LocalSpec spec;
  private final Commands commands;
  private final Function<ServerId, List<String>> flags;
  private final Thread endAtExit = Thread.ofPlatform().unstarted(this::end);

  /// Guarded by this object, because the shutdown hook may run while servers are being started.
  private boolean ended;

  /// Prepares a cluster without starting it.
  ///
  /// @throws IllegalStateException if the backend is unavailable on this machine
  public LocalCluster(LocalSpec spec, Commands commands) {
    this(spec, commands, spec.nodes());
  }

  /// Prepares a cluster that its first `founders` nodes bootstrap; the others join when started.
  public LocalCluster(LocalSpec spec, Commands commands, int founders) {
    this(spec, commands, founders, _ -> List.of());
  }

  /// @param flags further settings of each server
  public LocalCluster(
      LocalSpec spec, Commands commands, int founders, Function<ServerId, List<String>> flags) {
    this.flags = flags;
    this.commands = commands;
    this.spec = spec;
    try {
      Files.createDirectories(spec.directory());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<ServerId> nodes = numbered(spec.nodes(), ServerId::node);
    List<ServerId> routers = numbered(spec.routers(), ServerId::router);
    hosts = spec.backend().hosts(Stream.concat(nodes.stream(), routers.stream()).toList(), spec);
    links = new ServerLinks(this, hosts);
    disks = spec.disks().map(MountedDisks::new);
    Runtime.getRuntime().addShutdownHook(endAtExit);
    List<String> contacts =
        nodes.stream()
            .limit(founders)
            .map(node -> hosts.address(node, Hosts.Listener.RPC))
            .toList();
    nodes.forEach(node -> add(node, nodeArguments(node, contacts, founders)));
    routers.forEach(router -> {
      add(router, routerArguments(router, contacts));
      routerAddresses.add(hosts.address(router, Hosts.Listener.RPC));
    });
  }

  private static List<ServerId> numbered(int count, IntFunction<ServerId> id) {
    return IntStream.rangeClosed(1, count).mapToObj(id).toList();
  }

  private List<String> nodeArguments(ServerId id, List<String> contacts, int founders) {
    int bootstrapNodes = id.number() <= founders ? founders : 0;
    int replication = spec.nodes() < REPLICATION ? 1 : REPLICATION;
    List<String> arguments =
        new ArrayList<>(
            ServerArguments.node(
                data(id),
                hosts.address(id, Hosts.Listener.RPC),
                hosts.address(id, Hosts.Listener.PEERS),
                hosts.address(id, Hosts.Listener.HTTP),
                new ServerArguments.Membership(
                    contacts, bootstrapNodes, spec.shards(), replication)));
    arguments.add("--node.tls.insecure=true");
    if (spec.disks().isPresent()) {
      arguments.addAll(SMALL_FILES);
    }
    arguments.addAll(spec.nodeFlags());
    arguments.addAll(flags.apply(id));
    return arguments;
  }

  private List<String> routerArguments(ServerId id, List<String> contacts) {
    List<String> arguments =
        new ArrayList<>(
            ServerArguments.router(
                contacts,
                hosts.host(id),
                hosts.port(id, Hosts.Listener.RPC),
                hosts.port(id, Hosts.Listener.HTTP),
                hosts.port(id, Hosts.Listener.POSTGRES)));
    arguments.add("--router.tls.insecure=true");
    arguments.addAll(spec.routerFlags());
    arguments.addAll(flags.apply(id));
    return arguments;
  }

  private void add(ServerId id, List<String> arguments) {
    machines.put(id, new Machine(machineDirectory(id), spec.defects()));
    serverArguments.put(id, arguments);
    if (id.isNode()) {
      disks.ifPresent(all -> all.add(id, data(id)));
    }
    prepare(id, spec.launch());
  }

  private Path machineDirectory(ServerId id) {
    return spec.directory().resolve("machine-" + id);
  }

  private void prepare(ServerId id, ServerLaunch launch) {
    Path own = machineDirectory(id);
    ServerIncarnation.Starter starter =
        hosts.prepare(
            id,
            launch.forServer(id, machine(id)),
            Objects.requireNonNull(serverArguments.get(id)),
            id.isNode() ? List.of(own, data(id)) : List.of(own));
    servers.put(id, new LocalServer(id, starter, hosts, spec.directory().resolve(id + ".log")));
  }

  /// Makes a server that is down run another build from its next start on. If the previous build
  /// has just exited by itself, that no longer counts as an unexpected exit.
  ///
  /// @throws IllegalStateException if it is not down
  public synchronized void install(ServerId server, ServerLaunch launch) {
    if (state(server) != State.DOWN) {
      throw new IllegalStateException(server + " is " + state(server));
    }
    prepare(server, launch);
  }

  @Override
  public Optional<Network> network() {
    return hosts.network().or(() -> Optional.of(links).filter(_ -> followsLinks()));
  }

  /// A script may start a release that cannot.
  private boolean followsLinks() {
    return spec.launch() instanceof JvmLaunch;
  }

  @Override
  public Map<ServerId, Long> delay(Map<Network.Link, LinkFaults.Delay> delays) {
    if (!followsLinks()) {
      throw new IllegalStateException("servers that a script has started cannot delay their links");
    }
    return links.delay(delays);
  }

  @Override
  public Optional<Disks> disks() {
    return disks.map(all -> all);
  }

  @Override
  public Map<Integer, ServerId> leaders() {
    Map<Integer, ServerId> leaders = new TreeMap<>();
    servers.forEach((id, server) -> {
      if (id.isNode() && server.state() == State.RUNNING) {
        server.ledShards().forEach(shard -> leaders.put(shard, id));
      }
    });
    return leaders;
  }

  /// Returns a server's metrics in Prometheus' text format.
  public String metrics(ServerId server) throws IOException {
    return server(server).metrics();
  }

  @Override
  public long pid(ServerId server) {
    return server(server).pid();
  }

  /// Returns the shards that a node reports leading; empty if it does not respond.
  public List<Integer> ledShards(ServerId node) {
    return server(node).ledShards();
  }

  @Override
  public void dumpThreads() {
    servers
        .values()
        .forEach(server -> {
          if (server.state() == State.RUNNING) {
            server.signal("QUIT");
          }
        });
  }

  @Override
  public List<ServerId> servers() {
    return List.copyOf(servers.keySet());
  }

  @Override
  public State state(ServerId server) {
    return server(server).state();
  }

  @Override
  public synchronized void start(ServerId server) {
    if (ended) {
      throw new IllegalStateException("cannot start " + server + ": the cluster is closed");
    }
    noteExit(server(server));
    if (state(server) == State.DOWN) {
      links.starting(server);
    }
    server(server).start();
  }

  @Override
  public void kill(ServerId server) {
    noteExit(server(server));
    server(server).kill();
  }

  @Override
  public boolean stop(ServerId server, Duration timeout) {
    noteExit(server(server));
    return server(server).stop(timeout);
  }

  @Override
  public void revive(ServerId server) {
    server(server).revive();
  }

  @Override
  public void pause(ServerId server) {
    server(server).signal("STOP");
  }

  @Override
  public void resume(ServerId server) {
    server(server).signal("CONT");
  }

  @Override
  public Path data(ServerId node) {
    return spec.directory().resolve(node.toString());
  }

  @Override
  public Machine machine(ServerId server) {
    Machine machine = machines.get(server);
    if (machine == null) {
      throw new IllegalArgumentException("no such server: " + server);
    }
    return machine;
  }

  @Override
  public void erase(ServerId server) {
    if (state(server) != State.DOWN) {
      throw new IllegalStateException(server + " is " + state(server));
    }
    try (Stream<Path> files = Files.walk(data(server))) {
      // Keep the directory itself, because the server's host may refer to it.
      for (Path file : files.skip(1).sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete the data of " + server, e);
    }
  }

  @Override
  public String address(ServerId server) {
    return hosts.address(server, Hosts.Listener.RPC);
  }

  /// Returns where a router serves the PostgreSQL protocol, `host:port`.
  public String postgresAddress(ServerId router) {
    return hosts.address(router, Hosts.Listener.POSTGRES);
  }

  @Override
  public String operate(String... command) {
    return commands.run(String.join(",", routerAddresses), command);
  }

  @Override
  public void awaitReady(Duration timeout) {
    long deadline = SystemClock.INSTANCE.monotonicNanos() + timeout.toNanos();
    for (; ; ) {
      Map<ServerId, String> unready = unready();
      if (unready.isEmpty()) {
        return;
      }
      if (SystemClock.INSTANCE.monotonicNanos() - deadline >= 0 || !unexpectedExits().isEmpty()) {
        throw new IllegalStateException(
            "waited up to " + timeout + " for " + unready + unexpectedExits());
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  @Override
  public Map<ServerId, String> unready() {
    Map<ServerId, String> reasons = new LinkedHashMap<>();
    for (LocalServer server : servers.values()) {
      if (server.state() == State.RUNNING || server.unexpectedExit().isPresent()) {
        server.unready().ifPresent(reason -> reasons.put(server.id(), reason));
      }
    }
    return reasons;
  }

  @Override
  public Optional<String> unready(ServerId server) {
    return server(server).unready();
  }

  @Override
  public List<String> routerPostgresAddresses() {
    return numbered(spec.routers(), ServerId::router).stream().map(this::postgresAddress).toList();
  }

  @Override
  public List<String> routerHttpAddresses() {
    return numbered(spec.routers(), ServerId::router).stream()
        .map(router -> hosts.address(router, Hosts.Listener.HTTP))
        .toList();
  }

  @Override
  public List<String> routerAddresses() {
    return List.copyOf(routerAddresses);
  }

  @Override
  public List<String> unexpectedExits() {
    List<String> all = new ArrayList<>(unexpectedExits);
    servers.values().forEach(server -> describeExit(server, all));
    return all;
  }

  @Override
  public Path directory() {
    return spec.directory();
  }

  @Override
  public List<Path> logs() {
    return servers.values().stream().map(LocalServer::log).collect(Collectors.toList());
  }

  @Override
  public void close() {
    servers.values().forEach(this::noteExit);
    end();
    try {
      Runtime.getRuntime().removeShutdownHook(endAtExit);
    } catch (IllegalStateException _) {
      // The JVM is shutting down, and the hook is harmless.
    }
  }

  private synchronized void end() {
    ended = true;
    servers.values().forEach(LocalServer::kill);
    hosts.close();
    disks.ifPresent(MountedDisks::close);
  }

  private LocalServer server(ServerId id) {
    LocalServer server = servers.get(id);
    if (server == null) {
      throw new IllegalArgumentException("no such server: " + id);
    }
    return server;
  }

  private void noteExit(LocalServer server) {
    describeExit(server, unexpectedExits);
  }

  private static void describeExit(LocalServer server, List<String> into) {
    server
        .unexpectedExit()
        .ifPresent(code -> into.add(server.id() + " ended by itself with exit code " + code));
  }
}
