package io.halcyon.sql.execute.join;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.Vector;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Joins two inputs that are sorted by a key, without materializing either. Both are cut at the
/// same keys into slices of about one batch, and each pair of slices is joined separately. Memory
/// is therefore needed for at most the rows of one key, and only those can spill. Owned by one
/// thread.
public final class MergeJoin implements BatchSource {
  private final JoinSpec spec;
  private final EvaluationContext context;
  private final OperatorMemory memory;
  private final Comparator<@Nullable Object> order;
  private final Input left;
  private final Input right;

  /// The last key of the current slices, and their join.
  private @Nullable Object bound;

  private @Nullable BatchSource slices;

  /// @param key the two columns by which the inputs ascend, with NULL last
  public MergeJoin(
      JoinSpec spec,
      JoinKey key,
      BatchSource left,
      BatchSource right,
      EvaluationContext context,
      OperatorMemory memory) {
    this.spec = spec;
    this.context = context;
    this.memory = memory;
    // Integers of different widths may be joined.
    this.order =
        Comparator.nullsLast(
            key.type().isInteger()
                ? Comparator.comparingLong(value -> ((Number) value).longValue())
                : Order.of(key.type()));
    this.left = new Input(left, ((BoundExpression.Column) key.left()).index());
    this.right = new Input(right, ((BoundExpression.Column) key.right()).index());
  }

  @Override
  public @Nullable Batch next() {
    while (true) {
      BatchSource joined = slices;
      if (joined != null) {
        Batch rows = joined.next();
        if (rows != null) {
          return rows;
        }
        joined.close();
        slices = null;
        // The hash join may have left a slice unread because it could not use its rows.
        left.skipSlice();
        right.skipSlice();
      }
      boolean lefts = left.fill();
      boolean rights = right.fill();
      if (!((lefts && (rights || spec.keepsLeft())) || (rights && spec.keepsRight()))) {
        return null;
      }
      boolean byLeft = lefts && (!rights || order.compare(left.last(), right.last()) <= 0);
      bound = byLeft ? left.last() : right.last();
      slices = new HashJoin(spec, left, _ -> right, null, context, memory);
    }
  }

  @Override
  public void close() {
    if (slices != null) {
      slices.close();
    }
    left.source.close();
    right.source.close();
  }

  /// One input, which returns its rows up to the current bound.
  private final class Input implements BatchSource {
    private final BatchSource source;
    private final int column;

    /// Rows that have been read but not yet returned.
    private @Nullable Batch ahead;

    private boolean ended;

    Input(BatchSource source, int column) {
      this.source = source;
      this.column = column;
    }

    /// Reads a batch if none is buffered, and returns whether any rows remain.
    boolean fill() {
      while (!ended && (ahead == null || ahead.size() == 0)) {
        ahead = source.next();
        ended = ahead == null;
      }
      return !ended;
    }

    @Nullable Object last() {
      Batch rows = Objects.requireNonNull(ahead);
      return rows.columns().get(column).get(rows.size() - 1);
    }

    @Override
    public @Nullable Batch next() {
      if (!fill()) {
        return null;
      }
      Batch rows = Objects.requireNonNull(ahead);
      int within = within(rows.columns().get(column), rows.size());
      if (within == 0) {
        return null;
      }
      if (within == rows.size()) {
        ahead = null;
        return rows;
      }
      ahead = rows.between(within, rows.size());
      return rows.between(0, within);
    }

    /// Returns the number of leading keys that are at or below the bound.
    private int within(Vector keys, int size) {
      int low = 0;
      int high = size;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (order.compare(keys.get(middle), bound) <= 0) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    void skipSlice() {
      while (next() != null) {
        // The rows are discarded.
      }
    }

    /// Only the slice ends here; the input stays open.
    @Override
    public void close() {}
  }
}
