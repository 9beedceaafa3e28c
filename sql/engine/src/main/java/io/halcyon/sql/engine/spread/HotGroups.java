package io.halcyon.sql.engine.spread;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.Counters;
import io.halcyon.sql.monitor.DatabaseCounters;
import io.halcyon.sql.monitor.LocalStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/// Follows the colocation groups that stay hot, and attributes their load to tables. Nodes count
/// requests only by group, so this router's statistics serve as a sample. Owned by one thread.
final class HotGroups {
  /// How many checks after the first must find a group hot.
  static final int CHECKS = 4;

  /// A group that has stayed hot.
  ///
  /// @param keyShares see {@link SpreadPolicy.Table#keyShare}, by table
  record Hot(GroupLoad load, Map<Integer, Double> keyShares) {}

  private record Accesses(long byKey, long all) {
    static final Accesses NONE = new Accesses(0, 0);
  }

  private record Streak(int checks, Map<Integer, Accesses> atStart) {}

  private final LocalStatistics statistics;
  private Map<Integer, Streak> streaks = Map.of();

  HotGroups(LocalStatistics statistics) {
    this.statistics = statistics;
  }

  /// Takes one check's hot groups, and returns those that have stayed so. A streak also ends when a
  /// table leaves the group, because the load is then another.
  ///
  /// @param tables returns the tables of a group
  Map<Integer, Hot> update(
      List<GroupLoad> hot, CatalogSnapshot catalog, IntFunction<List<TableDescriptor>> tables) {
    Map<Integer, Streak> next = new HashMap<>();
    Map<Integer, Hot> lasting = new HashMap<>();
    for (GroupLoad load : hot) {
      Map<Integer, Accesses> now = new HashMap<>();
      tables.apply(load.group()).forEach(table -> now.put(table.id(), accesses(table, catalog)));
      Streak old = streaks.get(load.group());
      Streak streak =
          old == null || !now.keySet().containsAll(old.atStart().keySet())
              ? new Streak(0, now)
              : new Streak(old.checks() + 1, old.atStart());
      next.put(load.group(), streak);
      if (streak.checks() >= CHECKS) {
        lasting.put(load.group(), new Hot(load, shares(streak.atStart(), now)));
      }
    }
    streaks = next;
    return lasting;
  }

  private static Map<Integer, Double> shares(
      Map<Integer, Accesses> before, Map<Integer, Accesses> after) {
    Map<Integer, Double> shares = new HashMap<>();
    long all = 0;
    for (Map.Entry<Integer, Accesses> table : after.entrySet()) {
      Accesses earlier = before.getOrDefault(table.getKey(), Accesses.NONE);
      // Counters may have been reset.
      all += Math.max(0, table.getValue().all() - earlier.all());
      shares.put(table.getKey(), (double) Math.max(0, table.getValue().byKey() - earlier.byKey()));
    }
    double total = Math.max(1, all);
    shares.replaceAll((_, byKey) -> byKey / total);
    return shares;
  }

  /// Scans of a unique index count as reads by key, less the rows beyond one for each.
  private Accesses accesses(TableDescriptor table, CatalogSnapshot catalog) {
    DatabaseCounters counters = statistics.database(catalog.databaseOf(table));
    if (counters == null) {
      return Accesses.NONE;
    }
    Counters own = counters.of(table.id());
    long byKey = own.get(Counter.INSERTED) + own.get(Counter.UPDATED) + own.get(Counter.DELETED);
    long all = byKey + own.get(Counter.SCANS);
    for (IndexDescriptor index : table.indexes()) {
      long scans = counters.of(index.id()).get(Counter.SCANS);
      long rows = counters.of(index.id()).get(Counter.ROWS_READ);
      all += scans;
      byKey += index.unique() ? Math.clamp(2 * scans - rows, 0, scans) : 0;
    }
    return new Accesses(byKey, all);
  }
}
