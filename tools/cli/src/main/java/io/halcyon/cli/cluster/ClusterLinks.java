package io.halcyon.cli.cluster;

import io.halcyon.chaos.cluster.LinkFaults;
import io.halcyon.chaos.cluster.LinkFile;
import io.halcyon.chaos.cluster.Network.Link;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.core.config.DurationText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The network faults of a local cluster, which its members apply to their own connections.
record ClusterLinks(Path directory, ClusterManifest cluster) {
  static LinkFile file(Path directory) {
    return new LinkFile(directory.resolve("links"));
  }

  LinkFaults faults() throws IOException {
    return file(directory).faults();
  }

  /// Replaces the faults, and waits until every running member has applied them. The others apply
  /// them when they start or resume.
  ///
  /// @throws CommandFailure if a member does not
  void set(LinkFaults faults, Duration timeout) throws IOException {
    Map<String, ServerId> owners = new HashMap<>();
    for (Member node : cluster.nodes()) {
      owners.put(node.address(), node.id());
      owners.put(ClusterManifest.HOST + ":" + node.peerPort(), node.id());
    }
    long version = file(directory).write(faults, owners);
    for (Member member : cluster.members()) {
      try {
        var _ = file(directory).awaitApplied(member.id(), version, () -> runs(member), timeout);
      } catch (IllegalStateException e) {
        throw new CommandFailure(
            "%s; if an earlier release has started it: halcyon cluster restart %s"
                .formatted(e.getMessage(), member.name()));
      }
    }
  }

  private static boolean runs(Member member) {
    return MemberProcess.process(member).isPresent() && !MemberProcess.isPaused(member);
  }

  /// Describes the faults of one member's links; empty if there are none.
  String describe(LinkFaults faults, Member member) {
    Map<String, List<String>> peersByFault = new LinkedHashMap<>();
    for (Member other : cluster.members()) {
      Link out = new Link(member.id(), other.id());
      boolean sends = !faults.cut().contains(out);
      boolean receives = !faults.cut().contains(new Link(other.id(), member.id()));
      List<String> kinds = new ArrayList<>();
      if (!sends || !receives) {
        kinds.add(sends ? "receives nothing from" : receives ? "cannot send to" : "cut off from");
      }
      LinkFaults.Delay delay = faults.delays().get(out);
      if (delay != null) {
        kinds.add("+" + DurationText.format(delay.least().multipliedBy(2)) + " to");
      }
      // Routers do not connect to each other.
      if (member.isNode() || other.isNode()) {
        kinds.forEach(
            kind -> peersByFault.computeIfAbsent(kind, _ -> new ArrayList<>()).add(other.name()));
      }
    }
    List<String> parts = new ArrayList<>();
    peersByFault.forEach((kind, peers) -> parts.add(kind + " " + String.join(" ", peers)));
    return String.join("; ", parts);
  }
}
