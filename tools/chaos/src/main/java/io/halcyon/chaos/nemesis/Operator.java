package io.halcyon.chaos.nemesis;

import static java.util.stream.Collectors.toSet;

import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.ServerId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Performs an operator's manual tasks with the `halcyon` commands that an operator would type.
///
/// Each method may throw IllegalStateException with the output of a failed command.
final class Operator {
  /// A node in what `halcyon admin cluster -o json` prints, and a data shard.
  private static final Pattern NODE = Pattern.compile("\\{\"node\":\"n(\\d+)\"[^{}]*}");

  private static final Pattern SHARD = Pattern.compile("\\{\"shard\":\"(s[1-9]\\d*)\"");

  private static final Pattern CREATED = Pattern.compile("\"shard\":\"(s\\d+)\"");

  private static final int REPLICATION = 3;

  /// Longer than the workloads' transactions take, and than their feeds lag.
  static final Duration ERASURE_GRACE = Duration.ofSeconds(20);

  private static final int TRANSFER_TRIES = 5;
  private static final Duration TRANSFER_PAUSE = Duration.ofSeconds(1);

  private final ClusterDriver cluster;
  private final String wait;
  private int backups;
  private @Nullable String continuous;

  /// The shard that the next {@link #changeShards} removes.
  private @Nullable String added;

  private @Nullable String splitOff;

  /// @param timeout how long the cluster may take to rebuild the replicas of a lost node
  Operator(ClusterDriver cluster, Duration timeout) {
    this.cluster = cluster;
    this.wait = "--wait=" + timeout.toSeconds() + "s";
  }

  /// Decommissions the node identities that a server had before it lost its data, and waits until
  /// their replicas have been rebuilt elsewhere. That includes an id that the server was given but
  /// was killed before saving.
  void replaceLost(ServerId server) {
    List<MatchResult> nodes = nodes(cluster(), server);
    long newest = newest(nodes);
    nodes.stream()
        .filter(node -> id(node) != newest && !node.group().contains("decommissioned"))
        .forEach(node -> cluster.operate("admin", "node", "decommission", "n" + id(node), wait));
  }

  void drain(ServerId server) {
    cluster.operate("admin", "node", "drain", node(server));
  }

  void undrain(ServerId server) {
    cluster.operate("admin", "node", "undrain", node(server));
  }

  void transferLeaders(ServerId to) {
    String state = cluster();
    String node = "n" + newest(nodes(state, to));
    SHARD.matcher(state).results().forEach(shard -> transfer(shard.group(1), node));
  }

  /// Returns the name that a server has in the cluster now.
  String node(ServerId server) {
    return "n" + newest(nodes(cluster(), server));
  }

  /// @param node its name in the cluster
  void transferLeader(int shard, String node) {
    transfer("s" + shard, node);
  }

  /// Retries, because the command does not wait for an election or an automatic transfer to finish.
  /// Does nothing if the node has no replica of the shard.
  private void transfer(String shard, String node) {
    for (int tries = 1; ; tries++) {
      try {
        cluster.operate("admin", "transfer-leader", shard, node);
        return;
      } catch (IllegalStateException e) {
        if (String.valueOf(e.getMessage()).contains("has no replica of")) {
          return;
        }
        if (tries == TRANSFER_TRIES) {
          throw e;
        }
        LockSupport.parkNanos(TRANSFER_PAUSE.toNanos());
      }
    }
  }

  /// Adds a data shard, or removes the one added last; waits until the data has moved.
  void changeShards() {
    if (added == null) {
      // A throttle makes the command move tokens. Splits are another fault.
      added =
          created(cluster.operate("admin", "shard", "add", "--throttle=1GiB", wait, "-o", "json"));
    } else {
      cluster.operate("admin", "shard", "remove", added, wait);
      added = null;
    }
  }

  /// Adds a data shard by a split, and waits for the end of the split.
  void addShard() {
    cluster.operate("admin", "shard", "add", wait);
  }

  /// Removes the shard that the last {@link #split} created, so that shards do not pile up.
  void undoSplit() {
    if (splitOff != null) {
      cluster.operate("admin", "shard", "remove", splitOff, wait);
      splitOff = null;
    }
  }

  /// Splits a data shard and waits for the end of the split.
  ///
  /// @param choice which shard: a number of any size
  void split(int choice) {
    List<String> before = shards().stream().sorted().toList();
    String parent = before.get(choice % before.size());
    splitOff = created(cluster.operate("admin", "shard", "split", parent, wait, "-o", "json"));
  }

  /// Returns the shard that a command has created. Automatic splits may have created others.
  private static String created(String output) {
    return CREATED
        .matcher(output)
        .results()
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no shard was created: " + output))
        .group(1);
  }

  /// Begins to raise the replication factor if that is wanted and accepted, or else to lower it.
  ///
  /// @return the new factor
  int changeReplication(boolean up) {
    if (up && beginReplication(REPLICATION + 2)) {
      return REPLICATION + 2;
    }
    return insistOnReplication(REPLICATION - 2);
  }

  /// Begins to restore the usual replication factor, and returns it.
  int restoreReplication() {
    return insistOnReplication(REPLICATION);
  }

  /// An increase is refused while a stalled node counts as down.
  private int insistOnReplication(int factor) {
    for (int tries = 1; !beginReplication(factor); tries++) {
      if (tries == TRANSFER_TRIES) {
        throw new IllegalStateException(
            "too few active nodes for a replication factor of " + factor);
      }
      LockSupport.parkNanos(TRANSFER_PAUSE.toNanos());
    }
    return factor;
  }

  /// Returns false if the cluster or a placement rule has too few active nodes.
  private boolean beginReplication(int factor) {
    try {
      cluster.operate("admin", "replication", Integer.toString(factor), "--wait=0s");
      return true;
    } catch (IllegalStateException e) {
      if (String.valueOf(e.getMessage()).contains("active node")) {
        return false;
      }
      throw e;
    }
  }

  void awaitReplication(int factor) {
    cluster.operate("admin", "replication", Integer.toString(factor), wait);
  }

  private Set<String> shards() {
    return SHARD.matcher(cluster()).results().map(shard -> shard.group(1)).collect(toSet());
  }

  /// Erases by force, because killed routers leave their protected timestamps behind for ten
  /// minutes. They also leave unfinished loads behind, for which the command correctly fails, as it
  /// does for a stale materialized view of the user's application.
  void erase() {
    if (continuous != null) {
      // Force ends the history that the continuous backup needs: check it, and start another later.
      backup();
      continuous = null;
    }
    try {
      cluster.operate(
          "admin", "erase", "--force", "--grace=" + ERASURE_GRACE.toSeconds() + "s", wait);
    } catch (IllegalStateException e) {
      String message = String.valueOf(e.getMessage());
      if (!message.contains("incomplete: an earlier load")
          && !message.contains("incomplete: all else is purged")) {
        throw e;
      }
    }
  }

  /// Takes a backup, and requires that the continuous backup has the same data at that moment. Its
  /// log reaches back over all faults since its start.
  void backup() {
    Path directory;
    do {
      backups++;
      directory = cluster.directory().resolve("backup-" + backups);
    } while (Files.exists(directory));
    if (continuous == null) {
      continuous = directory + "-continuous";
    }
    cluster.operate("backup", "continuous", "--in=" + continuous, "--rounds=3", "--interval=1s");
    cluster.operate("backup", "create", "--to=" + directory);
    cluster.operate("backup", "continuous", "--in=" + continuous, "--rounds=1");
    cluster.operate("backup", "verify", directory.toString());
    cluster.operate("backup", "verify", continuous, "--against=" + directory);
  }

  private String cluster() {
    return cluster.operate("admin", "cluster", "-o", "json");
  }

  /// Returns a server's current node identity and those that it had before it lost its data.
  private List<MatchResult> nodes(String state, ServerId server) {
    String address = "\"rpc\":\"" + cluster.address(server) + "\"";
    return NODE.matcher(state).results().filter(node -> node.group().contains(address)).toList();
  }

  private static long newest(List<MatchResult> nodes) {
    return nodes.stream().mapToLong(Operator::id).max().orElse(0);
  }

  private static long id(MatchResult node) {
    return Long.parseLong(node.group(1));
  }
}
