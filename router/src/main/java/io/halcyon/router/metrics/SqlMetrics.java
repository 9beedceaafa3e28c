package io.halcyon.router.metrics;

import io.halcyon.core.failure.SqlState;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;

/// SQL connections and the errors sent over them. Thread-safe.
public final class SqlMetrics {
  /// A closed set, because `RAISE` lets users invent codes. Each series exists from the start, so
  /// that Prometheus sees the first error as an increase.
  private static final List<String> CLASSES =
      List.of(
          "08", "0A", "22", "23", "25", "28", "40", "42", "53", "54", "55", "57", "58", "P0", "XX");

  private final MeterRegistry registry;
  private final LongAdder unsampledErrors;
  private final Map<String, Counter> errors = new HashMap<>();
  private final Counter otherErrors;
  private final Counter refused;
  private final List<IntSupplier> connections = new CopyOnWriteArrayList<>();

  SqlMetrics(MeterRegistry registry, LongAdder unsampledErrors) {
    this.registry = registry;
    this.unsampledErrors = unsampledErrors;
    CLASSES.forEach(name -> errors.put(name, errorCounter(registry, name)));
    this.otherErrors = errorCounter(registry, "other");
    this.refused =
        Counter.builder("halcyon.router.sql.connections.refused")
            .description("SQL connections refused at the limit of the router or of a role")
            .register(registry);
  }

  private static Counter errorCounter(MeterRegistry registry, String errorClass) {
    return Counter.builder("halcyon.router.sql.errors")
        .description("Errors sent to SQL clients, by SQLSTATE class")
        .tag("class", errorClass)
        .register(registry);
  }

  /// Counts an error that is sent to a client.
  public void error(String sqlState) {
    errors.getOrDefault(sqlState.substring(0, 2), otherErrors).increment();
    unsampledErrors.increment();
    if (sqlState.equals(SqlState.TOO_MANY_CONNECTIONS)) {
      refused.increment();
    }
  }

  /// Registers the connection count of one protocol.
  public void watchConnections(String protocol, IntSupplier open, int limit) {
    connections.add(open);
    Gauge.builder("halcyon.router.sql.connections", open::getAsInt)
        .description("Open SQL connections")
        .tag("protocol", protocol)
        .register(registry);
    Gauge.builder("halcyon.router.sql.connections.limit", () -> limit)
        .description("Maximum number of SQL connections")
        .tag("protocol", protocol)
        .register(registry);
  }

  int connectionCount() {
    return connections.stream().mapToInt(IntSupplier::getAsInt).sum();
  }
}
