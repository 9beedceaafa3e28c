package io.halcyon.sql.monitor;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.tenant.Tenant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// The usage of all tenants at one router. Thread-safe.
///
/// Beyond {@link #TENANTS_MAX}, each sample evicts the tenants without sessions that have been idle
/// the longest.
public final class UsageTable {
  static final int TENANTS_MAX = 10_000;

  /// Rates cover the time since the oldest of this many samples.
  static final int SAMPLES_MAX = 3;

  private static final double NANOS_PER_MINUTE = 60e9;

  /// Keeps the first statements after a start from giving enormous rates.
  private static final long WINDOW_NANOS_MIN = 1_000_000_000;

  private final PhysicalClock clock;
  private final Map<Tenant, TenantUsage> tenants = new ConcurrentHashMap<>();
  private final Deque<Long> sampledNanos = new ArrayDeque<>(); // guarded by this
  private volatile Supplier<Map<Tenant, Usage.Space>> space = Map::of;
  private volatile long evictedMillis;
  private volatile boolean enabled = true;

  /// A tenant's work between two samples, and its space at the second.
  public record Interval(Work work, Usage.Space space) {}

  UsageTable(PhysicalClock clock) {
    this.clock = clock;
    sampledNanos.add(clock.monotonicNanos());
  }

  void disable() {
    enabled = false;
  }

  /// Sets the source of the tenants' memory and temporary files. It must not block.
  public void measureSpaceWith(Supplier<Map<Tenant, Usage.Space>> source) {
    space = source;
  }

  /// Returns a tenant's counters. Only a tenant with an open session may keep them.
  public TenantUsage of(Tenant tenant) {
    TenantUsage known = tenants.get(tenant);
    if (known != null) {
      return known;
    }
    return isCounted(tenant)
        ? tenants.computeIfAbsent(tenant, _ -> new TenantUsage(evictedMillis))
        : TenantUsage.UNREPORTED;
  }

  private boolean isCounted(Tenant tenant) {
    return enabled && !tenant.equals(Tenant.SYSTEM);
  }

  /// Returns the stopwatch of a new session. The tenant is not evicted until it is closed.
  public TenantUsage.Stopwatch openSession(Tenant tenant) {
    while (true) {
      TenantUsage usage = of(tenant);
      TenantUsage.Stopwatch stopwatch = usage.openSession();
      // Unlike a lookup, this waits for an eviction that has missed the new session.
      if (!isCounted(tenant) || usage.equals(tenants.computeIfPresent(tenant, (_, now) -> now))) {
        return stopwatch;
      }
    }
  }

  /// Takes a sample for the rates, and returns what each tenant has done since the previous one.
  /// Called every few seconds.
  public synchronized Map<Tenant, Interval> sample() {
    Map<Tenant, Usage.Space> used = space();
    long now = clock.monotonicNanos();
    if (sampledNanos.size() == SAMPLES_MAX) {
      sampledNanos.removeFirst();
    }
    sampledNanos.addLast(now);
    Map<Tenant, Interval> intervals = new HashMap<>();
    tenants.forEach((tenant, usage) ->
        intervals.put(
            tenant, new Interval(usage.sample(now), used.getOrDefault(tenant, Usage.Space.NONE))));
    evictExcess();
    return intervals;
  }

  private Map<Tenant, Usage.Space> space() {
    Map<Tenant, Usage.Space> used = space.get();
    // A job can hold memory for a tenant that has run no statement here.
    used.keySet().forEach(this::of);
    return used;
  }

  private void evictExcess() {
    int excess = tenants.size() - TENANTS_MAX;
    if (excess > 0) {
      evictedMillis = clock.millis();
      tenants.entrySet().stream()
          .filter(each -> !each.getValue().hasSessions())
          .sorted(Comparator.comparingLong(each -> -each.getValue().idleSamples()))
          .limit(excess)
          .map(Map.Entry::getKey)
          .forEach(this::removeUnlessInUse);
    }
  }

  void removeUnlessInUse(Tenant tenant) {
    tenants.computeIfPresent(tenant, (_, usage) -> usage.hasSessions() ? usage : null);
  }

  synchronized void addTo(StatisticsReport report) {
    Map<Tenant, Usage.Space> used = space();
    long now = clock.monotonicNanos();
    double minutes = Math.max(WINDOW_NANOS_MIN, now - sampledNanos.getFirst()) / NANOS_PER_MINUTE;
    tenants.forEach((tenant, usage) ->
        report.add(tenant, usage.usage(now, minutes, used.getOrDefault(tenant, Usage.Space.NONE))));
  }

  void reset(int database) {
    tenants.forEach((tenant, usage) -> {
      if (tenant.database() == database) {
        usage.reset(clock.monotonicNanos(), clock.millis());
      }
    });
  }

  List<Tenant> tenants() {
    return List.copyOf(tenants.keySet());
  }

  int size() {
    return tenants.size();
  }
}
