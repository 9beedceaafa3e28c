package io.halcyon.rpc.version;

import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.RouterStatus;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The software that a node or router runs.
///
/// @param release for instance `0.3.0`; empty if it is not known
/// @param commit empty if it is not known
/// @param versions the cluster versions that it supports
public record Build(String release, String commit, ClusterVersions versions) {
  /// The build of this process.
  public static final Build CURRENT =
      new Build(Release.name(), Release.commit(), ClusterVersions.BUILD);

  private static final Pattern VERSION =
      Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})(-.*)?");

  public static Build of(NodeRecord node) {
    return reported(node.getRelease(), node.getOldestLevel(), node.getNewestLevel());
  }

  public static Build of(RouterStatus router) {
    return reported(router.getRelease(), router.getOldestLevel(), router.getNewestLevel());
  }

  /// Returns the build of a process that reports this [#label] and these cluster versions.
  public static Build reported(String label, int oldest, int newest) {
    ClusterVersions versions = ClusterVersions.reported(oldest, newest);
    int plus = label.indexOf('+');
    return plus < 0
        ? new Build(label, "", versions)
        : new Build(label.substring(0, plus), label.substring(plus + 1), versions);
  }

  /// Returns `release+commit`, as Semantic Versioning writes build metadata. Processes report both
  /// in one field, because a system leader of an earlier release would not store a second one.
  public String label() {
    return commit.isEmpty() ? release : release + "+" + commit;
  }

  /// Returns the status of a router that runs this build.
  public RouterStatus.Builder router(long id, String address) {
    return RouterStatus.newBuilder()
        .setId(id)
        .setAddress(address)
        .setRelease(label())
        .setOldestLevel(versions.oldest())
        .setNewestLevel(versions.newest());
  }

  /// Returns whether this supports fewer cluster versions, or has a lower version number. Commits
  /// and snapshots of one version have no order.
  boolean isOlderThan(Build other) {
    if (versions.newest() != other.versions.newest()) {
      return versions.newest() < other.versions.newest();
    }
    Matcher own = VERSION.matcher(release);
    Matcher others = VERSION.matcher(other.release);
    return own.matches() && others.matches() && Arrays.compare(numbers(own), numbers(others)) < 0;
  }

  private static int[] numbers(Matcher version) {
    return IntStream.rangeClosed(1, 3).map(i -> Integer.parseInt(version.group(i))).toArray();
  }

  @Override
  public String toString() {
    return release.isEmpty() ? "an unknown release" : label();
  }
}
