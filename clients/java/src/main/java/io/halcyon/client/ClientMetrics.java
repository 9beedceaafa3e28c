package io.halcyon.client;

import io.halcyon.core.failure.HalcyonException;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reports a client's calls and its SQL session pool to Micrometer, which the application provides.
/// No other class of the client needs that library.
///
/// ```java
/// new ClientMetrics(client).bindTo(registry);
/// ```
///
/// The meters cover all views of the client. Thread-safe.
public final class ClientMetrics implements MeterBinder {
  private final CallObservers calls;
  private final SqlPool pool;
  private final Tags tags;

  /// @param tags keys and values in turn, which distinguish several clients in one registry
  public ClientMetrics(HalcyonClient client, String... tags) {
    this.calls = client.observers();
    this.pool = client.sql().pool();
    this.tags = Tags.of(tags);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    calls.add(new CallTimers(registry, tags));
    Gauge.builder("halcyon.client.sql.sessions", pool, each -> each.usage().used())
        .description("Pooled SQL sessions")
        .tags(tags.and("state", "used"))
        .register(registry);
    Gauge.builder("halcyon.client.sql.sessions", pool, each -> each.usage().idle())
        .description("Pooled SQL sessions")
        .tags(tags.and("state", "idle"))
        .register(registry);
    Gauge.builder("halcyon.client.sql.waiters", pool, each -> each.usage().waiting())
        .description("SQL calls that wait for a session")
        .tags(tags)
        .register(registry);
    FunctionCounter.builder("halcyon.client.sql.opens", pool, each -> each.usage().opened())
        .description("SQL sessions that the pool has opened")
        .tags(tags)
        .register(registry);
  }

  /// A record, so that binding to a registry twice counts each call once.
  private record CallTimers(MeterRegistry registry, Tags tags) implements CallObservers.Observer {
    @Override
    public void onCall(CallObservers.Kind kind, long nanos, @Nullable Throwable thrown) {
      Timer.builder("halcyon.client.calls")
          .description("Calls, with their retries and waits")
          .tags(tags)
          .tags("kind", kind.name().toLowerCase(Locale.ROOT), "outcome", outcome(thrown))
          .register(registry)
          .record(nanos, TimeUnit.NANOSECONDS);
    }

    private static String outcome(@Nullable Throwable thrown) {
      if (thrown == null) {
        return "Success";
      }
      if (thrown instanceof HalcyonException failed) {
        return failed.failure().getClass().getSimpleName();
      }
      if (thrown instanceof SqlException) {
        return "SqlError";
      }
      return thrown instanceof CancellationException ? "Canceled" : "Exception";
    }
  }
}
