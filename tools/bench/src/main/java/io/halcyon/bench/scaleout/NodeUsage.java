package io.halcyon.bench.scaleout;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.DoubleStream;

/// What one node has used, in total or per second.
///
/// @param cpu seconds, without the JIT compiler
/// @param jit seconds of the JIT compiler's threads
/// @param routerMessages requests from routers and their responses
/// @param peerMessages sent to other nodes: Raft, timestamp leases, probes and floor aggregation
/// @param clockFrames sent to other nodes with nothing but a clock
record NodeUsage(
    double cpu, double jit, double routerMessages, double peerMessages, double clockFrames) {
  /// Linux's `USER_HZ`.
  private static final double TICKS_PER_SECOND = 100;

  /// Reads the totals of a JVM whose compiler threads never exit.
  ///
  /// @param process its directory in `/proc`
  static NodeUsage read(Path process, String metrics) throws IOException {
    double jit = 0;
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
      for (Path thread : threads) {
        jit += compilerSeconds(thread);
      }
    }
    return new NodeUsage(
        seconds(Files.readString(process.resolve("stat"))) - jit,
        jit,
        2
            * (required(metrics, "halcyon_node_operation_duration_seconds_count")
                + series(metrics, "halcyon_node_operation_failures_total").sum()),
        required(metrics, "halcyon_peer_messages_sent_total"),
        required(metrics, "halcyon_peer_clock_frames_sent_total"));
  }

  private static double compilerSeconds(Path thread) throws IOException {
    try {
      String stat = Files.readString(thread.resolve("stat"));
      return stat.contains(" CompilerThre") ? seconds(stat) : 0;
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
      return 0; // it has exited, so it was no compiler thread
    }
  }

  /// Adds `utime` and `stime`, fields 14 and 15. Field 2, the name, may contain spaces.
  private static double seconds(String stat) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
  }

  private static double required(String metrics, String name) {
    return series(metrics, name)
        .reduce(Double::sum)
        .orElseThrow(() -> new IllegalStateException("a node has no metric " + name));
  }

  static DoubleStream series(String metrics, String name) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)));
  }

  NodeUsage perSecondSince(NodeUsage earlier, double seconds) {
    return new NodeUsage(
        (cpu - earlier.cpu) / seconds,
        (jit - earlier.jit) / seconds,
        (routerMessages - earlier.routerMessages) / seconds,
        (peerMessages - earlier.peerMessages) / seconds,
        (clockFrames - earlier.clockFrames) / seconds);
  }

  double messages() {
    return routerMessages + peerMessages + clockFrames;
  }
}
