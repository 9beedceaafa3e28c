package io.halcyon.sql.window;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.aggregate.Accumulator;
import io.halcyon.sql.aggregate.Aggregates;
import io.halcyon.sql.ast.Window.Exclusion;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.FreshValues;
import io.halcyon.sql.memory.ValueRoom;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An aggregate over frames. As long as a frame begins where the last one did and only grows, its
/// new rows are taken in; else the frame is aggregated anew. A long frame that slides is not, if
/// states can be merged: it is a state of its first rows, made beforehand for the rows that it may
/// come to begin at, and one of the others ("Two-Stacks" in Tangwongsan, Hirzel and Schneider,
/// "Low-Latency Sliding-Window Aggregation in Worst-Case Constant Time", 2017, section 3).
final class FramedAggregate implements WindowFunctions {
  /// Shorter frames are sooner aggregated anew.
  private static final int SLIDING_ROWS_MIN = 32;

  /// A state is kept for one row of so many only: it takes more memory than a row.
  private static final int TAIL_STEP = 16;

  private final boolean merges;
  private final boolean collects;
  private final ValueRoom room;
  private final FreshValues fresh;
  private final BoundExpression.WindowCall call;
  private final List<Vector> arguments;
  private final @Nullable BooleanVector filter;
  private final Frames frames;
  private final Aggregates.Call aggregate;

  FramedAggregate(
      BoundExpression.WindowCall call,
      List<Vector> arguments,
      @Nullable Vector filter,
      Frames frames,
      EvaluationContext context) {
    this.call = call;
    this.arguments = arguments;
    this.filter = (BooleanVector) filter;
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
        Aggregates.merges(call.function(), Lists.map(call.arguments(), BoundExpression::type));
    this.collects = Aggregates.collects(call.function());
    this.room = context.room();
    this.fresh = new FreshValues(room);
  }

  @Override
  public void compute(WindowPartition partition, VectorBuilder result) {
    Frames.Bounds bounds = frames.of(partition);
    if (call.window().frame().exclusion() != Exclusion.NONE) {
      excluding(partition, bounds, result);
      return;
    }
    Accumulator accumulator = Aggregates.accumulator(aggregate);
    // The accumulator has the rows from `middle` to `to`; `tails` those from `from` up to it.
    int from = 0;
    int middle = 0;
    int to = 0;
    List<@Nullable Object[]> tails = List.of();
    boolean known = false;
    @Nullable Object value = null;
    for (int i = 0; i < partition.size(); i++) {
      int start = bounds.start()[i];
      int end = Math.max(start, bounds.end()[i]);
      known &= start == from && end == to;
      if (start < from || start > middle || end < to) {
        boolean slides = merges && start < to && to <= end && to - start >= SLIDING_ROWS_MIN;
        accumulator = Aggregates.accumulator(aggregate);
        middle = slides ? to : start;
        to = middle;
        tails = tails(partition.start() + start, partition.start() + middle);
      }
      from = start;
      if (!known) {
        take(accumulator, partition.start() + to, partition.start() + end);
        to = end;
        Accumulator whole =
            start == middle
                ? accumulator
                : merged(partition.start() + start, partition.start() + middle, tails, accumulator);
        value = counted(whole.result());
        known = true;
      }
      result.add(value);
    }
  }

  /// Returns the states of the last {@link #TAIL_STEP} rows before `end`, of twice as many, and so
  /// on.
  private List<@Nullable Object[]> tails(int start, int end) {
    List<@Nullable Object[]> tails = new ArrayList<>();
    for (int row = end - TAIL_STEP; row >= start; row -= TAIL_STEP) {
      Accumulator tail = Aggregates.accumulator(aggregate);
      take(tail, row, row + TAIL_STEP);
      if (!tails.isEmpty()) {
        tail.absorb(tails.getLast());
      }
      tails.add(tail.partial());
    }
    return tails;
  }

  /// Returns the state of the rows from `start` to `end`, where the tails end, and of others behind
  /// them.
  private Accumulator merged(
      int start, int end, List<@Nullable Object[]> tails, Accumulator behind) {
    int steps = (end - start) / TAIL_STEP;
    Accumulator all = Aggregates.accumulator(aggregate);
    take(all, start, end - steps * TAIL_STEP);
    if (steps > 0) {
      all.absorb(tails.get(steps - 1));
    }
    all.absorb(behind.partial());
    return all;
  }

  private void excluding(WindowPartition partition, Frames.Bounds bounds, VectorBuilder result) {
    for (int i = 0; i < partition.size(); i++) {
      Accumulator accumulator = Aggregates.accumulator(aggregate);
      int[] runs = frames.frame(partition, bounds, i).runs();
      for (int run = 0; run < runs.length; run += 2) {
        take(accumulator, partition.start() + runs[run], partition.start() + runs[run + 1]);
      }
      result.add(counted(accumulator.result()));
    }
  }

  private @Nullable Object counted(@Nullable Object value) {
    // Numbers are reserved for with their rows.
    if (collects) {
      fresh.add(value);
    }
    return value;
  }

  private void take(Accumulator accumulator, int start, int end) {
    room.requireGoing();
    int[] rows = new int[end - start];
    int count = 0;
    for (int row = start; row < end; row++) {
      BooleanVector passes = filter;
      if (passes == null || (!passes.isNull(row) && passes.values()[row])) {
        rows[count++] = row;
      }
    }
    if (count > 0) {
      Vector[] taken = new Vector[arguments.size()];
      for (int i = 0; i < taken.length; i++) {
        taken[i] = arguments.get(i).select(rows, count);
      }
      accumulator.addAll(taken, count);
    }
  }
}
