package io.halcyon.chaos.cluster;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// How a cluster's servers are isolated from each other.
public enum Backend {
  /// Containers of the project's image.
  CONTAINERS("containers", true),
  /// Processes in network namespaces.
  NETNS("netns", true),
  /// Processes on the loopback address.
  LOCAL("local", false);

  private final String title;
  private final boolean losesPackets;

  Backend(String title, boolean losesPackets) {
    this.title = title;
    this.losesPackets = losesPackets;
  }

  public String title() {
    return title;
  }

  public static Optional<Backend> named(String name) {
    return Arrays.stream(values()).filter(each -> each.title.equals(name)).findFirst();
  }

  /// Returns the names of all backends.
  public static List<String> titles() {
    return Arrays.stream(values()).map(Backend::title).toList();
  }

  /// Returns whether this backend has firewalls, which packet loss needs.
  public boolean losesPackets() {
    return losesPackets;
  }

  /// Returns why this backend is unavailable on this machine, and the remedy; empty if it is
  /// available. A missing container image is detected only later.
  public Optional<String> obstacle() {
    return switch (this) {
      case CONTAINERS -> ContainerEngine.obstacle();
      case NETNS -> NamespaceHosts.obstacle();
      case LOCAL -> Optional.empty();
    };
  }

  Hosts hosts(List<ServerId> servers, LocalSpec spec) {
    return switch (this) {
      case CONTAINERS -> new ContainerHosts(servers, spec.image());
      case NETNS -> new NamespaceHosts(servers);
      case LOCAL -> new LoopbackHosts(servers);
    };
  }
}
