package io.halcyon.sql.execute;

import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.evaluate.EvaluationContext;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Opens the rows behind a {@link BoundQuery.Barrier}. Serves one statement.
record Barriers(Executor executor, EvaluationContext context) {
  Opened open(BoundQuery.Barrier barrier, Request request) {
    List<BoundExpression> passing = new ArrayList<>();
    List<BoundExpression> kept = new ArrayList<>();
    BitSet columns = new BitSet();
    for (BoundExpression condition : request.conditions()) {
      BoundExpression safe = Leakproof.in(context).within(barrier, condition);
      if (safe == null) {
        kept.add(condition);
      } else {
        passing.add(safe);
      }
      Conjuncts.columns(condition, columns);
    }
    Request below = request.withConditions(List.of()).with(passing, columns);
    // Rows are ranked when all conditions have been checked.
    below =
        kept.isEmpty()
            ? below.ranked(request.ranking())
            : below.withRowsMax(Long.MAX_VALUE).withRowsEach(Long.MAX_VALUE);
    Opened rows = executor.open(barrier.input(), below, context);
    return new Opened(
        Executor.filtered(rows.rows(), kept, barrier.columns().size(), context), rows.sorted());
  }
}
