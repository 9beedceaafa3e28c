package io.halcyon.router.console;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.rpc.http.HttpPage;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A JSON document that is collected from the cluster on demand and cached briefly. Concurrent
/// requests share one collection. Thread-safe.
final class CachedPage implements Supplier<HttpPage> {
  private static final long WAIT_SECONDS_MAX = 12;
  private static final HttpPage LATE =
      HttpPage.text(503, "The cluster has not answered within " + WAIT_SECONDS_MAX + " s.\n");

  private final PhysicalClock clock;
  private final Duration lifetime;
  private final Supplier<String> json;
  private @Nullable CompletableFuture<HttpPage> latest; // guarded by this
  private volatile long gatheredNanos;

  CachedPage(PhysicalClock clock, Duration lifetime, Supplier<String> json) {
    this.clock = clock;
    this.lifetime = lifetime;
    this.json = json;
  }

  @Override
  public HttpPage get() {
    return current().copy().completeOnTimeout(LATE, WAIT_SECONDS_MAX, TimeUnit.SECONDS).join();
  }

  private synchronized CompletableFuture<HttpPage> current() {
    if (latest == null
        || (latest.isDone() && clock.monotonicNanos() - gatheredNanos > lifetime.toNanos())) {
      latest = CompletableFuture.supplyAsync(this::gather, Thread::startVirtualThread);
    }
    return latest;
  }

  private HttpPage gather() {
    try {
      return HttpPage.json(json.get());
    } catch (SqlError | HalcyonException e) {
      return HttpPage.text(503, e.getMessage() + "\n");
    } finally {
      gatheredNanos = clock.monotonicNanos();
    }
  }
}
