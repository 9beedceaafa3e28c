package io.halcyon.router.metrics;

import io.halcyon.core.tenant.Tenant;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Limit;
import io.halcyon.sql.catalog.Limits;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.store.StoredBytes;
import io.halcyon.sql.monitor.Usage;
import io.halcyon.sql.monitor.UsageTable.Interval;
import io.halcyon.sql.monitor.Work;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The usage of a router's largest tenants, and of all others together. Thread-safe.
///
/// A tenant's work goes to its own series while it has one, and otherwise to `other`. No count ever
/// moves between series, so rates stay right when the largest tenants change.
public final class TenantMetrics {
  private static final String PREFIX = "halcyon.router.tenant.";
  private static final String OTHER = "other";
  private static final double NANOS_PER_SECOND = 1e9;

  private final MeterRegistry registry;
  private final boolean showsNames;
  private final TopTenants top = new TopTenants(); // guarded by this
  private final Map<Tenant, Series> series = new HashMap<>(); // guarded by this
  private final Series other;
  private final MultiGauge stored;
  private volatile double storedLimitRatio = Double.NaN;

  /// The meters of one label set.
  private final class Series {
    final Tags tags;
    final List<Meter> meters = new ArrayList<>();
    volatile Work work = Work.NONE;
    volatile Usage.Space space = Usage.Space.NONE;

    Series(Tags tags) {
      this.tags = tags;
      counter("statements", "Statements and key-value calls", each -> each.work.statements());
      counter("failures", "Statements and key-value calls that failed", each -> each.work.failed());
      counter("busy.seconds", "Time of statements", each -> each.work.nanos() / NANOS_PER_SECOND);
      counter("rows.read", "Rows and keys read", each -> each.work.rowsRead());
      counter("rows.written", "Rows and keys written", each -> each.work.rowsWritten());
      counter("spill.written.bytes", "Bytes spilled", each -> each.work.spilledBytes());
      gauge("memory.bytes", "Bytes held in memory pools", each -> each.space.memoryBytes());
      gauge("temp.bytes", "Bytes of temporary files", each -> each.space.temporaryBytes());
    }

    private void counter(String name, String description, ToDoubleFunction<Series> value) {
      meters.add(
          FunctionCounter.builder(PREFIX + name, this, value)
              .description(description)
              .tags(tags)
              .register(registry));
    }

    private void gauge(String name, String description, ToDoubleFunction<Series> value) {
      meters.add(
          Gauge.builder(PREFIX + name, this, value)
              .description(description)
              .tags(tags)
              .register(registry));
    }
  }

  /// @param showsNames false to label databases and roles with their OIDs, because metrics need no
  ///   login
  TenantMetrics(MeterRegistry registry, boolean showsNames) {
    this.registry = registry;
    this.showsNames = showsNames;
    this.other = new Series(Tags.of("tenant", OTHER, "database", "", "role", ""));
    this.stored =
        MultiGauge.builder(PREFIX + "stored.bytes")
            .description("Bytes of the largest databases, in one replica")
            .register(registry);
    Gauge.builder(PREFIX + "stored.limit.ratio", () -> storedLimitRatio)
        .description("Greatest share of its limit that a database or role stores")
        .register(registry);
  }

  /// Adds a sample of all tenants.
  public synchronized void add(Map<Tenant, Interval> sample, CatalogSnapshot catalog) {
    Set<Tenant> chosen = top.update(sample, tenant -> tags(tenant, catalog) != null);
    series
        .entrySet()
        .removeIf(each -> {
          boolean ends =
              !chosen.contains(each.getKey())
                  || !each.getValue().tags.equals(tags(each.getKey(), catalog));
          if (ends) {
            each.getValue().meters.forEach(registry::remove);
          }
          return ends;
        });
    Work rest = other.work;
    Usage.Space restSpace = Usage.Space.NONE;
    for (Map.Entry<Tenant, Interval> each : sample.entrySet()) {
      Interval interval = each.getValue();
      if (chosen.contains(each.getKey())) {
        Series own =
            series.computeIfAbsent(
                each.getKey(), tenant -> new Series(Objects.requireNonNull(tags(tenant, catalog))));
        own.work = own.work.plus(interval.work());
        own.space = interval.space();
      } else {
        rest = rest.plus(interval.work());
        restSpace = restSpace.plus(interval.space());
      }
    }
    other.work = rest;
    other.space = restSpace;
  }

  /// Replaces the sizes of the databases.
  ///
  /// @param sizes null if they are unknown
  public synchronized void setStored(@Nullable StoredBytes sizes, CatalogSnapshot catalog) {
    List<MultiGauge.Row<?>> rows = new ArrayList<>();
    double rest = sizes == null ? Double.NaN : 0;
    if (sizes != null) {
      for (Map.Entry<Integer, Long> each :
          sizes.byDatabase().entrySet().stream()
              .sorted(Map.Entry.<Integer, Long>comparingByValue().reversed())
              .toList()) {
        String database = databaseLabel(each.getKey(), catalog);
        if (database != null && rows.size() < TopTenants.COUNT) {
          Tags tags = Tags.of("tenant", each.getKey().toString(), "database", database);
          rows.add(MultiGauge.Row.of(tags, each.getValue()));
        } else {
          rest += each.getValue();
        }
      }
    }
    rows.add(MultiGauge.Row.of(Tags.of("tenant", OTHER, "database", ""), rest));
    stored.register(rows, true);
    storedLimitRatio = sizes == null ? Double.NaN : greatestLimitRatio(sizes, catalog);
  }

  private static double greatestLimitRatio(StoredBytes sizes, CatalogSnapshot catalog) {
    return Stream.of(sizes.byDatabase(), sizes.byOwner())
        .flatMap(each -> each.entrySet().stream())
        .mapToDouble(each -> {
          long limit = Limits.of(catalog.find(each.getKey())).get(Limit.STORED_BYTES);
          return limit == Limit.NONE ? 0 : (double) each.getValue() / Math.max(1, limit);
        })
        .max()
        .orElse(0);
  }

  /// Returns null if the tenant's database or role does not exist.
  private @Nullable Tags tags(Tenant tenant, CatalogSnapshot catalog) {
    String database = tenant.database() == 0 ? "" : databaseLabel(tenant.database(), catalog);
    String role = tenant.role() == 0 ? "" : roleLabel(tenant.role(), catalog);
    return database == null || role == null
        ? null
        : Tags.of(
            "tenant", tenant.database() + "/" + tenant.role(), "database", database, "role", role);
  }

  private @Nullable String databaseLabel(int id, CatalogSnapshot catalog) {
    return catalog.find(id) instanceof DatabaseDescriptor found ? label(id, found.name()) : null;
  }

  private @Nullable String roleLabel(int id, CatalogSnapshot catalog) {
    return catalog.find(id) instanceof RoleDescriptor found ? label(id, found.name()) : null;
  }

  private String label(int id, String name) {
    return showsNames ? name : Integer.toString(id);
  }
}
