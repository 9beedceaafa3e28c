package io.halcyon.router;

import io.halcyon.router.feed.FeedJobRunner;
import java.time.Duration;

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
    Duration timeout = context.config().transactions().callTimeout();
    FeedJobRunner.register(
        sessions.feeds(),
        sql.destinations(),
        change -> {
          var _ = cluster.operators().changeHistory(change, timeout);
        },
        context.clock());
  }
}
