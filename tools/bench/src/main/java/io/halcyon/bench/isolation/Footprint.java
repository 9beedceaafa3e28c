package io.halcyon.bench.isolation;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.GcLog;
import io.halcyon.bench.cluster.Waits;
import io.halcyon.chaos.cluster.ServerId;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;

/// What large transactions cost the servers: collector pauses, and Raft logs left on disk.
final class Footprint {
  private static final int PAUSE_MILLIS_MAX = 100;

  /// Two log segments of the default size.
  private static final int IDLE_MIB_PER_REPLICA = 4;

  private Footprint() {}

  /// Reports the longest pause of a server since it started.
  static void pauses(Cluster cluster, ServerId server, String heap, Report report)
      throws IOException {
    GcLog log = GcLog.read(cluster.driver().directory(), server);
    report.figure(
        "longest GC pause or allocation stall of %s, heap %s".formatted(server, heap),
        Math.max(log.longestPauseMillis(), log.longestStallMillis()),
        "ms",
        Report.Target.atMost(PAUSE_MILLIS_MAX),
        "%s, %d pauses, the longest %s ms"
            .formatted(log.collector(), log.pauses(), Report.number(log.longestPauseMillis())));
  }

  /// Leaves the cluster idle until its logs have shrunk, or for `limit`.
  static void idleLogs(Cluster cluster, Duration limit, Report report) throws InterruptedException {
    awaitResolution(cluster, report);
    int target =
        IDLE_MIB_PER_REPLICA * Cluster.NODES.size() * cluster.admin().topology().shards().size();
    File root = cluster.driver().directory().toFile();
    double before = logMebibytes(root);
    if (before == 0) {
      throw new IllegalStateException("no Raft log segments in " + root);
    }
    long start = System.nanoTime();
    Waits.until(() -> logMebibytes(root) <= target, limit);
    report.figure(
        "Raft logs of all nodes after idling",
        logMebibytes(root),
        "MiB",
        Report.Target.atMost(target),
        "%s MiB before %s s without load"
            .formatted(Report.number(before), Report.number(Waits.secondsSince(start))));
  }

  /// Shards are not idle while they resolve the last statement's intents.
  private static void awaitResolution(Cluster cluster, Report report) throws InterruptedException {
    long start = System.nanoTime();
    long intents = cluster.admin().intents();
    while (cluster.admin().intents() > 0) {
      Waits.elapse(Duration.ofSeconds(2));
    }
    report.figure(
        "resolution of the remaining intents",
        Waits.secondsSince(start),
        "s",
        Report.number((double) intents) + " intents");
  }

  /// Unlike `Files.walk`, `File` tolerates segments that are deleted meanwhile.
  private static double logMebibytes(File file) {
    File[] children = file.listFiles();
    if (children != null) {
      return Arrays.stream(children).mapToDouble(Footprint::logMebibytes).sum();
    }
    return file.getName().startsWith("log_") ? file.length() / (double) (1 << 20) : 0;
  }
}
