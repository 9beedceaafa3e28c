package io.halcyon.client;

import io.halcyon.client.rpc.SqlStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Connects a SQL session to the [RouterHealth] of its router. Only the thread that uses the
/// session may use it.
final class SqlFailover {
  private final RouterHealth health;
  private final int router;

  /// Whether the call that uses the session will be repeated if its router is lost; null for a
  /// dedicated session.
  private @Nullable BooleanSupplier repeatable;

  private boolean refused;

  SqlFailover(RouterHealth health, int router) {
    this.health = health;
    this.router = router;
  }

  /// Returns whether new work should go to another router.
  boolean isAvoided() {
    return health.isAvoided(router);
  }

  /// Lets the session give up a request that commits nothing if its router is lost.
  ///
  /// @param ofCall whether the call would then be repeated; asked on any thread
  void repeatableIf(BooleanSupplier ofCall) {
    repeatable = ofCall;
  }

  /// Waits, as [SqlStream#next] does, for a response to a request that commits nothing.
  SqlStream.@Nullable Item next(SqlStream stream, long timeoutNanos) throws InterruptedException {
    BooleanSupplier repeats = repeatable;
    long overdueNanos = health.overdueAfter().toNanos();
    if (repeats == null || health.count() == 1 || timeoutNanos <= overdueNanos) {
      return stream.next(timeoutNanos);
    }
    SqlStream.Item item = stream.next(overdueNanos);
    if (item != null) {
      return item;
    }
    CompletableFuture<Boolean> waited = new CompletableFuture<>();
    health.abandonIfLost(
        router,
        waited,
        () -> {
          // Once the wait is over, the session may have sent a commit.
          synchronized (waited) {
            if (!waited.isDone() && repeats.getAsBoolean()) {
              stream.cancel(RouterHealth.LOST);
            }
          }
        });
    try {
      return stream.next(timeoutNanos - overdueNanos);
    } finally {
      synchronized (waited) {
        waited.complete(true);
      }
    }
  }

  /// Records that the router has failed a request.
  void blameRouter() {
    health.suspect(router);
  }

  void onRequest() {
    refused = false;
  }

  /// Records that the router has refused the request with 57P03.
  ///
  /// @param undone whether the request is known to have committed nothing
  void onRefused(boolean undone) {
    blameRouter();
    refused = undone;
  }

  /// Returns whether the last request was refused, and is known to have committed nothing.
  boolean wasRefused() {
    return refused;
  }
}
