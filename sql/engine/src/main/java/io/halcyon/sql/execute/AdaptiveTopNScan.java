package io.halcyon.sql.execute;

import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoublePredicate;
import java.util.function.Function;
import java.util.function.Supplier;

/// Looks for the first matching rows along an ordered index, and gives up once that has cost as
/// much as ranking all of them would. So it never spends more than twice the better plan (ski
/// rental; Karlin et al. 1988; docs/internals/sql-execution.md#ordered-scans). Owned by one thread.
final class AdaptiveTopNScan {
  /// So much is spent in any case: statistics may be of a time when the table was small.
  private static final double COST_MIN = 5_000;

  /// Rows are held back while it may give up; beyond so many bytes of them it does not.
  private static final long KEPT_BYTES_MAX = 1 << 20;

  private boolean stays;
  private boolean givenUp;

  private AdaptiveTopNScan() {}

  /// Returns the first rows in order; more may follow. Nothing is read until they are asked for.
  ///
  /// @param inOrder opens the rows, as {@link io.halcyon.sql.access.Tables#openWhile}
  static BatchSource open(
      int count,
      double fallbackCost,
      Function<DoublePredicate, BatchSource> inOrder,
      Supplier<BatchSource> fallback) {
    return Sources.lazily(() -> {
      AdaptiveTopNScan scan = new AdaptiveTopNScan();
      BatchSource rows =
          inOrder.apply(cost -> {
            scan.givenUp |= !scan.stays && cost >= Math.max(COST_MIN, fallbackCost);
            return !scan.givenUp;
          });
      List<Batch> kept = scan.first(rows, count);
      if (!scan.givenUp) {
        return Sources.concat(kept, rows);
      }
      rows.close();
      return fallback.get();
    });
  }

  private List<Batch> first(BatchSource rows, int count) {
    List<Batch> kept = new ArrayList<>();
    long bytes = 0;
    for (int found = 0; found < count && bytes <= KEPT_BYTES_MAX; ) {
      Batch batch = rows.next();
      if (batch == null) {
        break;
      }
      kept.add(batch);
      found += batch.size();
      bytes += found < count ? Footprint.of(batch) : 0;
    }
    stays = true;
    return kept;
  }
}
