package io.halcyon.sql.statistics;

import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.ColumnStatistics;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Order;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A bounded random sample of a table's rows, taken in one pass, from which column statistics are
/// computed. Owned by one thread.
///
/// Algorithm: R in Vitter, *Random Sampling with a Reservoir*, 1985.
public final class Sample {
  /// PostgreSQL's sample size: 300 rows for each of 100 histogram buckets (Chaudhuri et al.,
  /// *Random sampling for histogram construction: how much is enough?*, 1998).
  public static final int ROWS_MAX = 30_000;

  private static final int VALUES_MAX = 100;
  // Longer values are left out of the statistics, because they cost more than they help.
  private static final int CHARS_MAX = 256;

  /// A larger value is not retained and counts as distinct from all others, as in PostgreSQL.
  private static final int VALUE_BYTES_MAX = 2_048;

  /// The placeholder for a value larger than {@link #VALUE_BYTES_MAX}.
  private static final Object WIDE = new Object();

  /// The sample shrinks to stay within this size, because tables are analyzed automatically.
  private static final long BYTES_MAX = ValueLimit.BYTES_MAX / 2;

  private final RandomGenerator random;
  private final List<@Nullable Object[]> rows = new ArrayList<>();
  private int rowsMax = ROWS_MAX;
  private long bytes;
  private long seen;

  public Sample(RandomGenerator random) {
    this.random = random;
  }

  /// Offers a batch of rows to the sample.
  public void add(Batch batch) {
    for (int row = 0; row < batch.size(); row++) {
      seen++;
      if (rows.size() < rowsMax) {
        rows.add(kept(batch.row(row)));
      } else {
        long slot = random.nextLong(seen);
        if (slot < rowsMax) {
          bytes -= SizeEstimator.of(rows.set((int) slot, kept(batch.row(row))));
        }
      }
      while (bytes > BYTES_MAX && rows.size() > 1) {
        // Evicting a random row leaves a random sample.
        Collections.swap(rows, random.nextInt(rows.size()), rows.size() - 1);
        bytes -= SizeEstimator.of(rows.removeLast());
        rowsMax = rows.size();
      }
    }
  }

  private @Nullable Object[] kept(@Nullable Object[] row) {
    Arrays.setAll(row, i -> SizeEstimator.ofValue(row[i]) > VALUE_BYTES_MAX ? WIDE : row[i]);
    bytes += SizeEstimator.of(row);
    return row;
  }

  /// Declares that the added rows were themselves a random sample of `population` rows.
  public void drawnFrom(long population) {
    seen = population;
  }

  /// Returns the number of rows that the sample represents.
  public long seen() {
    return seen;
  }

  /// Computes the statistics of a column.
  ///
  /// @param index the column's position in the sampled rows
  public ColumnStatistics column(int index, RelationDescriptor.Column column) {
    SqlType type = column.type();
    List<Object> values = new ArrayList<>();
    for (@Nullable Object[] row : rows) {
      Object value = row[index];
      if (value != null) {
        values.add(value);
      }
    }
    double nullFraction = rows.isEmpty() ? 0 : 1 - (double) values.size() / rows.size();
    if (!Order.exists(type)) {
      return new ColumnStatistics(type, nullFraction, 0, List.of(), List.of(), List.of());
    }
    int present = values.size();
    values.removeIf(WIDE::equals);
    // Statistics are stored without a collation, so that they outlive its version.
    Comparator<Object> order = Order.of(type.collated(null));
    values.sort(order);
    List<Run> runs = runs(values, order);
    double distinct = distinct(runs, present - values.size(), present, seen * (1 - nullFraction));
    List<Run> common =
        common(runs, values.size(), distinct).stream()
            .filter(run -> isShort(type, values.get(run.start())))
            .toList();
    List<Double> frequencies =
        common.stream().map(run -> (double) run.length() / rows.size()).toList();
    return new ColumnStatistics(
        type,
        nullFraction,
        distinct,
        common.stream().map(run -> values.get(run.start())).toList(),
        frequencies,
        histogram(values, runs, common, type));
  }

  /// A run of equal values in the sorted sample.
  private record Run(int start, int length) {}

  private static List<Run> runs(List<Object> sorted, Comparator<Object> order) {
    List<Run> runs = new ArrayList<>();
    int start = 0;
    for (int i = 1; i <= sorted.size(); i++) {
      if (i == sorted.size() || order.compare(sorted.get(start), sorted.get(i)) != 0) {
        runs.add(new Run(start, i - start));
        start = i;
      }
    }
    return runs;
  }

  /// Estimates the number of distinct values by Duj1 (Haas and Stokes, *Estimating the number of
  /// classes in a finite population*, 1998).
  ///
  /// @param wide how many of the sampled values are in no run
  private static double distinct(List<Run> runs, int wide, int sampled, double all) {
    if (sampled == 0) {
      return 0;
    }
    double once = runs.stream().filter(run -> run.length() == 1).count() + wide;
    double different = runs.size() + wide;
    double estimate = sampled * different / (sampled - once + once * sampled / all);
    return Math.clamp(estimate, different, Math.max(different, all));
  }

  /// Returns the most common values: all repeated values if there are few, otherwise those more
  /// frequent than average.
  private static List<Run> common(List<Run> runs, int sampled, double distinct) {
    boolean all = runs.size() <= VALUES_MAX && distinct <= runs.size();
    double least = all ? 2 : Math.max(2, 1.25 * sampled / Math.max(1, distinct));
    return runs.stream()
        .filter(run -> run.length() >= least)
        .sorted(Comparator.comparingInt(Run::length).reversed())
        .limit(VALUES_MAX)
        .toList();
  }

  private static List<Object> histogram(
      List<Object> sorted, List<Run> runs, List<Run> common, SqlType type) {
    Set<Run> without = new HashSet<>(common);
    List<Object> others = new ArrayList<>();
    for (Run run : runs) {
      if (!without.contains(run)) {
        others.addAll(sorted.subList(run.start(), run.start() + run.length()));
      }
    }
    int bounds = Math.min(others.size(), VALUES_MAX + 1);
    List<Object> histogram = new ArrayList<>();
    for (int i = 0; i < bounds && bounds > 1; i++) {
      Object bound = others.get((int) ((long) i * (others.size() - 1) / (bounds - 1)));
      if (isShort(type, bound)) {
        histogram.add(bound);
      }
    }
    return histogram;
  }

  private static boolean isShort(SqlType type, Object value) {
    return TextFormats.write(type, value, SessionContext.FOR_TEXTS).length() <= CHARS_MAX;
  }
}
