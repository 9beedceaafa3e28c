package io.halcyon.sql.engine.maintenance;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.transaction.ModificationCounts;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/// Chooses the tables to analyze, although each router counts only its own modifications
/// (docs/internals/optimizer.md#automatic-analysis). Thread-safe.
public final class AutoAnalyzer {
  /// As PostgreSQL's `autovacuum_analyze_threshold` and `autovacuum_analyze_scale_factor`.
  private static final long CHANGES_MIN = 50;

  private static final double CHANGED_SHARE = 0.1;

  private final CatalogCache catalogs;
  private final StatisticsCache statistics;
  private final ModificationCounts modifications;
  private final AnalyzeRunner analyzer;
  private final IntSupplier routers;
  private final RandomGenerator random;

  /// The version of the statistics at the end of the last pass. Guarded by this.
  private long version;

  /// @param routers supplies the number of routers, including this one
  public AutoAnalyzer(
      CatalogCache catalogs,
      StatisticsCache statistics,
      ModificationCounts modifications,
      AnalyzeRunner analyzer,
      IntSupplier routers,
      RandomGenerator random) {
    this.catalogs = catalogs;
    this.statistics = statistics;
    this.modifications = modifications;
    this.analyzer = analyzer;
    this.routers = routers;
    this.random = random;
  }

  /// Analyzes the tables that have changed enough to affect plans, and forgets dropped ones.
  ///
  /// @return the number of tables analyzed
  synchronized int analyzeChanged() {
    // Both come before the catalog, so that no new table is taken for a dropped one.
    Map<Integer, ModificationCounts.Count> counts = modifications.review();
    analyzer.removeOfDroppedTables();
    CatalogSnapshot catalog = catalogs.current();
    int routerCount = routers.getAsInt();
    int analyzed = 0;
    for (Map.Entry<Integer, ModificationCounts.Count> each : counts.entrySet()) {
      int table = each.getKey();
      if (catalog.find(table) == null) {
        modifications.reset(table);
      } else if (routerCount > 1 && statistics.hasChangedSince(table, version)) {
        // That analysis covers what the last pass saw. The rest waits for the next pass.
        modifications.subtract(table, each.getValue().seen());
      } else if (isDue(table, each.getValue(), routerCount)) {
        modifications.reset(table);
        analyzer.run(table);
        analyzed++;
      }
    }
    version = statistics.version();
    return analyzed;
  }

  /// Beside other routers, each modification is also a chance to analyze. The chances of all
  /// routers add up to about one analysis for each threshold, however the writes are distributed.
  private boolean isDue(int table, ModificationCounts.Count count, int routerCount) {
    TableStatistics known = statistics.of(table);
    double threshold = CHANGES_MIN + CHANGED_SHARE * (known == null ? 0 : known.rows());
    double chance = (1 - 1.0 / routerCount) * (count.rows() - count.seen()) / threshold;
    return count.rows() > threshold || (count.rows() > CHANGES_MIN && random.nextDouble() < chance);
  }
}
