package io.halcyon.sql.plan.rule;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.plan.logical.RuleName;
import org.jspecify.annotations.Nullable;

/// Replaces a reference to a `WITH` query with the query, unless its rows are shared or it has side
/// effects.
///
/// ```
/// CommonTable(a)  =>  a
/// ```

final class InlineCommonTable implements Rule {
  @Override
  public RuleName name() {
    return RuleName.INLINE_COMMON_TABLE;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {
    return Rule.belowFilter(
        node,
        input ->
            input instanceof BoundQuery.CommonTable(var table, _) && inlines(table)
                ? table.query()
                : null);
  }

  private static boolean inlines(BoundQuery.CommonTable.Definition table) {
    return !table.fenced()
        && (table.inlined() || OuterReferences.in(table.query()))
        && !DeterminismAnalyzer.hasEffects(table.query());
  }
}
