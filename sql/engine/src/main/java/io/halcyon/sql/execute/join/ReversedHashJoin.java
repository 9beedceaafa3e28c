package io.halcyon.sql.execute.join;

import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.Conjunction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An inner hash join whose left input has turned out to be the smaller one. The left input is the
/// build side and the right input is the probe side. This is "role reversal" in Graefe, Bunker and
/// Cooper, "Hash Joins and Hash Teams in Microsoft SQL Server" (VLDB 1998). Owned by one thread.
final class ReversedHashJoin implements BatchSource {
  private final JoinSpec spec;
  private final BatchSource right;
  private final EvaluationContext context;
  private final JoinTable table;
  private boolean probing;

  /// @param left all rows of the left input
  ReversedHashJoin(JoinSpec spec, List<Batch> left, BatchSource right, EvaluationContext context) {
    this.spec = spec;
    this.right = right;
    this.context = context;
    JoinSpec reversed =
        new JoinSpec(
            JoinKind.INNER,
            spec.rightColumns(),
            spec.leftColumns(),
            spec.rightKeys(),
            spec.leftKeys(),
            spec.keyTypes(),
            null,
            null,
            Batch.ROWS);
    this.table = new JoinTable(reversed, Batches.concat(left, spec.leftColumns()), context);
  }

  @Override
  public @Nullable Batch next() {
    while (true) {
      Batch pairs = probing ? table.pairs() : null;
      if (pairs == null) {
        Batch more = right.next();
        probing = more != null;
        if (more == null) {
          return null;
        }
        table.begin(more);
      } else if (pairs.size() > 0) {
        Batch rows = leftFirst(pairs);
        if (rows.size() > 0) {
          return rows;
        }
      }
    }
  }

  /// Restores the join's column order, and returns the pairs that satisfy the residual predicate.
  private Batch leftFirst(Batch pairs) {
    List<Vector> columns = new ArrayList<>(pairs.columns());
    Collections.rotate(columns, spec.leftColumns().size());
    Batch rows = new Batch(pairs.size(), columns);
    Conjunction residual = spec.residual();
    return residual == null ? rows : residual.filter(rows, context);
  }

  @Override
  public void close() {
    right.close();
  }
}
