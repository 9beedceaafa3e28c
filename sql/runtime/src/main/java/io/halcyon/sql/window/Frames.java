package io.halcyon.sql.window;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Window.BoundKind;
import io.halcyon.sql.ast.Window.Exclusion;
import io.halcyon.sql.ast.Window.FrameUnit;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundWindow;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.window.WindowPartition.GroupStarts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Where the frames of a partition's rows begin and end, before anything is excluded, for a batch
/// of rows at once (PostgreSQL manual, 4.2.8). Serves one call.
final class Frames {
  private static final int[] NO_ROWS = {};

  private final BoundWindow window;
  private final int key;
  private final EvaluationContext context;
  private final long startOffset;
  private final long endOffset;
  private final @Nullable InRange startTest;
  private final @Nullable InRange endTest;

  /// @param key the column of the order's first key
  Frames(BoundWindow window, int key, EvaluationContext context) {
    this.window = window;
    this.key = key;
    this.context = context;
    Object startValue = offset(window.frame().start(), "starting");
    Object endValue = offset(window.frame().end(), "ending");
    this.startOffset = rows(window.frame().start(), startValue, "starting");
    this.endOffset = rows(window.frame().end(), endValue, "ending");
    this.startTest = test(window.frame().start(), startValue, true);
    this.endTest = test(window.frame().end(), endValue, false);
  }

  /// Returns how an edge is found by value; null if it is not.
  private @Nullable InRange test(BoundWindow.End end, @Nullable Object offset, boolean first) {
    Function inRange = end.inRange();
    if (inRange == null || offset == null) {
      return null;
    }
    SortKey order = window.order().getFirst();
    boolean back = end.kind() == BoundKind.OFFSET_PRECEDING;
    return new InRange(
        inRange, order, offset, back != order.descending(), first == order.descending());
  }

  private @Nullable Object offset(BoundWindow.End end, String which) {
    BoundExpression offset = end.offset();
    if (offset == null) {
      return null;
    }
    Object value = CompiledExpression.value(offset, context);
    if (value == null) {
      throw new SqlError(
          SqlState.NULL_VALUE_NOT_ALLOWED, "frame %s offset must not be null".formatted(which));
    }
    return value;
  }

  private static long rows(BoundWindow.End end, @Nullable Object value, String which) {
    if (end.inRange() != null || value == null) {
      return 0;
    }
    long rows = (Long) value;
    if (rows < 0) {
      throw new SqlError(
          SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE,
          "frame %s offset must not be negative".formatted(which));
    }
    return rows;
  }

  /// Begins with a partition.
  Walk of(WindowPartition partition) {
    return new Walk(partition);
  }

  /// The frames of one partition's rows, which are asked for in their order.
  final class Walk {
    private final WindowPartition partition;
    private final Edge first;
    private final Edge last;
    private final GroupStarts peers;
    private final GroupStarts peersEnd;
    private int from;
    private int[] starts = NO_ROWS;
    private int[] ends = NO_ROWS;

    private Walk(WindowPartition partition) {
      this.partition = partition;
      this.first = new Edge(partition, true);
      this.last = new Edge(partition, false);
      this.peers = partition.groupStarts();
      this.peersEnd = partition.groupStarts();
    }

    /// Goes on to the next rows: the other methods are for these.
    void moveTo(int row, int to) {
      from = row;
      starts = first.of(row, to);
      ends = last.of(row, to);
    }

    /// Returns the first row of a row's frame.
    int start(int row) {
      return starts[row - from];
    }

    /// Returns the first row behind a row's frame.
    int end(int row) {
      return Math.max(start(row), ends[row - from]);
    }

    /// Returns what a row looks at, when `EXCLUDE` has taken its part.
    Excluded frame(int row) {
      Exclusion exclusion = window.frame().exclusion();
      boolean ofPeers = exclusion == Exclusion.GROUP || exclusion == Exclusion.TIES;
      return Excluded.of(
          start(row),
          end(row),
          exclusion,
          row,
          ofPeers ? peers.of(partition.group(row)) : row,
          ofPeers ? peersEnd.of(partition.group(row) + 1L) : row);
    }
  }

  /// The starts or the ends of the frames in one partition.
  private final class Edge {
    private final WindowPartition partition;
    private final boolean first;
    private final BoundWindow.End edge;
    private final GroupStarts groups;
    // The rows whose key is not NULL; not known while the second is negative.
    private int knownFrom;
    private int knownTo = -1;

    Edge(WindowPartition partition, boolean first) {
      this.partition = partition;
      this.first = first;
      this.edge = first ? window.frame().start() : window.frame().end();
      this.groups = partition.groupStarts();
    }

    int[] of(int from, int to) {
      int[] edges = new int[to - from];
      switch (edge.kind()) {
        case UNBOUNDED_PRECEDING -> Arrays.fill(edges, 0);
        case UNBOUNDED_FOLLOWING -> Arrays.fill(edges, partition.size());
        case CURRENT_ROW -> count(from, 0, edges);
        case OFFSET_PRECEDING, OFFSET_FOLLOWING -> {
          boolean back = edge.kind() == BoundKind.OFFSET_PRECEDING;
          if (window.frame().unit() == FrameUnit.RANGE) {
            search(from, edges);
          } else {
            long far = Math.min(first ? startOffset : endOffset, partition.size());
            count(from, back ? -far : far, edges);
          }
        }
      }
      return edges;
    }

    /// Finds edges that are so many rows, or groups of peers, away.
    private void count(int from, long far, int[] edges) {
      long moved = far + (first ? 0 : 1);
      boolean byRows = window.frame().unit() == FrameUnit.ROWS;
      for (int i = 0; i < edges.length; i++) {
        edges[i] =
            byRows
                ? Math.clamp(from + i + moved, 0, partition.size())
                : groups.of(partition.group(from + i) + moved);
      }
    }

    /// Finds edges by value: all rows search at a time, each by halving what is left.
    private void search(int from, int[] low) {
      int[] high = new int[low.length];
      bound(from, low, high);
      PhysicalType physicalType = window.order().getFirst().expression().type().physicalType();
      InRange test = Objects.requireNonNull(first ? startTest : endTest);
      Vector own =
          partition.values(
              key, physicalType, IntStream.range(from, from + low.length).toArray(), low.length);
      int[] open = new int[low.length];
      int[] middle = new int[low.length];
      while (true) {
        int count = 0;
        for (int i = 0; i < low.length; i++) {
          if (low[i] < high[i]) {
            middle[count] = (low[i] + high[i]) >>> 1;
            open[count++] = i;
          }
        }
        if (count == 0) {
          return;
        }
        boolean[] within =
            test.of(
                partition.values(key, physicalType, middle, count), own.select(open, count), count);
        for (int i = 0; i < count; i++) {
          // The start is the first row in range, the end the first that is not.
          if (within[i] == first) {
            high[open[i]] = middle[i];
          } else {
            low[open[i]] = middle[i] + 1;
          }
        }
      }
    }

    /// Says among which rows the edges are. NULLs, which come first or last, are in range of each
    /// other, and of nothing else.
    private void bound(int from, int[] low, int[] high) {
      int size = partition.size();
      if (knownTo < 0) {
        knownFrom = partition.value(key, 0) == null ? groups.of(1) : 0;
        knownTo =
            partition.value(key, size - 1) == null ? groups.of(partition.group(size - 1)) : size;
      }
      for (int i = 0; i < low.length; i++) {
        if (from + i < knownFrom) {
          low[i] = high[i] = first ? 0 : knownFrom;
        } else if (from + i >= knownTo) {
          low[i] = high[i] = first ? knownTo : size;
        } else {
          low[i] = knownFrom;
          high[i] = knownTo;
        }
      }
    }
  }

  /// `in_range` with all but the values fixed.
  private final class InRange {
    private final CompiledExpression call;
    private final Object offset;
    private final PhysicalType physicalType;

    InRange(Function function, SortKey key, Object offset, boolean sub, boolean less) {
      Position at = key.expression().at();
      List<BoundExpression> arguments = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        arguments.add(
            new BoundExpression.Column(at, function.arguments().get(i), -1, 0, i, "", ""));
      }
      for (boolean flag : new boolean[] {sub, less}) {
        arguments.add(new BoundExpression.Constant(at, io.halcyon.sql.type.Types.BOOL, -1, flag));
      }
      this.call =
          CompiledExpression.of(
              new BoundExpression.Call(
                  at, function, function.result(), -1, List.copyOf(arguments), false),
              3);
      this.offset = offset;
      this.physicalType = function.arguments().get(2).physicalType();
    }

    boolean[] of(Vector values, Vector bases, int count) {
      Batch batch =
          new Batch(count, List.of(values, bases, Vector.repeat(physicalType, offset, count)));
      return ((BooleanVector) call.evaluate(batch, context)).values();
    }
  }
}
