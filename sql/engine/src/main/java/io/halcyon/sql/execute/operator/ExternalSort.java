package io.halcyon.sql.execute.operator;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.evaluate.RowSort;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.memory.SpillFile;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// An external merge sort. Runs that fit in memory are sorted and written to disk, and then merged
/// several at a time (Knuth, The Art of Computer Programming, volume 3, 5.4.1). The sort is stable.
/// Owned by one thread.
final class ExternalSort {
  /// The maximum number of runs in one merge. Each has one page in memory.
  static final int FAN_IN = 32;

  /// A page holds at least one row, so the fan-in is reduced for large rows until the pages total
  /// about this size.
  private static final long PAGES_BYTES = 8 << 20;

  private final List<SqlType> types;
  private final List<SortKey> keys;
  private final OperatorMemory memory;
  private final Comparator<RowRef> order;
  private SpillFile file;
  private List<Run> runs = new ArrayList<>();
  private int fanIn = FAN_IN;

  /// The position of a run in the file.
  private record Run(long from, long to) {}

  /// A row of a batch.
  private record RowRef(Batch rows, int row) {
    @Nullable Object value(int column) {
      return rows.columns().get(column).get(row);
    }
  }

  /// The next row of a run.
  private static final class Head {
    final int run;
    final BatchSource source;
    RowRef place;

    Head(int run, BatchSource source, Batch first) {
      this.run = run;
      this.source = source;
      this.place = new RowRef(first, 0);
    }
  }

  /// @param keys sort keys that are plain columns
  ExternalSort(List<SqlType> types, List<SortKey> keys, OperatorMemory memory) {
    this.types = types;
    this.keys = keys;
    this.memory = memory;
    this.order = order();
    this.file = memory.file(types);
  }

  private Comparator<RowRef> order() {
    Comparator<RowRef> all = (_, _) -> 0;
    for (SortKey key : keys) {
      int column = RowOrder.column(key);
      Comparator<@Nullable Object> values = RowOrder.values(key);
      all = all.thenComparing((a, b) -> values.compare(a.value(column), b.value(column)));
    }
    return all;
  }

  /// Sorts rows and writes them as a new run. Ties sort after the rows of earlier runs.
  void add(List<Batch> batches) {
    int count = Math.toIntExact(batches.stream().mapToLong(Batch::size).sum());
    int[] batchOf = new int[count];
    int[] firsts = new int[batches.size()];
    for (int i = 0, at = 0; i < firsts.length; i++) {
      Batch rows = batches.get(i);
      fanIn = Math.clamp(PAGES_BYTES * Math.max(1, rows.size()) / SizeEstimator.of(rows), 2, fanIn);
      firsts[i] = at;
      at += rows.size();
      Arrays.fill(batchOf, firsts[i], at, i);
    }
    IntFunction<RowRef> place =
        row -> new RowRef(batches.get(batchOf[row]), row - firsts[batchOf[row]]);
    List<Vector> values = Lists.map(keys, key -> column(RowOrder.column(key), count, place));
    int[] sorted = RowSort.of(values, keys, count);
    long from = file.position();
    for (int begin = 0; begin < count; begin += Batch.ROWS) {
      int end = Math.min(count, begin + Batch.ROWS);
      file.write(rows(Arrays.stream(sorted, begin, end).mapToObj(place).toList()));
    }
    if (count > 0) {
      runs.add(new Run(from, file.position()));
    }
  }

  /// Builds one batch from rows of several batches.
  private Batch rows(List<RowRef> places) {
    List<Vector> columns = new ArrayList<>(types.size());
    for (int column = 0; column < types.size(); column++) {
      columns.add(column(column, places.size(), places::get));
    }
    return new Batch(places.size(), columns);
  }

  private Vector column(int column, int count, IntFunction<RowRef> places) {
    VectorBuilder values = new VectorBuilder(types.get(column).physicalType(), count);
    for (int i = 0; i < count; i++) {
      RowRef place = places.apply(i);
      values.copy(i, place.rows().columns().get(column), place.row());
    }
    return values.build(count);
  }

  /// Returns all rows in sorted order.
  BatchSource merged() {
    while (runs.size() > fanIn) {
      SpillFile next = memory.file(types);
      List<Run> longer = new ArrayList<>();
      for (int first = 0; first < runs.size(); first += fanIn) {
        long from = next.position();
        BatchSource some = new Merge(runs.subList(first, Math.min(runs.size(), first + fanIn)));
        for (Batch rows = some.next(); rows != null; rows = some.next()) {
          next.write(rows);
        }
        longer.add(new Run(from, next.position()));
      }
      file.close();
      file = next;
      runs = longer;
    }
    return new Merge(runs);
  }

  /// Merges runs.
  private final class Merge implements BatchSource {
    private final PriorityQueue<Head> heads =
        new PriorityQueue<>(
            Comparator.comparing((Head head) -> head.place, order)
                .thenComparingInt(head -> head.run));

    Merge(List<Run> some) {
      for (int i = 0; i < some.size(); i++) {
        BatchSource rows = file.read(some.get(i).from(), some.get(i).to());
        Batch first = rows.next();
        if (first != null) {
          heads.add(new Head(i, rows, first));
        }
      }
    }

    @Override
    public @Nullable Batch next() {
      List<RowRef> places = new ArrayList<>();
      // Each collected row pins its source batch, so the number of finished batches is limited in
      // case rows are large.
      int finished = 0;
      while (places.size() < Batch.ROWS && finished < fanIn) {
        Head head = heads.poll();
        if (head == null) {
          break;
        }
        RowRef place = head.place;
        places.add(place);
        if (place.row() + 1 < place.rows().size()) {
          head.place = new RowRef(place.rows(), place.row() + 1);
          heads.add(head);
        } else {
          finished++;
          Batch more = head.source.next();
          if (more != null) {
            head.place = new RowRef(more, 0);
            heads.add(head);
          }
        }
      }
      return places.isEmpty() ? null : rows(places);
    }

    @Override
    public void close() {
      heads.clear();
    }
  }
}
