package io.halcyon.sql.execute.operator;

import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoublePredicate;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// Scans an ordered index for the first matching rows, and falls back to a top-N over all rows once
/// the scan has cost as much as that plan would. It therefore never costs more than twice the
/// better plan (ski rental; Karlin et al. 1988; docs/internals/sql-execution.md#ordered-scans).
/// Owned by one thread.
public final class AdaptiveTopNScan {
  /// The scan may always spend this much, because the statistics may date from when the table was
  /// small.
  private static final double COST_MIN = 5_000;

  /// Rows are buffered while a fallback is still possible. Beyond this many bytes, the scan no
  /// longer falls back.
  private static final long BUFFERED_BYTES_MAX = 1 << 20;

  private boolean fallbackDisabled;
  private boolean fellBack;
  private double limit = Double.NaN;

  private AdaptiveTopNScan() {}

  /// Returns the first rows in order; more may follow. Nothing is read until the first batch is
  /// requested.
  ///
  /// @param fallbackCost is asked only if the scan turns out to be long
  /// @param inOrder opens the ordered scan, as {@link io.halcyon.sql.access.Tables#openWhile} does
  public static BatchSource open(
      int count,
      DoubleSupplier fallbackCost,
      Function<DoublePredicate, BatchSource> inOrder,
      Supplier<BatchSource> fallback) {
    return BatchSources.lazily(() -> {
      AdaptiveTopNScan scan = new AdaptiveTopNScan();
      BatchSource rows =
          inOrder.apply(cost -> {
            scan.fellBack |= !scan.fallbackDisabled && scan.isTooCostly(cost, fallbackCost);
            return !scan.fellBack;
          });
      List<Batch> kept = scan.first(rows, count);
      if (!scan.fellBack) {
        return BatchSources.concat(kept, rows);
      }
      rows.close();
      return fallback.get();
    });
  }

  /// Returns the test of whether an ordered scan that has cost so much should continue.
  public static DoublePredicate whileCheaper(DoubleSupplier fallbackCost) {
    AdaptiveTopNScan scan = new AdaptiveTopNScan();
    return cost -> !scan.isTooCostly(cost, fallbackCost);
  }

  private boolean isTooCostly(double cost, DoubleSupplier fallbackCost) {
    return cost >= COST_MIN && cost >= limit(fallbackCost);
  }

  private double limit(DoubleSupplier fallbackCost) {
    limit = Double.isNaN(limit) ? fallbackCost.getAsDouble() : limit;
    return limit;
  }

  private List<Batch> first(BatchSource rows, int count) {
    List<Batch> kept = new ArrayList<>();
    long bytes = 0;
    for (int found = 0; found < count && bytes <= BUFFERED_BYTES_MAX; ) {
      Batch batch = rows.next();
      if (batch == null) {
        break;
      }
      kept.add(batch);
      found += batch.size();
      bytes += found < count ? SizeEstimator.of(batch) : 0;
    }
    fallbackDisabled = true;
    return kept;
  }
}
