package io.halcyon.chaos.nemesis;

import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.rpc.AdminClient;
import io.halcyon.core.hlc.SystemClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Restarts a node on an older copy of its disk, as an operator may: while all others serve.
record OlderDisks(ClusterDriver cluster, Duration timeout) {
  private static final Duration POLL = Duration.ofMillis(100);

  void inflict(Fault.OlderDisk fault) throws InterruptedException {
    ServerId node = fault.server();
    Path data = cluster.data(node);
    try {
      Path copy = Files.createTempDirectory("halcyon-older-disk");
      try {
        cluster.awaitReady(timeout);
        cluster.kill(node);
        copyContents(data, copy);
        cluster.start(node);
        cluster.awaitReady(timeout);
        Nemesis.elapse(fault.age());
        cluster.kill(node);
        awaitLeadersOtherThan(node);
        // Also forgets how far the files that are about to be replaced were synced.
        cluster.machine(node).loseUnforced();
        cluster.erase(node);
        copyContents(copy, data);
      } finally {
        for (Path file : tree(copy).reversed()) {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot copy the data of " + node, e);
    }
    cluster.start(node);
    cluster.awaitReady(timeout);
  }

  /// Those leaders have every committed entry that the node is about to forget.
  private void awaitLeadersOtherThan(ServerId node) throws InterruptedException {
    long deadline = SystemClock.INSTANCE.monotonicNanos() + timeout.toNanos();
    try (AdminClient admin = new AdminClient(cluster)) {
      while (admin.topology().shards().stream()
          .anyMatch(shard -> shard.leader().isEmpty() || shard.isLedBy(node))) {
        if (SystemClock.INSTANCE.monotonicNanos() - deadline >= 0) {
          throw new IllegalStateException("a shard elects no leader without " + node);
        }
        Nemesis.elapse(POLL);
      }
    }
  }

  private static void copyContents(Path from, Path to) throws IOException {
    List<Path> files = tree(from);
    for (Path file : files.subList(1, files.size())) {
      Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
    }
  }

  /// Returns a directory and all below it, parents first.
  private static List<Path> tree(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.toList();
    }
  }
}
