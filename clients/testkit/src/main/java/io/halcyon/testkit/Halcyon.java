package io.halcyon.testkit;

/// The entry point for starting a real cluster in this JVM from a test or program.
///
/// ```java
/// try (var cluster = Halcyon.cluster(3).start()) {
///   cluster.client().put("greeting", "hello");
/// }
/// ```
public final class Halcyon {
  private Halcyon() {}

  /// Returns a builder for a cluster of `nodes` nodes and one router in this JVM.
  public static ClusterBuilder cluster(int nodes) {
    return new ClusterBuilder(nodes);
  }
}
