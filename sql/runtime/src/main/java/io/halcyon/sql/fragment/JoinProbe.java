package io.halcyon.sql.fragment;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.Conjunction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupKeys;
import io.halcyon.sql.evaluate.KeyHashTable;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The hash table of one join at a shard. Its results keep the order of the left rows. Not
/// thread-safe.
final class JoinProbe {
  private static final int END = -1;

  private final JoinStep.Kind kind;
  private final EvaluationContext context;
  private final List<OutputColumn> rightColumns;
  private final List<SqlType> keyTypes;
  private final List<CompiledExpression> leftKeys;
  private final List<CompiledExpression> rightKeys;
  private final Conjunction residual;

  // The build side. In a left join its last row is all NULL.
  private Batch right = Batch.SINGLE_ROW;
  private final KeyHashTable keys = new KeyHashTable();
  // The hash chains: `first` maps a key number to its first row, and `following` maps a row to the
  // next with the same key.
  private int[] first = {};
  private int[] following = {};

  /// Row numbers of both inputs.
  private static final class Pairs {
    int[] left = new int[Batch.ROWS];
    int[] right = new int[Batch.ROWS];
    int count;

    void add(int leftRow, int rightRow) {
      if (count == left.length) {
        left = Arrays.copyOf(left, 2 * count);
        right = Arrays.copyOf(right, 2 * count);
      }
      left[count] = leftRow;
      right[count++] = rightRow;
    }
  }

  JoinProbe(JoinStep step, int leftWidth, EvaluationContext context) {
    int rightWidth = step.rightTypes().size();
    this.kind = step.kind();
    this.context = context;
    this.rightColumns = Lists.map(step.rightTypes(), type -> new OutputColumn("", type, -1));
    this.keyTypes = Lists.map(step.leftKeys(), BoundExpression::type);
    this.leftKeys = Lists.map(step.leftKeys(), key -> CompiledExpression.of(key, leftWidth));
    this.rightKeys = Lists.map(step.rightKeys(), key -> CompiledExpression.of(key, rightWidth));
    this.residual = Conjunction.of(step.residual(), leftWidth + rightWidth);
  }

  /// Replaces the right rows.
  void build(List<Batch> rows) {
    List<Batch> all = new ArrayList<>(rows);
    if (kind == JoinStep.Kind.LEFT) {
      all.add(Batches.nulls(rightColumns, 1));
    }
    right = Batches.concat(all, rightColumns);
    keys.clear();
    first = new int[right.size()];
    Arrays.fill(first, END);
    following = new int[right.size()];
    boolean oneSuffices = !kind.pairs() && residual.isEmpty();
    int at = 0;
    for (Batch batch : Lists.filter(rows, each -> each.size() > 0)) {
      List<Vector> values = Lists.map(rightKeys, key -> key.evaluate(batch, context));
      for (int number : keys.addAll(new GroupKeys(keyTypes, values, batch.size()))) {
        if (number != KeyHashTable.NONE) {
          following[at] = oneSuffices ? END : first[number];
          first[number] = at;
        }
        at++;
      }
    }
  }

  List<Vector> keysOf(Batch left) {
    return Lists.map(leftKeys, key -> key.evaluate(left, context));
  }

  /// Returns the joined rows as non-empty batches; null if more than `pairsMax` pairs have equal
  /// keys.
  @Nullable List<Batch> join(Batch left, List<Vector> leftValues, int pairsMax) {
    int[] numbers = keys.findAll(new GroupKeys(keyTypes, leftValues, left.size()));
    Pairs pairs = new Pairs();
    for (int row = 0; row < left.size(); row++) {
      int number = numbers[row];
      for (int at = number == KeyHashTable.NONE ? END : first[number];
          at != END;
          at = following[at]) {
        pairs.add(row, at);
      }
      if (pairs.count > pairsMax) {
        return null;
      }
    }
    if (!residual.isEmpty()) {
      pairs = passing(left, pairs);
    }
    Pairs results = kind == JoinStep.Kind.INNER ? pairs : forEachLeftRow(pairs, left.size());
    List<Batch> joined = new ArrayList<>();
    for (int from = 0; from < results.count; from += Batch.ROWS) {
      joined.add(slice(left, results, from, kind.pairs()));
    }
    return joined;
  }

  private Pairs passing(Batch left, Pairs candidates) {
    Pairs passing = new Pairs();
    for (int from = 0; from < candidates.count; from += Batch.ROWS) {
      Batch both = slice(left, candidates, from, true);
      boolean[] passes = residual.test(both, context);
      for (int i = 0; i < both.size(); i++) {
        if (passes[i]) {
          passing.add(candidates.left[from + i], candidates.right[from + i]);
        }
      }
    }
    return passing;
  }

  /// Returns the results of a left, semi or anti join.
  private Pairs forEachLeftRow(Pairs matches, int rows) {
    Pairs results = new Pairs();
    int at = 0;
    for (int row = 0; row < rows; row++) {
      boolean matched = false;
      for (; at < matches.count && matches.left[at] == row; at++) {
        matched = true;
        if (kind.pairs()) {
          results.add(row, matches.right[at]);
        }
      }
      if (matched == (kind == JoinStep.Kind.SEMI)) {
        results.add(row, right.size() - 1);
      }
    }
    return results;
  }

  private Batch slice(Batch left, Pairs pairs, int from, boolean withRight) {
    int to = Math.min(pairs.count, from + Batch.ROWS);
    Batch rows = left.select(Arrays.copyOfRange(pairs.left, from, to), to - from);
    return withRight
        ? Batches.beside(rows, right.select(Arrays.copyOfRange(pairs.right, from, to), to - from))
        : rows;
  }
}
