package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.load.RetryBudget;

/// Decides which of a client's retries draw on its {@link RetryBudget}: those after a timeout or
/// `Overloaded`, because they add to the load that caused them. Thread-safe.
final class ClientRetryBudget {
  private final RetryBudget budget = new RetryBudget();
  private final int routers;

  ClientRetryBudget(int routers) {
    this.routers = routers;
  }

  void onSuccess() {
    budget.onSuccess();
  }

  /// Returns the least time that a retry must wait. A call's first retry is free, and so are those
  /// that it needs to try every router, so the budget does not delay failover.
  ///
  /// @param attempts the attempts of the call so far
  long delayNanos(Failure failure, int attempts, long nowNanos) {
    boolean addsLoad =
        failure instanceof Failure.Overloaded || failure instanceof Failure.DeadlineExceeded;
    return addsLoad && attempts >= Math.max(2, routers) ? budget.acquire(nowNanos) : 0;
  }
}
