package io.halcyon.sql.bind;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bound.BoundExpression;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds `a || b || c …` iteratively and keeps the tree shallow for any chain length. After each
/// segment, the value so far becomes the operand of a `Case` without branches, and the next segment
/// starts from its placeholder. Operators are still applied in source order.
record OperatorChain(BindContext context, ExpressionBinder operands, PredicateBinder predicates) {
  /// A separate slot, because this placeholder may appear inside the operands of nodes that provide
  /// other placeholders.
  private static final int SLOT = Coercion.SLOT + 1;

  BoundExpression bind(Expression.Binary last) {
    List<Expression.Binary> links = last.chain();
    context.expansion.countAllocated(links.size() - 1L, last.at());
    BoundExpression before = null;
    BoundExpression value = predicates.binary(links.getFirst());
    for (int i = 1; i < links.size(); i++) {
      Expression.Binary link = links.get(i);
      if (i % Expression.Binary.SEGMENT_LINKS == 0) {
        before = following(before, value);
        value = new BoundExpression.Placeholder(link.at(), value.type(), value.modifier(), SLOT);
      }
      value =
          context.operators.call(link.operator(), value, operands.bind(link.right()), link.at());
    }
    return following(before, value);
  }

  private static BoundExpression following(
      @Nullable BoundExpression before, BoundExpression segment) {
    return before == null
        ? segment
        : new BoundExpression.Case(
            segment.at(), segment.type(), segment.modifier(), before, SLOT, List.of(), segment);
  }
}
