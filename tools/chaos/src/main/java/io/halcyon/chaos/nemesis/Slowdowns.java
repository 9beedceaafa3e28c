package io.halcyon.chaos.nemesis;

import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.LinkFaults;
import io.halcyon.chaos.cluster.Network;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.launcher.DutyCycle;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Slows links and processes down, and measures that it did. Driven by one thread.
final class Slowdowns {
  private final ClusterDriver cluster;

  Slowdowns(ClusterDriver cluster) {
    this.cluster = cluster;
  }

  /// Delays what some servers receive from the others.
  ///
  /// @return how many socket operations each server has delayed meanwhile
  Map<ServerId, Long> delay(
      List<ServerId> servers, Duration least, Duration jitter, Duration length)
      throws InterruptedException {
    Map<Network.Link, LinkFaults.Delay> delays = new HashMap<>();
    for (ServerId to : servers) {
      cluster.servers().stream()
          .filter(from -> !from.equals(to))
          .forEach(
              from -> delays.put(new Network.Link(from, to), new LinkFaults.Delay(least, jitter)));
    }
    Map<ServerId, Long> delayed = new HashMap<>();
    try {
      cluster.delay(delays).forEach((server, before) -> delayed.put(server, -before));
      Nemesis.elapse(length);
    } finally {
      cluster.delay(Map.of()).forEach((server, after) -> delayed.merge(server, after, Long::sum));
    }
    return delayed;
  }

  /// The servers must be ready, so that each receives something.
  ///
  /// @return the measured effect
  /// @throws IllegalStateException if a server has delayed nothing
  String slowLinks(Fault.SlowLinks fault) throws InterruptedException {
    Map<ServerId, Long> delayed =
        delay(fault.servers(), fault.least(), fault.jitter(), fault.length());
    List<String> counts = new ArrayList<>();
    for (ServerId server : fault.servers()) {
      long count = delayed.getOrDefault(server, 0L);
      if (count <= 0) {
        throw new IllegalStateException("nothing that " + server + " received was delayed");
      }
      counts.add(count + " at " + server);
    }
    return "delayed socket operations: " + String.join(", ", counts);
  }

  /// @return the measured effect
  /// @throws IllegalStateException if the server cannot be stopped
  String starve(Fault.Starve fault) throws InterruptedException {
    long pid = cluster.pid(fault.server());
    Duration before = cpuTime(pid);
    Duration stopped;
    try {
      stopped = DutyCycle.throttle(pid, fault.runPercent(), fault.length());
    } catch (IOException e) {
      throw new IllegalStateException(fault.server() + ": " + e.getMessage(), e);
    }
    return String.format(
        Locale.ROOT,
        "%s was stopped for %.1f s, and used %.2f s of CPU time",
        fault.server(),
        stopped.toMillis() / 1e3,
        cpuTime(pid).minus(before).toMillis() / 1e3);
  }

  private static Duration cpuTime(long pid) {
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().totalCpuDuration())
        .orElse(Duration.ZERO);
  }
}
