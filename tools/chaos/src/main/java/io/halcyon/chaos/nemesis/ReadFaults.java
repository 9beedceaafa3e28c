package io.halcyon.chaos.nemesis;

import io.halcyon.chaos.agent.Machine;
import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.core.hlc.SystemClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Injects read errors into a node's disk, and waits until the node has recovered.
///
/// Each fault begins and ends with every server ready, because a concurrent fault could destroy the
/// only intact copies. Driven by one thread.
final class ReadFaults {
  private static final Logger log = LoggerFactory.getLogger(ReadFaults.class);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final ClusterDriver cluster;
  private final Duration timeout;

  ReadFaults(ClusterDriver cluster, Duration timeout) {
    this.cluster = cluster;
    this.timeout = timeout;
  }

  /// Returns whether a node's store of a shard has been flushed yet.
  boolean hasTables(ServerId node, int shard) {
    String[] tables =
        cluster
            .data(node)
            .resolve("stores/s" + shard)
            .toFile()
            .list((_, name) -> name.endsWith(".sst"));
    return tables != null && tables.length > 0;
  }

  /// Makes the tables of a running node's store unreadable, until its replica has been replaced.
  void inTables(ServerId node, int shard) {
    cluster.awaitReady(timeout);
    Machine machine = cluster.machine(node);
    machine.makeTablesUnreadable(shard);
    try {
      awaitAgent(node);
      readWhole(shard);
      cluster.awaitReady(timeout);
    } finally {
      machine.makeTablesReadable();
    }
    awaitAgent(node);
  }

  /// The workloads' few rows may all be cached, but a replica comparison reads everything.
  private void readWhole(int shard) {
    try {
      cluster.operate(
          "admin", "compare-replicas", "s" + shard, "--wait=" + timeout.toSeconds() + "s");
    } catch (IllegalStateException e) {
      // Replicas that differ are logged by their leader, and found again when the run ends.
      log.atInfo().addKeyValue("result", e.getMessage()).log("a replica was not readable");
    }
  }

  private void awaitAgent(ServerId node) {
    long deadline = SystemClock.INSTANCE.monotonicNanos() + timeout.toNanos();
    while (!cluster.machine(node).tablesAreAsWanted()) {
      if (SystemClock.INSTANCE.monotonicNanos() - deadline >= 0) {
        throw new IllegalStateException("the agent in " + node + " does not answer");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /// Kills a node, and starts it with one of its log files unreadable.
  ///
  /// @param choice which file
  void inLog(ServerId node, int choice) {
    cluster.awaitReady(timeout);
    cluster.kill(node);
    Path logs = cluster.data(node).resolve("raft");
    try {
      List<Path> files = DataFiles.named(logs.resolve("groups"), name -> name.startsWith("log_"));
      if (!files.isEmpty()) {
        Path file = files.get(choice % files.size());
        Files.delete(file);
        Files.createSymbolicLink(file, Machine.UNREADABLE);
        log.atInfo().addKeyValue("file", file).log("log file made unreadable");
      }
      cluster.start(node);
      cluster.awaitReady(timeout);
      removeLinks(logs.resolve("removed"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The node has retained the damaged log, and the link would make a copy of the run's directory
  /// fail.
  private static void removeLinks(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      try (Stream<Path> all = Files.walk(directory)) {
        for (Path link : all.filter(Files::isSymbolicLink).toList()) {
          Files.delete(link);
        }
      }
    }
  }
}
