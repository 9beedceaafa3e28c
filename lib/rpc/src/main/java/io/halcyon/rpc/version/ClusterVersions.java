package io.halcyon.rpc.version;

import io.halcyon.core.version.Finalization;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import java.util.Optional;

/// The inclusive range of cluster versions that a build supports.
///
/// A release has one cluster version, and also serves that of the release before it. The whole
/// cluster runs at one version, which is stored in the cluster state. A release writes the old
/// formats until an operator finalizes the upgrade, so it can be rolled back until then. A new
/// format is written only if {@link Finalization#isDone}.
///
/// @param oldest at least 1
public record ClusterVersions(int oldest, int newest) {
  /// The cluster versions that this build supports.
  public static final ClusterVersions BUILD =
      new ClusterVersions(Finalization.BEFORE, Finalization.AFTER);

  /// The version of release 0.1.0. Nodes migrate data from this version on, after a full stop.
  public static final int OLDEST_MIGRATED = 10;

  /// What to do about a running cluster whose version is older than this build serves.
  public static final String WAYS_FROM_OLD_VERSION =
      "Either stop all nodes and routers and start them with this release, which migrates the data,"
          + " or first upgrade release by release to 0.5.0, and finalize each upgrade (halcyon admin upgrade finalize)";

  public ClusterVersions {
    if (oldest < 1 || newest < oldest) {
      throw new IllegalArgumentException("no levels: " + oldest + " to " + newest);
    }
  }

  /// Returns the range that a process has reported. A process that reports none supports only
  /// version 1.
  public static ClusterVersions reported(int oldest, int newest) {
    return new ClusterVersions(Math.max(1, oldest), Math.max(1, newest));
  }

  /// Returns the current cluster version.
  public static int of(ClusterState state) {
    return Math.max(1, state.getLevel());
  }

  /// Returns the newest cluster version that all nodes support. Down nodes count unless they are
  /// being decommissioned.
  public static int newestSupported(ClusterState state) {
    return state.getNodesList().stream()
        .filter(ClusterVersions::mayRun)
        .mapToInt(node -> reported(node.getOldestLevel(), node.getNewestLevel()).newest())
        .min()
        .orElse(of(state));
  }

  /// Returns whether a node runs, or is expected to run again.
  public static boolean mayRun(NodeRecord node) {
    return !node.getDecommissioning() || node.getLiveness() != NodeRecord.Liveness.DOWN;
  }

  public boolean supports(int version) {
    return oldest <= version && version <= newest;
  }

  /// Returns why a build with this range cannot join a cluster, with a remedy; empty if it can.
  ///
  /// @param subject the subject of the sentence, for instance "this router"
  public Optional<String> refusal(String subject, int version) {
    if (version > newest) {
      return Optional.of(
          ("%s is too old for cluster version %d: it supports up to %d. Install a newer "
                  + "release")
              .formatted(subject, version, newest));
    }
    if (version < oldest) {
      return Optional.of(
          "%s is too new for cluster version %d: it needs %d. %s"
              .formatted(subject, version, oldest, WAYS_FROM_OLD_VERSION));
    }
    return Optional.empty();
  }

  @Override
  public String toString() {
    return oldest == newest ? Integer.toString(newest) : oldest + " to " + newest;
  }
}
