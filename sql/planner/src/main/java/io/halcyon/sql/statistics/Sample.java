package io.halcyon.sql.statistics;

import io.halcyon.core.runtime.Lists;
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
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A bounded random sample of a table's rows, taken in one pass, from which column statistics are
/// computed. The rows are offered either all, or as a cluster sample. Owned by one thread.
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
  public static final Object WIDE = new Object();

  /// The sample shrinks to stay within this size, because tables are analyzed automatically.
  private static final long BYTES_MAX = ValueLimit.BYTES_MAX / 2;

  /// A value in several rows of one cluster is common only if this many clusters have it.
  private static final int COMMON_CLUSTERS_MIN = 5;

  /// The position of a row in a cluster sample. A cluster is a series of rows that follow one
  /// another at one shard.
  ///
  /// @param stride the expected distance in the table from the cluster's previous row; 0 if unknown
  public record Place(int cluster, double stride) {}

  /// @param number rows are numbered in the order in which they were offered
  /// @param place null for a row that was drawn on its own
  private record Row(@Nullable Object[] values, long number, @Nullable Place place) {}

  private record Cell(Object value, Row row) {}

  private final RandomGenerator random;
  private final List<Row> rows = new ArrayList<>();
  private int rowsMax = ROWS_MAX;
  private long bytes;
  private long seen;

  public Sample(RandomGenerator random) {
    this.random = random;
  }

  /// Offers a batch of rows to the sample.
  public void add(Batch batch) {
    for (int row = 0; row < batch.size(); row++) {
      add(batch.row(row), null);
    }
  }

  /// Offers a row. The rows of a cluster must follow one another.
  public void add(@Nullable Object[] row, @Nullable Place place) {
    seen++;
    if (rows.size() < rowsMax) {
      rows.add(kept(row, place));
    } else {
      long slot = random.nextLong(seen);
      if (slot < rowsMax) {
        bytes -= SizeEstimator.of(rows.set((int) slot, kept(row, place)).values);
      }
    }
    while (bytes > BYTES_MAX && rows.size() > 1) {
      // Evicting a random row leaves a random sample.
      Collections.swap(rows, random.nextInt(rows.size()), rows.size() - 1);
      bytes -= SizeEstimator.of(rows.removeLast().values);
      rowsMax = rows.size();
    }
  }

  private Row kept(@Nullable Object[] row, @Nullable Place place) {
    Arrays.setAll(row, i -> SizeEstimator.ofValue(row[i]) > VALUE_BYTES_MAX ? WIDE : row[i]);
    bytes += SizeEstimator.of(row);
    return new Row(row, seen, place);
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
    List<Cell> cells = new ArrayList<>();
    for (Row row : rows) {
      Object value = row.values[index];
      if (value != null) {
        cells.add(new Cell(value, row));
      }
    }
    double nullFraction = rows.isEmpty() ? 0 : 1 - (double) cells.size() / rows.size();
    if (!Order.exists(type)) {
      return new ColumnStatistics(type, nullFraction, 0, List.of(), List.of(), List.of());
    }
    int present = cells.size();
    cells.removeIf(cell -> WIDE.equals(cell.value));
    // Statistics are stored without a collation, so that they outlive its version.
    Comparator<Cell> order = Comparator.comparing(Cell::value, Order.of(type.collated(null)));
    cells.sort(order);
    List<Run> runs = runs(cells, order);
    List<Object> values = Lists.map(cells, Cell::value);
    double distinct = distinct(cells, runs, present, seen * (1 - nullFraction));
    // Only the values of built-in types and enums can be stored in statistics.
    if (type.isContainer()) {
      return new ColumnStatistics(type, nullFraction, distinct, List.of(), List.of(), List.of());
    }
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
  ///
  /// @param clusters how many clusters have the value; a row that was drawn on its own is one
  private record Run(int start, int length, int clusters) {}

  private static List<Run> runs(List<Cell> sorted, Comparator<Cell> order) {
    List<Run> runs = new ArrayList<>();
    int start = 0;
    for (int i = 1; i <= sorted.size(); i++) {
      if (i == sorted.size() || order.compare(sorted.get(start), sorted.get(i)) != 0) {
        runs.add(new Run(start, i - start, clusters(sorted.subList(start, i))));
        start = i;
      }
    }
    return runs;
  }

  private static int clusters(List<Cell> cells) {
    if (cells.size() == 1) {
      return 1;
    }
    BitSet clusters = new BitSet();
    int alone = 0;
    for (Cell cell : cells) {
      if (cell.row.place == null) {
        alone++;
      } else {
        clusters.set(cell.row.place.cluster);
      }
    }
    return alone + clusters.cardinality();
  }

  /// Estimates the number of distinct values by Duj1 (Haas and Stokes, *Estimating the number of
  /// classes in a finite population*, 1998). A value counts once in each cluster (Chaudhuri et al.,
  /// *Effective use of block-level sampling in statistics estimation*, 2004).
  ///
  /// @param sampled the number of sampled values, including the wide ones that are in no run
  private static double distinct(List<Cell> sorted, List<Run> runs, int sampled, double all) {
    if (sampled == 0) {
      return 0;
    }
    int wide = sampled - sorted.size();
    double once = runs.stream().filter(run -> run.clusters == 1).count() + wide;
    double counted = runs.stream().mapToLong(Run::clusters).sum() + wide;
    double different = runs.size() + wide;
    double estimate = counted * different / (counted - once + once * sampled / all);
    double wideRows = all * wide / sampled;
    double most = wideRows + transitions(sorted, runs).distinctMax(all - wideRows);
    return Math.clamp(estimate, different, Math.max(different, most));
  }

  private static ClusterTransitions transitions(List<Cell> sorted, List<Run> runs) {
    record Numbered(long row, Place place, int value) {}
    List<Numbered> clustered = new ArrayList<>();
    for (Run run : runs) {
      for (Cell cell : sorted.subList(run.start, run.start + run.length)) {
        if (cell.row.place != null) {
          clustered.add(new Numbered(cell.row.number, cell.row.place, run.start));
        }
      }
    }
    clustered.sort(Comparator.comparingLong(Numbered::row));
    ClusterTransitions transitions = new ClusterTransitions();
    clustered.forEach(each -> transitions.add(each.place, each.value));
    return transitions;
  }

  /// Returns the most common values: all repeated values if there are few, otherwise those more
  /// frequent than average.
  private static List<Run> common(List<Run> runs, int sampled, double distinct) {
    boolean all = runs.size() <= VALUES_MAX && distinct <= runs.size();
    double least = all ? 2 : Math.max(2, 1.25 * sampled / Math.max(1, distinct));
    return runs.stream()
        .filter(run -> run.length() >= least)
        .filter(run -> all || run.clusters() >= Math.min(run.length(), COMMON_CLUSTERS_MIN))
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
