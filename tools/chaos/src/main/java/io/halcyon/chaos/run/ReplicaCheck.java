package io.halcyon.chaos.run;

import io.halcyon.chaos.cluster.ClusterDriver;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// The comparison of every shard's replicas at the end of a run.
///
/// @param equal also false if the comparison failed
/// @param summary a description of the result
public record ReplicaCheck(boolean equal, String summary) {
  private static final Pattern EQUAL = Pattern.compile("\"result\":\"equal\"");
  private static final Pattern DIFFERENT = Pattern.compile("\"result\":\"different\"");

  /// Waits until every server is ready, and compares.
  static ReplicaCheck of(ClusterDriver cluster, Duration timeout) {
    return of(() -> {
      cluster.awaitReady(timeout);
      return cluster.operate(
          "admin", "compare-replicas", "-o", "json", "--wait=" + timeout.toSeconds() + "s");
    });
  }

  /// @param command returns the command's output, or throws IllegalStateException with that output
  static ReplicaCheck of(Supplier<String> command) {
    String printed;
    try {
      printed = command.get();
      long shards = EQUAL.matcher(printed).results().count();
      if (shards > 0) {
        return new ReplicaCheck(true, "equal on all " + shards + " shards");
      }
    } catch (IllegalStateException e) {
      printed = String.valueOf(e.getMessage());
    }
    String verdict = DIFFERENT.matcher(printed).find() ? "differ: " : "could not be compared: ";
    return new ReplicaCheck(false, verdict + printed.replace('\n', ' '));
  }
}
