package io.halcyon.router;

import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.router.feed.FeedJobRunner;
import io.halcyon.router.feed.OrphanedExports;
import java.time.Duration;
import java.util.function.Consumer;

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
    Consumer<HistoryChange> history =
        change -> {
          var _ = cluster.operators().changeHistory(change, timeout);
        };
    FeedJobRunner.register(sessions.feeds(), sql.destinations(), history, context.clock());
    context.closers().push(OrphanedExports.start(sessions.feeds(), history)::close);
  }
}
