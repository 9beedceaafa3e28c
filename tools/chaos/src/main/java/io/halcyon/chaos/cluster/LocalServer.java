package io.halcyon.chaos.cluster;

import io.halcyon.chaos.launcher.HttpProbe;
import io.halcyon.chaos.launcher.Processes;
import io.halcyon.core.hlc.SystemClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One server on this machine: how it is started, its log file and, while it runs, its process. Not
/// thread-safe.
final class LocalServer {
  private static final Duration HTTP_TIMEOUT = Duration.ofSeconds(5);
  private static final Set<String> MAY_BE_ENDING =
      Set.of("the node is ending", ClusterDriver.NO_ANSWER);
  private static final Duration ENDING_MAX = Duration.ofMinutes(1);
  private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();
  private static final Pattern LEADS =
      Pattern.compile("halcyon_replica_leader\\{.*shard=\"s?(\\d+)\".*} 1(\\.0)?");

  private final ServerId id;
  private final ServerIncarnation.Starter starter;
  private final Hosts hosts;
  private final Path log;

  /// Null before the first start and after each requested stop.
  private @Nullable ServerIncarnation running;

  private boolean paused;

  LocalServer(ServerId id, ServerIncarnation.Starter starter, Hosts hosts, Path log) {
    this.id = id;
    this.starter = starter;
    this.hosts = hosts;
    this.log = log;
  }

  ServerId id() {
    return id;
  }

  Path log() {
    return log;
  }

  ClusterDriver.State state() {
    ServerIncarnation current = running;
    if (current == null || current.hasExited()) {
      return ClusterDriver.State.DOWN;
    }
    return paused ? ClusterDriver.State.PAUSED : ClusterDriver.State.RUNNING;
  }

  /// Returns the exit code if the process exited unexpectedly.
  Optional<Integer> unexpectedExit() {
    ServerIncarnation current = running;
    return current == null || !current.hasExited()
        ? Optional.empty()
        : Optional.of(current.exit().join());
  }

  void start() {
    if (state() != ClusterDriver.State.DOWN) {
      throw new IllegalStateException(id + " is " + state());
    }
    try {
      running = starter.start(log);
      paused = false;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + id, e);
    }
  }

  /// Restarts the server if it has exited unexpectedly, or is about to.
  void revive() {
    long deadline = SystemClock.INSTANCE.monotonicNanos() + ENDING_MAX.toNanos();
    while (state() == ClusterDriver.State.RUNNING
        && unready().filter(MAY_BE_ENDING::contains).isPresent()
        && SystemClock.INSTANCE.monotonicNanos() - deadline < 0) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    if (unexpectedExit().isPresent()) {
      running = null;
      start();
    }
  }

  void kill() {
    ServerIncarnation current = running;
    if (current != null) {
      end(current, Duration.ZERO);
    }
  }

  /// @return whether the process exited without being killed
  boolean stop(Duration timeout) {
    ServerIncarnation current = running;
    if (current == null) {
      return true;
    }
    current.process().ifPresent(ProcessHandle::destroy);
    return end(current, timeout);
  }

  void signal(String name) {
    ServerIncarnation current = running;
    if (current == null || current.hasExited()) {
      throw new IllegalStateException(id + " is down and cannot get a SIG" + name);
    }
    try {
      if (!Processes.signal(current.process().orElseThrow(), name)) {
        throw new IllegalStateException("cannot send SIG" + name + " to " + id);
      }
      paused = name.equals("STOP") || (paused && !name.equals("CONT"));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot signal " + id, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while signalling " + id, e);
    }
  }

  /// Returns why it is not ready; empty if it is.
  Optional<String> unready() {
    if (state() == ClusterDriver.State.DOWN) {
      return Optional.of("down");
    }
    try {
      return http().unready();
    } catch (IOException e) {
      return Optional.of(ClusterDriver.NO_ANSWER);
    }
  }

  /// Returns the ids of the shards that the server reports leading; empty if it does not respond.
  List<Integer> ledShards() {
    try {
      return metrics()
          .lines()
          .map(LEADS::matcher)
          .filter(Matcher::matches)
          .map(led -> Integer.valueOf(led.group(1)))
          .toList();
    } catch (IOException e) {
      return List.of();
    }
  }

  String metrics() throws IOException {
    return http().metrics();
  }

  long pid() {
    return Optional.ofNullable(running)
        .flatMap(ServerIncarnation::process)
        .orElseThrow(() -> new IllegalStateException(id + " is down"))
        .pid();
  }

  private HttpProbe http() {
    return new HttpProbe(hosts.address(id, Hosts.Listener.HTTP), HTTP_TIMEOUT);
  }

  private boolean end(ServerIncarnation current, Duration timeout) {
    boolean byItself = current.awaitExitOrKill(timeout);
    running = null;
    paused = false;
    return byItself;
  }
}
