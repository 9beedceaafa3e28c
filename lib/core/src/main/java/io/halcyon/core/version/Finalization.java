package io.halcyon.core.version;

/// The cluster versions before and after an upgrade to this release is finalized (docs/adr/0028).
public final class Finalization {
  /// The version of the previous release, whose processes can run beside this one's.
  public static final int BEFORE = 22;

  /// The version of a finalized or new cluster.
  public static final int AFTER = 23;

  private Finalization() {}

  /// Returns whether a cluster may store and send what the previous release cannot read.
  public static boolean isDone(int clusterVersion) {
    return clusterVersion >= AFTER;
  }
}
