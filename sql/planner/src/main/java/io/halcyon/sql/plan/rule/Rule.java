package io.halcyon.sql.plan.rule;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.plan.logical.RuleName;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A rewrite that is applied wherever it matches. Stateless.
interface Rule {
  /// Returns an equivalent plan with the same columns; null if the rule does not match.
  @Nullable BoundQuery apply(BoundQuery node, RuleContext context);

  /// Returns the name by which the rule can be disabled, or null if correctness depends on the
  /// rule.
  default @Nullable RuleName name() {
    return null;
  }

  /// Returns whether the rule matches its own output, and must therefore be applied only once to a
  /// node.
  default boolean matchesOwnResult() {
    return false;
  }

  /// Rewrites a node or, if that is a filter, its input, so that the filter can be pushed further.
  static @Nullable BoundQuery belowFilter(
      BoundQuery node, Function<BoundQuery, @Nullable BoundQuery> rewrite) {
    if (node instanceof Filter filter) {
      BoundQuery input = rewrite.apply(filter.input());
      return input == null ? null : new Filter(input, filter.condition());
    }
    return rewrite.apply(node);
  }
}
