package io.halcyon.sql.execute;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.access.Ranking;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundQuery.Join.Kind;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.bind.BoundTrees;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.function.Operators;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Joins any number of inputs all of whose conditions must be met, in an order of its own: the
/// smallest first, then always the smallest that an equality, or else another condition, connects
/// with what is there. But if only the first rows in the order of one table are wanted, that may
/// come first. Serves one join.
final class JoinOrder {
  // By these an input's rows are multiplied, so that it comes later.
  private static final double WITHOUT_EQUALITY = 1e9;
  private static final double UNCONNECTED = 1e18;

  private final Executor executor;
  private final Joins joins;
  private final EvaluationContext context;
  private final List<Input> inputs = new ArrayList<>();
  private final List<BoundExpression> conditions = new ArrayList<>();

  JoinOrder(Executor executor, Joins joins, EvaluationContext context) {
    this.executor = executor;
    this.joins = joins;
    this.context = context;
  }

  /// One input.
  ///
  /// @param first index of its first column among all
  private record Input(BoundQuery query, int first, List<BoundExpression> conditions) {
    int end() {
      return first + query.columns().size();
    }

    boolean hasAll(BitSet columns) {
      return columns.nextSetBit(0) >= first && columns.nextSetBit(end()) < 0;
    }
  }

  Opened open(BoundQuery.Join join, Request request) {
    flatten(join, 0);
    int width = join.columns().size();
    conditions.addAll(request.conditions());
    BitSet needed = (BitSet) request.needed().clone();
    List<BoundExpression> between = new ArrayList<>();
    List<BoundExpression> kept = new ArrayList<>();
    for (BoundExpression condition : conditions) {
      BitSet columns = Conjuncts.columns(condition);
      needed.or(columns);
      if (!Conjuncts.movable(condition)) {
        kept.add(condition);
      } else if (!toInput(condition, columns)) {
        between.add(condition);
      }
    }
    FirstJoined few = new FirstJoined(executor, context);
    Current ordered = kept.isEmpty() ? startInOrder(request.ranking(), needed, few) : null;
    Current current = ordered == null ? start(smallest(), null, 0) : ordered;
    List<Input> left = new ArrayList<>(inputs);
    left.remove(current.last());
    while (!left.isEmpty()) {
      Input next = next(current, left, between);
      left.remove(next);
      current = join(current, next, between, needed);
    }
    BatchSource rows =
        Sources.rearranged(Objects.requireNonNull(current.rows()), current.positions());
    if (ordered != null) {
      rows = few.counted(rows);
    }
    return Opened.unsorted(Executor.filtered(rows, kept, width, context));
  }

  private void flatten(BoundQuery query, int first) {
    if (query instanceof BoundQuery.Join join && join.kind() == Kind.INNER && !join.lateral()) {
      flatten(join.left(), first);
      int middle = first + join.left().columns().size();
      flatten(join.right(), middle);
      for (BoundExpression condition : Conjuncts.of(join.condition())) {
        conditions.add(first == 0 ? condition : BoundTrees.shift(condition, first));
      }
    } else {
      inputs.add(new Input(query, first, new ArrayList<>()));
    }
  }

  private boolean toInput(BoundExpression condition, BitSet columns) {
    for (Input input : inputs) {
      if (!columns.isEmpty() && input.hasAll(columns)) {
        input.conditions().add(BoundTrees.shift(condition, -input.first()));
        return true;
      }
    }
    return false;
  }

  /// What has been joined so far.
  ///
  /// @param rows null for those of the first input, which is not opened yet
  /// @param positions where each column of all is by now; -1 if it is not there
  /// @param done which of the conditions between inputs have been met
  private record Current(
      @Nullable BatchSource rows,
      double count,
      List<OutputColumn> columns,
      int[] positions,
      BitSet has,
      BitSet done,
      Input last) {}

  private Input smallest() {
    return inputs.stream().min(Comparator.comparingDouble(this::rows)).orElseThrow();
  }

  /// Returns null if there is no table whose first rows will do.
  private @Nullable Current startInOrder(
      @Nullable Ranking ranking, BitSet needed, FirstJoined few) {
    for (Input input : inputs) {
      Ranking own = FirstJoined.within(ranking, input.first(), input.end());
      if (own == null) {
        continue;
      }
      double share = 1;
      for (Input other : inputs) {
        if (other.first() != input.first()) {
          share *=
              Math.min(
                  1,
                  rows(other)
                      / Math.max(1, Estimates.rows(other.query(), List.of(), executor.tables())));
        }
      }
      Joins.Side side = side(input, needed);
      Request request = few.inOrder(side, own, share);
      if (request != null) {
        return start(
            input, few.untilEnough(side, request, own.count()), (double) request.rowsMax());
      }
    }
    return null;
  }

  /// @param count of the rows, if they are opened
  private Current start(Input first, @Nullable BatchSource rows, double count) {
    int[] positions = new int[inputs.getLast().end()];
    Arrays.fill(positions, -1);
    BitSet has = new BitSet();
    for (int i = first.first(); i < first.end(); i++) {
      positions[i] = i - first.first();
      has.set(i);
    }
    return new Current(
        rows,
        rows == null ? rows(first) : count,
        first.query().columns(),
        positions,
        has,
        new BitSet(),
        first);
  }

  private double rows(Input input) {
    return Estimates.rows(input.query(), input.conditions(), executor.tables());
  }

  private static Joins.Side side(Input input, BitSet needed) {
    return new Joins.Side(
        input.query(), input.conditions(), needed.get(input.first(), input.end()));
  }

  private Input next(Current current, List<Input> left, List<BoundExpression> between) {
    Input best = left.getFirst();
    double least = Double.MAX_VALUE;
    for (Input input : left) {
      double distance = UNCONNECTED;
      for (BoundExpression condition : between) {
        if (connects(condition, current, input)) {
          boolean equality =
              condition instanceof BoundExpression.Call call
                  && Operators.isEquality(call.function().id());
          distance = Math.min(distance, equality ? 1 : WITHOUT_EQUALITY);
        }
      }
      double rows = rows(input) * distance;
      if (rows < least) {
        least = rows;
        best = input;
      }
    }
    return best;
  }

  private static boolean connects(BoundExpression condition, Current current, Input input) {
    BitSet columns = Conjuncts.columns(condition);
    BitSet ofInput = new BitSet();
    ofInput.set(input.first(), input.end());
    ofInput.and(columns);
    BitSet ofCurrent = (BitSet) current.has().clone();
    ofCurrent.and(columns);
    return !ofInput.isEmpty()
        && !ofCurrent.isEmpty()
        && ofInput.cardinality() + ofCurrent.cardinality() == columns.cardinality();
  }

  private Current join(Current current, Input next, List<BoundExpression> between, BitSet needed) {
    int[] positions = current.positions().clone();
    BitSet has = (BitSet) current.has().clone();
    int at = current.columns().size();
    for (int i = next.first(); i < next.end(); i++) {
      positions[i] = at++;
      has.set(i);
    }
    List<BoundExpression> on = new ArrayList<>();
    BitSet done = (BitSet) current.done().clone();
    for (int i = 0; i < between.size(); i++) {
      BitSet missing = Conjuncts.columns(between.get(i));
      missing.andNot(has);
      if (!done.get(i) && missing.isEmpty()) {
        done.set(i);
        on.add(Conjuncts.moved(between.get(i), positions));
      }
    }
    on = Guards.around(on, current.columns().size());
    List<OutputColumn> columns = new ArrayList<>(current.columns());
    columns.addAll(next.query().columns());
    BatchSource left = current.rows();
    Joins.Side right = side(next, needed);
    BatchSource rows =
        left == null
            ? joins.ofSides(JoinKind.INNER, side(current.last(), needed), right, on)
            : joins
                .joined(JoinKind.INNER, left, current.count(), current.columns(), right, on)
                .rows();
    double count = Math.max(1, Math.max(current.count(), on.isEmpty() ? rows(next) : 1));
    return new Current(rows, count, List.copyOf(columns), positions, has, done, next);
  }
}
