package io.halcyon.sql.monitor;

import io.halcyon.core.tenant.Tenant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/// The counters of one database and its objects at one router. Thread-safe.
public final class DatabaseCounters {
  private static final int PREDICATES_MAX = 1_000;

  private final int database;
  private final UsageTable usage;
  private final Counters own = new Counters();
  private final Map<Integer, Counters> objects = new ConcurrentHashMap<>();
  private final Map<ObjectKey, Counters> predicates = new ConcurrentHashMap<>();

  DatabaseCounters(int database, UsageTable usage) {
    this.database = database;
    this.usage = usage;
  }

  public TenantUsage usageOf(Tenant tenant) {
    return usage.of(tenant);
  }

  public Counters own() {
    return own;
  }

  /// @param object id of a table or an index
  public Counters of(int object) {
    Counters known = objects.get(object);
    return known != null ? known : objects.computeIfAbsent(object, _ -> new Counters());
  }

  /// Counts rows for an object and for the database.
  public void addRows(int object, Counter counter, long rows) {
    of(object).add(counter, rows);
    own.add(counter, rows);
  }

  /// Counts a sequential scan that an index on some columns could have avoided. When there are too
  /// many predicates, the one with the fewest rows read is evicted.
  public synchronized void addSelectiveScan(
      int table, List<Integer> columns, long read, long matched) {
    ObjectKey key = new ObjectKey(database, table, columns);
    if (predicates.size() >= PREDICATES_MAX && !predicates.containsKey(key)) {
      predicates.entrySet().stream()
          .min(Comparator.comparingLong(each -> each.getValue().get(Counter.ROWS_READ)))
          .ifPresent(least -> predicates.remove(least.getKey()));
    }
    Counters counters = predicates.computeIfAbsent(key, _ -> new Counters());
    counters.add(Counter.SCANS, 1);
    counters.add(Counter.ROWS_READ, read);
    counters.add(Counter.ROWS, matched);
  }

  void forEachObject(BiConsumer<ObjectKey, Counters> action) {
    objects.forEach((id, counters) -> action.accept(new ObjectKey(database, id), counters));
    predicates.forEach(action);
  }

  int size() {
    return 1 + objects.size();
  }

  /// @param object 0 for the database and all its objects
  void reset(int object, long nowMillis) {
    predicates.keySet().removeIf(key -> object == 0 || key.object() == object);
    if (object == 0) {
      objects.clear();
    }
    (object == 0 ? own : of(object)).reset(nowMillis);
  }

  void remove(ObjectKey key) {
    objects.remove(key.object());
    predicates.remove(key);
  }
}
