package io.halcyon.sql.plan.physical;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.plan.logical.PlanningContext;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A join condition, split by how its conjuncts are checked.
///
/// @param equalities the conjuncts from which `keys` were derived
/// @param residual the other conjuncts, over the columns of both inputs
/// @param search null if there are keys, or if every pair is tried

public record JoinCondition(
    List<JoinKey> keys,
    List<BoundExpression> equalities,
    List<BoundExpression> residual,
    @Nullable JoinSearch search) {
  public static JoinCondition of(List<BoundExpression> on, int leftWidth, PlanningContext context) {
    List<JoinKey> keys = new ArrayList<>();
    List<BoundExpression> equalities = new ArrayList<>();
    List<BoundExpression> residual = new ArrayList<>();
    for (BoundExpression conjunct : on) {
      JoinKey key = JoinKey.of(conjunct, leftWidth);
      if (key == null) {
        residual.add(conjunct);
      } else {
        keys.add(key);
        equalities.add(conjunct);
      }
    }
    return new JoinCondition(
        List.copyOf(keys),
        List.copyOf(equalities),
        List.copyOf(residual),
        keys.isEmpty() ? JoinSearch.of(on, leftWidth, context) : null);
  }
}
