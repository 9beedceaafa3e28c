package io.halcyon.chaos.nemesis;

import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.launcher.DutyCycle;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Slows links and processes down, and measures that it did. Driven by one thread.
final class Slowdowns {
  private final ClusterDriver cluster;

  Slowdowns(ClusterDriver cluster) {
    this.cluster = cluster;
  }

  void delay(List<ServerId> servers, Duration least, Duration jitter, Duration length)
      throws InterruptedException {
    servers.forEach(server -> cluster.machine(server).slowNetwork(least, jitter));
    try {
      Nemesis.elapse(length);
    } finally {
      servers.forEach(server -> cluster.machine(server).slowNetwork(Duration.ZERO, Duration.ZERO));
    }
  }

  /// The servers must be ready, so that each receives something.
  ///
  /// @return the measured effect
  /// @throws IllegalStateException if a server has delayed nothing
  String slowLinks(Fault.SlowLinks fault) throws InterruptedException {
    List<ServerId> servers = fault.servers();
    List<Long> before = servers.stream().map(this::delayed).toList();
    delay(servers, fault.least(), fault.jitter(), fault.length());
    List<String> counts = new ArrayList<>();
    for (int i = 0; i < servers.size(); i++) {
      long count = delayed(servers.get(i)) - before.get(i);
      if (count == 0) {
        throw new IllegalStateException("nothing that " + servers.get(i) + " received was delayed");
      }
      counts.add(count + " at " + servers.get(i));
    }
    return "delayed socket reads: " + String.join(", ", counts);
  }

  private long delayed(ServerId server) {
    return cluster.machine(server).delayedArrivals();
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
