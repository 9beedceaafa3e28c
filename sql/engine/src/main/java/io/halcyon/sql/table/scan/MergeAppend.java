package io.halcyon.sql.table.scan;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Merges the sorted rows of several partitions. A batch ends where an input's page ends, so no
/// page is read before its rows are needed. Owned by one thread.
final class MergeAppend implements BatchSource {
  private final List<Supplier<BatchSource>> unopened;
  private final List<Integer> keyColumns;
  private final List<OutputColumn> columns;
  private final ExpressionMemory expressionMemory;
  private final List<BatchSource> opened = new ArrayList<>();
  private final Queue<Head> heads;
  private @Nullable BatchSource drained;
  private long heldBytes;

  private record Head(BatchSource source, Batch page, int row, @Nullable Object[] key) {}

  /// @param keyColumns the positions of the `order` keys in the input rows
  /// @param columns the leading input columns, which are returned
  MergeAppend(
      List<Supplier<BatchSource>> inputs,
      List<SortKey> order,
      List<Integer> keyColumns,
      List<OutputColumn> columns,
      ExpressionMemory expressionMemory) {
    this.unopened = new ArrayList<>(inputs);
    this.keyColumns = keyColumns;
    this.columns = columns;
    this.expressionMemory = expressionMemory;
    Comparator<@Nullable Object[]> keys = RowOrder.rows(order);
    this.heads = new PriorityQueue<>((one, other) -> keys.compare(one.key(), other.key()));
  }

  @Override
  public @Nullable Batch next() {
    while (!unopened.isEmpty()) {
      opened.add(unopened.removeLast().get());
      readPage(opened.getLast());
    }
    if (drained != null) {
      readPage(drained);
      drained = null;
    }
    List<@Nullable Object[]> rows = new ArrayList<>();
    while (drained == null && !heads.isEmpty() && rows.size() < Batch.ROWS) {
      Head head = heads.remove();
      rows.add(head.page().row(head.row()));
      if (head.row() + 1 < head.page().size()) {
        offer(head.source(), head.page(), head.row() + 1);
      } else {
        heldBytes -= SizeEstimator.of(head.page());
        drained = head.source();
      }
    }
    return rows.isEmpty() ? null : Batches.of(rows, columns);
  }

  private void readPage(BatchSource source) {
    Batch page = source.next();
    if (page != null) {
      heldBytes += SizeEstimator.of(page);
      expressionMemory.onRowsHeld(heldBytes);
      offer(source, page, 0);
    }
  }

  private void offer(BatchSource source, Batch page, int row) {
    @Nullable Object[] key = new @Nullable Object[keyColumns.size()];
    for (int i = 0; i < key.length; i++) {
      key[i] = page.columns().get(keyColumns.get(i)).get(row);
    }
    heads.add(new Head(source, page, row, key));
  }

  @Override
  public void close() {
    unopened.clear();
    heads.clear();
    drained = null;
    opened.forEach(BatchSource::close);
  }
}
