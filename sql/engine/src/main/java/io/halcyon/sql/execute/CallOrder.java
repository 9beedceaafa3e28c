package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.catalog.Routines;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How far the order of a statement's calls can be observed
/// (docs/internals/sql-execution.md#functions).
///
/// @param routines null if the statement calls no user-defined function
/// @param rowByRow whether each row must pass the whole statement before the calls for the next
/// @param changesSettings whether a call may change a setting, which any expression may read
public record CallOrder(@Nullable Routines routines, boolean rowByRow, boolean changesSettings) {
  /// The order of a statement whose calls neither see nor change tables or settings.
  public static final CallOrder ANY = new CallOrder(null, false, false);

  /// Returns whether a call in some expressions sees or changes tables or settings as they are at
  /// that moment.
  public boolean mattersTo(List<? extends @Nullable BoundExpression> expressions) {
    return (routines != null && routines.dependOnOrder(UserCalls.in(expressions)))
        || (changesSettings && VolatileCalls.in(expressions).mayReadSettings())
        || changesSettings(expressions);
  }

  /// Like {@link #mattersTo}, if other statements may run between the rows.
  boolean mattersToCursor(List<? extends @Nullable BoundExpression> expressions) {
    return mattersTo(expressions)
        || (routines != null && routines.mayReadSettings(UserCalls.in(expressions)));
  }

  boolean changesSettings(List<? extends @Nullable BoundExpression> expressions) {
    return changesSettings
        && (VolatileCalls.in(expressions).callsSetConfig()
            || (routines != null && routines.mayChangeSettings(UserCalls.in(expressions))));
  }

  /// Returns whether reading a plan's rows may change a setting.
  boolean changesSettings(PhysicalPlan plan) {
    return changesSettings
        && (changesSettings(expressions(plan))
            || Lists.any(plan.operator().inputs(), this::changesSettings));
  }

  private static List<BoundExpression> expressions(PhysicalPlan plan) {
    return switch (plan.operator()) {
      case PhysicalOperator.Source(var leaf) -> QueryParts.expressions(leaf);
      case PhysicalOperator.CommonTableScan scan -> UserCalls.expressionsOf(scan.table().query());
      case PhysicalOperator.Project project -> project.expressions();
      default -> predicates(plan);
    };
  }

  /// Returns the predicates that a plan's own operator tests.
  static List<BoundExpression> predicates(PhysicalPlan plan) {
    return switch (plan.operator()) {
      case PhysicalOperator.Scan scan -> scan.access().conditions();
      case PhysicalOperator.Filter filter -> filter.predicates();
      case PhysicalOperator.HashJoin join -> join.condition().residual();
      default -> List.of();
    };
  }
}
