package io.halcyon.router.metrics;

import io.halcyon.core.failure.Failure;
import io.halcyon.proto.internal.v1.MetricSample;
import io.halcyon.router.dispatch.DispatchEvents;
import io.halcyon.router.dispatch.RetryCause;
import io.halcyon.router.kv.KvEvents;
import io.halcyon.router.kv.KvOperation;
import io.halcyon.router.txn.TransactionEvents;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/// The router's counters, timers and gauges, scraped as Prometheus text. Thread-safe.
public final class RouterMetrics implements KvEvents, DispatchEvents, AutoCloseable {
  private static final Duration LATENCY_MIN = Duration.ofNanos(100_000);
  private static final Duration LATENCY_MAX = Duration.ofSeconds(10);

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics collections = new JvmGcMetrics();
  private final Map<KvOperation, Timer> latency = new EnumMap<>(KvOperation.class);
  private final Map<KvOperation, Map<Class<?>, Counter>> failures =
      new EnumMap<>(KvOperation.class);
  private final Map<RetryCause, Counter> retries = new EnumMap<>(RetryCause.class);
  private final Counter leaderMisses =
      Counter.builder("halcyon.router.leader.misses")
          .description("Operations for whose shard no leader was known")
          .register(registry);
  private final Counter heldBack =
      Counter.builder("halcyon.router.writes.held.back")
          .description("Large writes queued behind others to the same node")
          .register(registry);

  private final Timer statements =
      timer("halcyon.router.sql.statement", "SQL statements, successful or not").register(registry);

  private final TransactionMetrics transactions = new TransactionMetrics(registry);
  private final LatencyHistogram unsampledLatencies = new LatencyHistogram();
  private final LongAdder unsampledErrors = new LongAdder();
  private final SqlMetrics sql = new SqlMetrics(registry, unsampledErrors);

  private volatile Runnable beforeScrape = () -> {};
  private volatile Runnable updateRelayedLinks = () -> {};

  public RouterMetrics() {
    for (KvOperation operation : KvOperation.values()) {
      latency.put(operation, timer(operation));
      failures.put(operation, new ConcurrentHashMap<>());
    }
    for (RetryCause cause : RetryCause.values()) {
      retries.put(
          cause,
          Counter.builder("halcyon.router.retries")
              .description("Retries of operations sent to nodes, by cause")
              .tag("cause", name(cause))
              .register(registry));
    }
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ClassLoaderMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    collections.bindTo(registry);
  }

  private Timer timer(KvOperation operation) {
    return timer("halcyon.router.operation", "Latency of successful operations")
        .tag("operation", name(operation))
        .register(registry);
  }

  private static Timer.Builder timer(String name, String description) {
    return Timer.builder(name)
        .description(description)
        .publishPercentileHistogram()
        .minimumExpectedValue(LATENCY_MIN)
        .maximumExpectedValue(LATENCY_MAX);
  }

  /// Records the duration of an SQL statement.
  public void statement(long nanos) {
    statements.record(nanos, TimeUnit.NANOSECONDS);
    unsampledLatencies.record(nanos);
  }

  public SqlMetrics sql() {
    return sql;
  }

  /// Registers the metrics of tenants. Called once.
  ///
  /// @param showsNames false to label databases and roles with their OIDs
  public TenantMetrics tenants(boolean showsNames) {
    return new TenantMetrics(registry, showsNames);
  }

  /// Registers a series for each node that the router reaches only through a relay. Called once.
  public void watchRelayedLinks(Supplier<List<Long>> nodes) {
    MultiGauge relayed =
        MultiGauge.builder("halcyon.router.link.relayed")
            .description("1 for each node that the router reaches only through another node")
            .register(registry);
    updateRelayedLinks =
        () ->
            relayed.register(
                nodes.get().stream()
                    .<MultiGauge.Row<?>>map(
                        node -> MultiGauge.Row.of(Tags.of("node_id", node.toString()), 1))
                    .toList());
  }

  /// Sets what updates the series whose labels depend on the data.
  public void beforeScrape(Runnable update) {
    beforeScrape = update;
  }

  /// Moves the load since the last call into a sample of the console's history.
  public void sample(MetricSample.Builder sample) {
    sample
        .addAllLatencyCounts(unsampledLatencies.drain())
        .setErrors(unsampledErrors.sumThenReset())
        .setConnections(sql.connectionCount());
  }

  /// Returns the listener that records transaction metrics.
  public TransactionEvents transactions() {
    return transactions;
  }

  /// Like {@link #gauge}, for a value that only grows.
  public void counter(String name, String description, DoubleSupplier value) {
    // The registry holds the supplier only weakly, but the function strongly.
    FunctionCounter.builder(name, value, _ -> value.getAsDouble())
        .description(description)
        .register(registry);
  }

  /// Registers a value that is read at each scrape.
  ///
  /// @param name dotted, starting with `halcyon.`
  public void gauge(String name, String description, DoubleSupplier value) {
    Gauge.builder(name, value::getAsDouble)
        .description(description)
        .strongReference(true)
        .register(registry);
  }

  @Override
  public void completed(KvOperation operation, long nanos) {
    unsampledLatencies.record(nanos);
    Timer timer = latency.get(operation);
    if (timer != null) {
      timer.record(nanos, TimeUnit.NANOSECONDS);
    }
  }

  @Override
  public void failed(KvOperation operation, Failure failure, long nanos) {
    unsampledLatencies.record(nanos);
    unsampledErrors.increment();
    Map<Class<?>, Counter> counters = failures.get(operation);
    if (counters != null) {
      counters
          .computeIfAbsent(failure.getClass(), kind -> failureCounter(operation, kind))
          .increment();
    }
  }

  private Counter failureCounter(KvOperation operation, Class<?> kind) {
    return Counter.builder("halcyon.router.failures")
        .description("Failed operations, by kind of failure")
        .tag("operation", name(operation))
        .tag("kind", kind.getSimpleName())
        .register(registry);
  }

  @Override
  public void retried(RetryCause cause) {
    Counter counter = retries.get(cause);
    if (counter != null) {
      counter.increment();
    }
  }

  @Override
  public void leaderMissed() {
    leaderMisses.increment();
  }

  @Override
  public void largeWriteQueued() {
    heldBack.increment();
  }

  /// Returns everything in the Prometheus text format.
  public String scrape() {
    beforeScrape.run();
    updateRelayedLinks.run();
    return registry.scrape();
  }

  @Override
  public void close() {
    collections.close();
    registry.close();
  }

  private static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
