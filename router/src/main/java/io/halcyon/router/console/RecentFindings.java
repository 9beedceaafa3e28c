package io.halcyon.router.console;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.router.admin.Finding;
import io.halcyon.router.health.Audience;
import io.halcyon.router.health.SqlCheck;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs and caches a health check that needs SQL. The overview needs no authentication and must
/// load while SQL is slow, so only one run is in progress at a time and its findings are reused
/// briefly. Thread-safe.
final class RecentFindings {
  private static final long WAIT_MILLIS = 1_000;

  /// How long expired findings are still shown while their refresh is running.
  private static final Duration OVERDUE_MAX = Duration.ofSeconds(10);

  private record Result(List<Finding> findings, long endNanos) {}

  private final SqlCheck check;
  private final SqlCheck.Queries queries;
  private final PhysicalClock clock;
  private final Duration lifetime;
  private volatile @Nullable Result latest;
  private CompletableFuture<Boolean> run =
      CompletableFuture.completedFuture(true); // guarded by this

  RecentFindings(SqlCheck check, SqlCheck.Queries queries, PhysicalClock clock) {
    this.check = check;
    this.queries = queries;
    this.clock = clock;
    this.lifetime =
        switch (check) {
          case LOCKS -> Duration.ofSeconds(2);
          case REPLICATION, JOBS, USAGE -> Duration.ofSeconds(5);
          case INDEXES, LIMITS -> Duration.ofSeconds(30);
        };
  }

  /// Blocks for a second at most.
  synchronized List<Finding> get() {
    if (run.isDone() && within(lifetime) == null) {
      run = CompletableFuture.supplyAsync(this::refresh, Thread::startVirtualThread);
      var _ = run.copy().completeOnTimeout(false, WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
    }
    Result recent = within(lifetime.plus(OVERDUE_MAX));
    return recent == null ? check.notChecked("the query is still running") : recent.findings();
  }

  private boolean refresh() {
    latest = new Result(check.run(queries, Audience.PUBLIC), clock.monotonicNanos());
    return true;
  }

  private @Nullable Result within(Duration age) {
    Result result = latest;
    return result != null && clock.monotonicNanos() - result.endNanos() <= age.toNanos()
        ? result
        : null;
  }
}
