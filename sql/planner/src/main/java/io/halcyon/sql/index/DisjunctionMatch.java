package io.halcyon.sql.index;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.evaluate.Folding;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An `OR` of which each operand bounds the keys of an index, together with the other predicates.
/// One scan reads the ranges of all operands.
///
/// @param operands the bounds of each operand
public record DisjunctionMatch(BoundExpression.Or or, List<IndexMatch> operands) {
  /// Returns the match of the `OR` that bounds the most key parts; null if none bounds any.
  public static @Nullable DisjunctionMatch of(IndexLayout index, List<BoundExpression> conditions) {
    DisjunctionMatch best = null;
    for (BoundExpression condition : conditions) {
      DisjunctionMatch match =
          condition instanceof BoundExpression.Or or
              ? of(index, or, Comparison.among(conditions))
              : null;
      if (match != null && (best == null || match.depth() > best.depth())) {
        best = match;
      }
    }
    return best;
  }

  private static @Nullable DisjunctionMatch of(
      IndexLayout index, BoundExpression.Or or, List<Comparison> common) {
    List<IndexMatch> operands = new ArrayList<>();
    for (BoundExpression operand : leaves(or, BoundExpression.Or.class).toList()) {
      // A value that is computed at execution might fail where an earlier operand has decided.
      List<Comparison> own =
          Lists.filter(
              Comparison.among(leaves(operand, BoundExpression.And.class).toList()),
              each -> each.value() == null || isGiven(each.value()));
      // An index is bounded by the first comparison that fits.
      IndexMatch match = index.match(Stream.concat(own.stream(), common.stream()).toList());
      if (!Lists.any(match.bounds(), own::contains)) {
        return null;
      }
      operands.add(match);
    }
    return operands.size() < 2 ? null : new DisjunctionMatch(or, List.copyOf(operands));
  }

  private static Stream<BoundExpression> leaves(
      BoundExpression predicate, Class<? extends BoundExpression> connective) {
    return connective.isInstance(predicate)
        ? BoundTrees.children(predicate).stream().flatMap(each -> leaves(each, connective))
        : Stream.of(predicate);
  }

  /// Immutable expressions of parameters are folded before any row is read in any case.
  private static boolean isGiven(BoundExpression value) {
    return value instanceof BoundExpression.Leaf || Folding.isImmutable(value, true);
  }

  private int depth() {
    return operands.stream().mapToInt(each -> each.bounds().size()).min().orElseThrow();
  }

  /// Returns the `OR`, and the other predicates that bound the keys of any operand.
  public List<BoundExpression> boundingPredicates(List<BoundExpression> conditions) {
    List<BoundExpression> bounding = new ArrayList<>();
    for (BoundExpression condition : conditions) {
      Comparison comparison = Comparison.of(condition);
      if (comparison == null
          ? condition.equals(or)
          : Lists.any(operands, each -> each.bounds().contains(comparison))) {
        bounding.add(condition);
      }
    }
    return bounding;
  }
}
