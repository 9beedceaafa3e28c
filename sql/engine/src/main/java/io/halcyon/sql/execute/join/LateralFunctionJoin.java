package io.halcyon.sql.execute.join;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.execute.operator.FunctionRows;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A {@link LateralJoin} with built-in functions such as `unnest`, which opens no operator for each
/// left row. It computes their arguments for a whole batch, and does not check the join's
/// condition. The error of a value is raised after the rows before it have been returned. Owned by
/// one thread.
public final class LateralFunctionJoin implements BatchSource {
  private static final long GATHERED_BYTES_MAX = 256 << 10;

  /// The first batch is small, because the consumer may stop early.
  private static final int FIRST_ROWS = 16;

  /// Is told of the function scan's work, for `EXPLAIN ANALYZE`.
  public interface Listener {
    void onScanned(int calls, int rows);
  }

  private final BatchSource left;
  private final BoundQuery.Join join;
  private final BoundQuery.FunctionScan scan;
  private final FunctionRows functions;
  private final EvaluationContext context;
  private final Listener listener;
  private @Nullable List<List<CompiledExpression>> compiled;
  private int rowsMax = FIRST_ROWS;
  private @Nullable SqlError failure;
  private Batch lefts = new Batch(0, List.of());
  // The operands of each call for all left rows; null if they are computed for each row.
  private @Nullable List<List<Vector>> operands;
  private int at;
  // The right rows of the current left row; null until they are opened.
  private @Nullable Iterator<@Nullable Object[]> rights;
  private boolean found;

  /// @param join one that this operator {@link #supports}
  public LateralFunctionJoin(
      BatchSource left, BoundQuery.Join join, EvaluationContext context, Listener listener) {
    this.left = BatchSources.sliced(left);
    this.join = join;
    this.scan = (BoundQuery.FunctionScan) join.right();
    this.functions = new FunctionRows(scan, context);
    this.context = context;
    this.listener = listener;
  }

  /// Returns whether a join has no side effects, and its condition can be checked afterwards.
  public static boolean supports(BoundQuery.Join join) {
    BoundExpression condition = join.condition();
    return join.right() instanceof BoundQuery.FunctionScan scan
        && scan.calls().stream().allMatch(LateralFunctionJoin::isBuiltIn)
        && DeterminismAnalyzer.isDeterministic(join)
        && (join.kind() == Kind.INNER
            || condition == null
            || (condition instanceof BoundExpression.Constant(_, _, _, Boolean holds) && holds));
  }

  private static boolean isBuiltIn(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Subquery _, BoundExpression.OuterAggregate _ -> false;
      case BoundExpression.Call call when call.function().isOfUsers() -> false;
      default -> BoundTrees.allChildren(expression, LateralFunctionJoin::isBuiltIn);
    };
  }

  @Override
  public @Nullable Batch next() {
    while (failure == null) {
      context.expressionMemory().checkNotCancelled();
      if (at < lefts.size()) {
        Batch joined = joined();
        if (joined.size() > 0) {
          return joined;
        }
        continue;
      }
      Batch more = left.next();
      if (more == null) {
        return null;
      }
      lefts = more;
      at = 0;
      try {
        operands = operandsOf(more);
      } catch (SqlError e) {
        // The failing row may not be needed, and the operands of one row may fit in memory.
        if (!e.sqlState().equals(SqlState.OUT_OF_MEMORY)) {
          requireOfValue(e);
        }
        operands = null;
      }
    }
    throw failure;
  }

  private static void requireOfValue(SqlError error) {
    if (!error.isOfValue()) {
      throw error;
    }
  }

  private List<List<Vector>> operandsOf(Batch rows) {
    if (compiled == null) {
      int width = join.left().columns().size();
      compiled =
          Lists.map(
              scan.calls(),
              call ->
                  Lists.map(
                      FunctionRows.operands(call),
                      each ->
                          CompiledExpression.folded(BoundTrees.raise(each, -1), width, context)));
    }
    return Lists.map(compiled, ofCall -> Lists.map(ofCall, each -> each.evaluate(rows, context)));
  }

  /// Returns the next joined rows of the left batch, which may be none.
  private Batch joined() {
    List<@Nullable Object[]> values = new ArrayList<>();
    int[] leftRows = new int[rowsMax];
    long bytes = 0;
    int calls = 0;
    int returned = 0;
    try {
      while (at < lefts.size() && values.size() < rowsMax && bytes < GATHERED_BYTES_MAX) {
        if (rights == null) {
          calls++;
          rights = open();
          found = false;
        }
        leftRows[values.size()] = at;
        if (rights.hasNext()) {
          values.add(rights.next());
          bytes += SizeEstimator.of(values.getLast());
          found = true;
          returned++;
          continue;
        }
        if (!found && join.kind() == Kind.LEFT) {
          values.add(new Object[scan.columns().size()]);
        }
        rights = null;
        at++;
      }
    } catch (SqlError e) {
      requireOfValue(e);
      failure = e;
    }
    listener.onScanned(calls, returned);
    rowsMax = Math.min(Batch.ROWS, rowsMax + values.size());
    return Batches.beside(
        lefts.select(leftRows, values.size()), Batches.of(values, scan.columns()));
  }

  private Iterator<@Nullable Object[]> open() {
    context.expressionMemory().checkNotCancelled();
    int row = operands == null ? 0 : at;
    List<List<Vector>> known = operands == null ? operandsOf(lefts.between(at, at + 1)) : operands;
    return functions.open((call, operand) -> known.get(call).get(operand).get(row));
  }

  @Override
  public void close() {
    rights = null;
    left.close();
  }
}
