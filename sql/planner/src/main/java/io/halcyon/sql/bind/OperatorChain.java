package io.halcyon.sql.bind;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bound.BoundExpression;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds `a || b || c …` in a loop, and keeps its tree shallow however long it is: after each
/// segment the value so far becomes the operand of a `Case` without branches, whose placeholder the
/// next segment starts from. Operators apply in the order of the text all the same.
record OperatorChain(BindContext context, ExpressionBinder operands, PredicateBinder predicates) {
  /// Not that of other placeholders: this one may stand within their providers' operands.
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
