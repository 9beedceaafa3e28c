package io.halcyon.router;

/// Connects the jobs that work at destinations to the rest of a router.
final class JobComponent {
  private JobComponent() {}

  /// Call it before the servers start, because a statement may submit a job at once.
  static void start(
      RouterContext context,
      ClusterComponent cluster,
      EngineComponent sql,
      MonitoringComponent monitoring,
      SessionComponent sessions) {
    monitoring.localHandler().checkDestinationsWith(sql.destinations()::check);
  }
}
