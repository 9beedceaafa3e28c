package io.halcyon.sql.execute.join;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.Conjunction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Joins each left row with the rows of a correlated query. The output of several left rows is
/// coalesced, because each batch may cost a downstream operator a round trip. The join reads ahead
/// about as many rows as have been consumed or prefetched, and none if the query has side effects.
/// Owned by one thread.
public final class LateralJoin implements BatchSource {
  private static final long GATHERED_BYTES_MAX = 256 << 10;

  private final BatchSource left;
  private final Function<Batch, IntFunction<BatchSource>> right;
  private final BoundQuery.Join join;
  private final Conjunction condition;
  private final int gatheredMax;
  private final EvaluationContext context;
  private int gathered = 1;
  private @Nullable Batch rows;
  private IntFunction<BatchSource> ofRows = _ -> BatchSource.of(Batch.SINGLE_ROW);
  private int at;

  // The right rows for the current left row; null until they are opened.
  private @Nullable BatchSource rightRows;
  private boolean found;

  /// Opens the query's rows for a position in a left batch, for all of which they are in memory.
  public interface Prefetched extends IntFunction<BatchSource> {}

  /// @param right maps a left batch to a function that opens the query for a row position
  public LateralJoin(
      BatchSource left,
      Function<Batch, IntFunction<BatchSource>> right,
      BoundQuery.Join join,
      EvaluationContext context) {
    this.left = left;
    this.right = right;
    this.join = join;
    this.condition =
        Conjunction.folded(Conjuncts.of(join.condition()), join.columns().size(), context);
    this.gatheredMax = DeterminismAnalyzer.hasEffects(join) ? 1 : Batch.ROWS;
    this.context = context;
  }

  @Override
  public @Nullable Batch next() {
    while (true) {
      Batch current = rows;
      if (current == null || at == current.size()) {
        Batch next = left.next();
        rows = next;
        at = 0;
        if (next == null) {
          return null;
        }
        ofRows = right.apply(next);
        if (ofRows instanceof Prefetched
            && !Lists.any(Conjuncts.of(join.condition()), Fallibility::canFail)) {
          gathered = Math.clamp(next.size(), gathered, gatheredMax);
        }
        continue;
      }
      List<Batch> some = some(current);
      if (!some.isEmpty()) {
        return Batches.concat(some, join.columns());
      }
    }
  }

  /// Returns the next joined rows for a left batch.
  private List<Batch> some(Batch lefts) {
    List<Batch> some = new ArrayList<>();
    int count = 0;
    long bytes = 0;
    while (at < lefts.size() && count < gathered && bytes < GATHERED_BYTES_MAX) {
      Batch joined = joined(lefts);
      if (joined != null && joined.size() > 0) {
        some.add(joined);
        count += joined.size();
        // The left values are not counted, because they are in memory anyway.
        List<Vector> columns = joined.columns();
        bytes +=
            SizeEstimator.of(
                new Batch(joined.size(), columns.subList(lefts.columns().size(), columns.size())));
      }
    }
    gathered = Math.min(gatheredMax, gathered + count);
    return some;
  }

  /// Returns the next joined rows for the current left row. After the last of them, advances to the
  /// next left row.
  private @Nullable Batch joined(Batch lefts) {
    BatchSource source = rightRows;
    if (source == null) {
      source = ofRows.apply(at);
      rightRows = source;
      found = false;
    }
    Batch batch = source.next();
    if (batch == null) {
      source.close();
      rightRows = null;
      int[] row = {at++};
      return join.kind() == Kind.LEFT && !found
          ? Batches.beside(lefts.select(row, 1), Batches.nulls(join.right().columns(), 1))
          : null;
    }
    Batch both = Batches.beside(lefts.select(repeated(at, batch.size()), batch.size()), batch);
    both = condition.filter(both, context);
    found |= both.size() > 0;
    return both;
  }

  private static int[] repeated(int row, int count) {
    int[] rows = new int[count];
    java.util.Arrays.fill(rows, row);
    return rows;
  }

  @Override
  public void close() {
    left.close();
    if (rightRows != null) {
      rightRows.close();
    }
  }
}
