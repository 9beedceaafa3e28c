package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.Repeatable;
import io.halcyon.sql.bind.SortKey;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;

/// Opens select lists: conditions and orders are said over their input where they can be, and what
/// nobody looks at is not computed. Serves one statement.
record Projections(Executor executor, EvaluationContext context) {
  Opened open(BoundQuery.Project project, Request request) {
    List<BoundExpression> expressions = lookedAt(project, request);
    int inputWidth = project.input().columns().size();
    List<BoundExpression> moved = new ArrayList<>();
    List<BoundExpression> kept = new ArrayList<>();
    BitSet needed = new BitSet();
    for (BoundExpression condition : request.conditions()) {
      BitSet outputs = Conjuncts.columns(condition);
      if (outputs.stream().allMatch(i -> Conjuncts.movable(expressions.get(i)))
          && Conjuncts.substitutable(condition, expressions)) {
        BoundExpression below = Conjuncts.substitute(condition, expressions::get);
        moved.add(below);
        Conjuncts.columns(below, needed);
      } else {
        kept.add(condition);
      }
    }
    expressions.forEach(expression -> Conjuncts.columns(expression, needed));
    List<SortKey> order = Paths.below(request.order(), expressions);
    Request below = new Request(moved, needed, order, request.rowsMax(), request.rowsEach());
    if (!kept.isEmpty() || request.order().size() != order.size()) {
      below = below.withRowsMax(Long.MAX_VALUE).withRowsEach(Long.MAX_VALUE);
    }
    if (kept.isEmpty()) {
      below = below.ranked(Paths.below(request.ranking(), expressions));
    }
    Opened input = executor.open(project.input(), below, context);
    executor.subPlans(expressions, inputWidth, context);
    List<CompiledExpression> compiled =
        Lists.map(expressions, each -> CompiledExpression.folded(each, inputWidth, context));
    UnaryOperator<Batch> computed =
        batch ->
            new Batch(batch.size(), Lists.map(compiled, each -> each.evaluate(batch, context)));
    UnaryOperator<BatchSource> step =
        rows ->
            Executor.filtered(Sources.mapped(rows, computed), kept, expressions.size(), context);
    boolean sorted = input.sorted() && order.size() == request.order().size();
    return new Opened(
        Effects.sparing(executor, Sources.sliced(input.rows()), step, expressions, request, sorted),
        sorted);
  }

  /// Returns a list's expressions, with NULL for those that are not needed and have no effects.
  private static List<BoundExpression> lookedAt(BoundQuery.Project project, Request request) {
    List<BoundExpression> all = project.expressions();
    if (request.needed().nextClearBit(0) >= all.size()) {
      return all;
    }
    BitSet needed = (BitSet) request.needed().clone();
    request.conditions().forEach(condition -> Conjuncts.columns(condition, needed));
    request.order().forEach(key -> Conjuncts.columns(key.expression(), needed));
    List<BoundExpression> left = new ArrayList<>(all);
    for (int i = needed.nextClearBit(0); i < all.size(); i = needed.nextClearBit(i + 1)) {
      BoundExpression unused = all.get(i);
      if (Repeatable.is(unused)) {
        left.set(
            i, new BoundExpression.Constant(unused.at(), unused.type(), unused.modifier(), null));
      }
    }
    return left;
  }
}
