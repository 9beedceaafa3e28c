package io.halcyon.chaos.cluster;

import io.halcyon.chaos.agent.Machine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A cluster into whose server processes a test may inject faults.
///
/// Implementations touch only processes that they started themselves. Each operation waits until
/// the process is in the requested state; {@link #start} does not wait until it serves. Not
/// thread-safe: one thread drives.
public interface ClusterDriver extends AutoCloseable {
  /// Why a running server is not ready if its HTTP port does not respond.
  String NO_ANSWER = "no answer";

  /// The state of a server's process.
  enum State {
    RUNNING,
    PAUSED,
    DOWN
  }

  /// Returns all servers, nodes first.
  List<ServerId> servers();

  State state(ServerId server);

  /// Starts a server that is down, with the data that it had before.
  ///
  /// @throws IllegalStateException if it is not down
  void start(ServerId server);

  /// Kills a process (SIGKILL), paused or not.
  void kill(ServerId server);

  /// Terminates a process (SIGTERM), and kills it if that takes longer than `timeout`.
  ///
  /// @return whether it exited without being killed
  boolean stop(ServerId server, Duration timeout);

  /// Restarts a server that has exited for an expected reason; does nothing if it is running.
  void revive(ServerId server);

  /// Stops a process from running (SIGSTOP): it keeps its memory and its connections.
  void pause(ServerId server);

  /// Resumes a paused process (SIGCONT).
  void resume(ServerId server);

  /// Deletes all data of a server that is down, as if its disk had been lost.
  ///
  /// @throws IllegalStateException if it is not down
  void erase(ServerId server);

  /// Returns the machine that a server runs on, into which faults can be injected.
  Machine machine(ServerId server);

  /// Returns where a node keeps its data.
  Path data(ServerId node);

  /// Returns a server's advertised address, `host:port`, under which a node is listed.
  String address(ServerId server);

  /// Runs the `halcyon` command against this cluster's routers, as an operator would.
  ///
  /// @return its output
  /// @throws IllegalStateException with its output, if it failed
  String operate(String... command);

  /// Waits until every started server reports that it is ready.
  ///
  /// @throws IllegalStateException naming the unready servers, when `timeout` has passed or a
  ///   server has exited unexpectedly
  void awaitReady(Duration timeout);

  /// Returns the servers that should be running but are not ready, each with its reported reason.
  Map<ServerId, String> unready();

  /// Returns why one server is not ready; empty if it is.
  Optional<String> unready(ServerId server);

  /// Returns the process id of a running server.
  long pid(ServerId server);

  /// Returns the network between the servers; empty if this kind of cluster cannot disturb it.
  Optional<Network> network();

  /// Replaces the delays of the links between servers, and waits until they are applied.
  ///
  /// @return how many socket operations each running server has delayed since its start
  Map<ServerId, Long> delay(Map<Network.Link, LinkFaults.Delay> delays);

  /// Returns the disks of the nodes; empty if they have none of their own.
  Optional<Disks> disks();

  /// Returns the leader of each shard as the nodes currently report it. Shards that no node claims
  /// are omitted; during a leader change the result may be stale.
  Map<Integer, ServerId> leaders();

  /// Makes every running server write a thread dump to its log.
  void dumpThreads();

  /// Returns the routers' client addresses, in order.
  List<String> routerAddresses();

  /// Returns the addresses at which the routers serve the PostgreSQL protocol, in order.
  List<String> routerPostgresAddresses();

  /// Returns the addresses of the routers' HTTP ports, in order.
  List<String> routerHttpAddresses();

  /// Returns descriptions of the processes that have exited unexpectedly since the cluster started.
  List<String> unexpectedExits();

  /// Returns the directory for this cluster's files.
  Path directory();

  /// Returns the servers' log files, one for each server across all its restarts.
  List<Path> logs();

  /// Kills every process. The files stay.
  @Override
  void close();
}
