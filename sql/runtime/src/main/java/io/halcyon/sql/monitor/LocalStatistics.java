package io.halcyon.sql.monitor;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.tenant.Tenant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// All counters of one router (docs/internals/read-write-path.md#cumulative-statistics).
/// Thread-safe.
public final class LocalStatistics implements StatisticsSource {
  private static final int UNPRUNED_MAX = 1_000;

  private final PhysicalClock clock;
  private final long startedMillis;
  private final StatementTable statements = new StatementTable();
  private final Map<Integer, DatabaseCounters> databases = new ConcurrentHashMap<>();
  private final UsageTable usage;
  private volatile boolean enabled = true;
  private volatile int sizeAfterPruning;

  public LocalStatistics(PhysicalClock clock) {
    this.clock = clock;
    this.startedMillis = clock.millis();
    this.usage = new UsageTable(clock);
  }

  /// Switches counting off. Called before the first session.
  public void disable() {
    enabled = false;
    usage.disable();
  }

  public UsageTable usage() {
    return usage;
  }

  public PhysicalClock clock() {
    return clock;
  }

  @Override
  public long startedMillis() {
    return startedMillis;
  }

  /// Returns null if counting is off.
  public @Nullable DatabaseCounters database(int id) {
    return enabled ? databases.computeIfAbsent(id, _ -> new DatabaseCounters(id, usage)) : null;
  }

  /// Returns the sum of some counters over all databases.
  public long total(List<Counter> counters) {
    long total = 0;
    for (DatabaseCounters database : databases.values()) {
      total += counters.stream().mapToLong(database.own()::get).sum();
    }
    return total;
  }

  public Counters statement(String user, int role, int database, StatementText text) {
    return statements.of(new StatementKey(user, role, database, text.fingerprint()), text);
  }

  @Override
  public StatisticsReport report(Scope scope, int database) {
    StatisticsReport report = new StatisticsReport(clock.millis());
    report.incompleteBefore(startedMillis);
    if (!enabled) {
      report.lacks("a router with router.sql.statistics=false");
    } else if (scope == Scope.STATEMENTS) {
      statements.addTo(report);
    } else if (scope == Scope.USAGE) {
      usage.addTo(report);
    } else {
      databases.forEach((id, counters) -> {
        report.add(new ObjectKey(id, 0), counters.own().toList());
        if (scope == Scope.OBJECTS && (database == 0 || database == id)) {
          counters.forEachObject((key, each) -> report.add(key, each.toList()));
        }
      });
    }
    return report;
  }

  @Override
  public List<String> resetStatements(StatementKey pattern) {
    statements.reset(pattern, clock.millis());
    return List.of();
  }

  @Override
  public List<String> resetObject(int database, int object) {
    if (object == 0) {
      usage.reset(database);
    }
    DatabaseCounters counters = database == 0 ? null : database(database);
    if (counters != null) {
      counters.reset(object, clock.millis());
    }
    return List.of();
  }

  /// Removes the counters of dropped objects and roles, if the number of counters has doubled since
  /// the last pruning.
  ///
  /// @param catalog reads which ids exist now
  public void prune(Supplier<IntPredicate> catalog) {
    if (size() <= Math.max(UNPRUNED_MAX, 2 * sizeAfterPruning)) {
      return;
    }
    // List the keys before reading the catalog, so that newer objects are not removed.
    Set<ObjectKey> keys = report(Scope.OBJECTS, 0).objects().keySet();
    List<Tenant> tenants = usage.tenants();
    IntPredicate exists = catalog.get();
    for (Tenant tenant : tenants) {
      if (!IntStream.of(tenant.database(), tenant.role()).filter(id -> id != 0).allMatch(exists)) {
        usage.removeUnlessInUse(tenant);
      }
    }
    for (ObjectKey key : keys) {
      DatabaseCounters counters = databases.get(key.database());
      if (!exists.test(key.database())) {
        databases.remove(key.database());
      } else if (counters != null && key.object() != 0 && !exists.test(key.object())) {
        counters.remove(key);
      }
    }
    sizeAfterPruning = size();
  }

  private int size() {
    return usage.size() + databases.values().stream().mapToInt(DatabaseCounters::size).sum();
  }
}
