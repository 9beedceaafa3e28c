package io.halcyon.sql.monitor;

import io.halcyon.core.tenant.Tenant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The sums of some routers' counters. Not thread-safe.
public final class StatisticsReport {
  private final Map<StatementKey, Statement> statements = new HashMap<>();
  private final Map<ObjectKey, Counters> objects = new HashMap<>();
  private final Map<Tenant, Usage> tenants = new HashMap<>();
  private final List<String> missing = new ArrayList<>();
  private final long takenMillis;
  private long completeSinceMillis;
  private long evictions;

  /// @param text normalized
  public record Statement(String text, Counters counters) {}

  public StatisticsReport(long takenMillis) {
    this.takenMillis = takenMillis;
  }

  public void add(StatementKey key, String text, List<Long> values) {
    statements
        .computeIfAbsent(key, _ -> new Statement(text, new Counters()))
        .counters()
        .addAll(values);
  }

  public void add(ObjectKey key, List<Long> values) {
    objects.computeIfAbsent(key, _ -> new Counters()).addAll(values);
  }

  public void add(Tenant tenant, Usage usage) {
    tenants.merge(tenant, usage, Usage::plus);
  }

  public void addEvictions(long count) {
    evictions += count;
  }

  /// Records that counts from before a time may have been lost.
  public void incompleteBefore(long millis) {
    completeSinceMillis = Math.max(completeSinceMillis, millis);
  }

  /// Records a server whose counts are missing.
  public void lacks(String server) {
    missing.add(server);
    incompleteBefore(takenMillis);
  }

  public Map<StatementKey, Statement> statements() {
    return Map.copyOf(statements);
  }

  public Map<ObjectKey, Counters> objects() {
    return Map.copyOf(objects);
  }

  public Map<Tenant, Usage> tenants() {
    return Map.copyOf(tenants);
  }

  /// Returns zeros if nothing was counted.
  ///
  /// @param object id of a table or an index; 0 for the database
  public Counters of(int database, int object) {
    return Objects.requireNonNullElseGet(
        objects.get(new ObjectKey(database, object)), Counters::new);
  }

  public List<String> missing() {
    return List.copyOf(missing);
  }

  public long takenMillis() {
    return takenMillis;
  }

  /// Returns the time since which no router's counts were lost. The sums may include earlier
  /// counts.
  public long completeSinceMillis() {
    return completeSinceMillis;
  }

  public long evictions() {
    return evictions;
  }
}
