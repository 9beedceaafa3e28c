package io.halcyon.sql.window;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.aggregate.Accumulator;
import io.halcyon.sql.aggregate.Aggregates;
import io.halcyon.sql.ast.Window.Exclusion;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.AllocationTracker;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates an aggregate over window frames. While a frame keeps its start and only grows, the new
/// rows are accumulated; otherwise the frame is recomputed. A long sliding frame avoids
/// recomputation if states can be merged: it combines a precomputed state of its first rows with a
/// running state of the rest ("Two-Stacks" in Tangwongsan, Hirzel and Schneider, "Low-Latency
/// Sliding-Window Aggregation in Worst-Case Constant Time", 2017, section 3).
final class FramedAggregate implements WindowFunctions {
  /// Shorter frames are faster to recompute.
  private static final int SLIDING_ROWS_MIN = 32;

  /// Only one row in this many has a precomputed state, because a state takes more memory than a
  /// row.
  private static final int TAIL_STEP = 16;

  /// The limit on precomputed states, beyond which the step grows.
  private static final int TAILS_MAX = 1 << 15;

  /// Memory is reserved only for the part of a precomputed state that exceeds this size.
  private static final int TAIL_BYTES = 256;

  private final boolean merges;
  private final ExpressionMemory expressionMemory;
  private final AllocationTracker allocations;
  private final BoundExpression.WindowCall call;
  private final WindowColumns columns;
  private final Frames frames;
  private final Aggregates.Call aggregate;
  private final OperatorMemory memory;
  // The peak size of the states, in bytes.
  private long reserved;

  FramedAggregate(
      BoundExpression.WindowCall call,
      WindowColumns columns,
      Frames frames,
      EvaluationContext context,
      OperatorMemory memory) {
    this.memory = memory;
    this.call = call;
    this.columns = columns;
    this.frames = frames;
    this.aggregate =
        new Aggregates.Call(
            call.function(),
            call.arguments().stream().map(BoundExpression::type).toList(),
            List.of(),
            new @Nullable Object[0],
            null,
            call.type(),
            context.session());
    this.merges =
        !Aggregates.collects(call.function())
            && Aggregates.merges(
                call.function(), Lists.map(call.arguments(), BoundExpression::type));
    this.expressionMemory = context.expressionMemory();
    this.allocations = new AllocationTracker(expressionMemory);
  }

  @Override
  public Run over(WindowPartition partition) {
    Frames.Walk walk = frames.of(partition);
    if (call.window().frame().exclusion() == Exclusion.NONE) {
      return new Sliding(partition, walk);
    }
    return (from, to, result) -> {
      walk.moveTo(from, to);
      for (int row = from; row < to; row++) {
        Accumulator accumulator = Aggregates.accumulator(aggregate);
        int[] runs = walk.frame(row).runs();
        for (int run = 0; run < runs.length; run += 2) {
          take(partition, accumulator, runs[run], runs[run + 1]);
        }
        result.add(counted(accumulator.result()));
      }
    };
  }

  /// Evaluates contiguous frames.
  private final class Sliding implements Run {
    private final WindowPartition partition;
    private final Frames.Walk walk;
    // The accumulator covers the rows from `middle` to `to`. `tails` cover the rows from `from` to
    // `middle`: the last `step` of them, twice as many, and so on.
    private Accumulator accumulator = Aggregates.accumulator(aggregate);
    private List<@Nullable Object[]> tails = List.of();
    private int step = TAIL_STEP;
    private int from;
    private int middle;
    private int to;
    private boolean known;
    private @Nullable Object value;

    Sliding(WindowPartition partition, Frames.Walk walk) {
      this.partition = partition;
      this.walk = walk;
    }

    @Override
    public void compute(int first, int last, VectorBuilder result) {
      walk.moveTo(first, last);
      for (int row = first; row < last; row++) {
        result.add(of(walk.start(row), walk.end(row)));
      }
    }

    private @Nullable Object of(int start, int end) {
      known &= start == from && end == to;
      if (start < from || start > middle || end < to) {
        boolean slides = merges && start < to && to <= end && to - start >= SLIDING_ROWS_MIN;
        accumulator = Aggregates.accumulator(aggregate);
        middle = slides ? to : start;
        to = middle;
        makeTails(start);
      }
      from = start;
      if (!known) {
        take(partition, accumulator, to, end);
        to = end;
        value = counted((start == middle ? accumulator : merged()).result());
        known = true;
      }
      return value;
    }

    private void makeTails(int start) {
      step = Math.max(TAIL_STEP, (middle - start) / TAILS_MAX);
      tails = new ArrayList<>();
      long large = 0;
      for (int row = middle - step; row >= start; row -= step) {
        Accumulator tail = Aggregates.accumulator(aggregate);
        take(partition, tail, row, row + step);
        if (!tails.isEmpty()) {
          tail.absorb(tails.getLast());
        }
        tails.add(tail.partial());
        large += Math.max(0, SizeEstimator.of(tails.getLast()) - TAIL_BYTES);
        keep(large);
      }
    }

    /// Returns the state of the whole frame.
    private Accumulator merged() {
      int steps = (middle - from) / step;
      Accumulator all = Aggregates.accumulator(aggregate);
      take(partition, all, from, middle - steps * step);
      if (steps > 0) {
        all.absorb(tails.get(steps - 1));
      }
      all.absorb(accumulator.partial());
      return all;
    }
  }

  private @Nullable Object counted(@Nullable Object value) {
    allocations.add(value);
    return value;
  }

  private void take(WindowPartition partition, Accumulator accumulator, int start, int end) {
    expressionMemory.checkNotCancelled();
    partition.each(start, end, (rows, from, to) -> take(accumulator, rows, from, to));
  }

  private void take(Accumulator accumulator, Batch page, int from, int to) {
    int[] rows = page.passing(columns.filter(), from, to);
    int count = rows.length;
    if (count > 0) {
      Vector[] taken = new Vector[columns.arguments().size()];
      for (int i = 0; i < taken.length; i++) {
        taken[i] = page.columns().get(columns.arguments().get(i)).select(rows, count);
      }
      accumulator.addAll(taken, count);
      keep(accumulator.keptBytes());
    }
  }

  /// Raises the reservation to `bytes`, if that is a new peak.
  private void keep(long bytes) {
    if (bytes > reserved) {
      memory.keep(bytes - reserved);
      reserved = bytes;
    }
  }
}
