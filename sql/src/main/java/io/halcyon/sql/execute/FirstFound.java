package io.halcyon.sql.execute;

import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoublePredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Looks for the first few rows that meet conditions along an index that has their order. That ends
/// at once if such rows are frequent, and takes ages if they are rare or lie at the far end, which
/// no estimate tells. So it is given up once it has cost as much as to find and rank all of them
/// would: by the costs, never more than twice the better way is spent (the rule of ski rental;
/// Karlin et al. 1988; docs/internals/sql-execution.md#ordered-scans).
///
/// Owned by one thread.
final class FirstFound {
  /// So much is spent in any case: statistics may be of a time when the table was small.
  private static final double COST_MIN = 5_000;

  /// Rows are kept back while it may be given up; beyond so many bytes of them it is not.
  private static final long KEPT_BYTES_MAX = 1 << 20;

  private final Supplier<@Nullable AccessPath> others;
  private @Nullable AccessPath other;
  private boolean stays;
  private @Nullable AccessPath givenUpFor;

  private FirstFound(Supplier<@Nullable AccessPath> others) {
    this.others = others;
  }

  /// Returns the first rows in their order; more may come. Nothing is done until they are asked
  /// for.
  ///
  /// @param inOrder opens the rows, as {@link io.halcyon.sql.access.Tables#openWhile}
  /// @param others plans the best way to all of them; null if they must not be looked at twice
  /// @param ranked opens the first rows by that way
  static BatchSource open(
      int count,
      Function<DoublePredicate, BatchSource> inOrder,
      Supplier<@Nullable AccessPath> others,
      Function<AccessPath, BatchSource> ranked) {
    return Sources.lazily(() -> {
      FirstFound search = new FirstFound(others);
      BatchSource rows = inOrder.apply(search::goesOn);
      List<Batch> kept = search.first(rows, count);
      if (search.givenUpFor == null) {
        return Sources.concat(kept, rows);
      }
      rows.close();
      return ranked.apply(search.givenUpFor);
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

  private boolean goesOn(double cost) {
    if (stays || cost < COST_MIN) {
      return true;
    }
    AccessPath way = other == null ? others.get() : other;
    other = way;
    stays = way == null;
    if (way != null && cost >= way.costInAnyOrder()) {
      givenUpFor = way;
    }
    return givenUpFor == null;
  }
}
