package io.halcyon.sql.plans;

import io.halcyon.sql.plans.Queries.Query;
import java.util.List;

/// No plan evaluates an expression for a row that the query keeps from it.
class GuardsTest extends SeededComparison {
  @Override
  String name() {
    return "guards";
  }

  @Override
  List<Query> statements(long seed) {
    return GuardedQueries.workload(seed, PER_SEED / 2);
  }

  @Override
  boolean mayFail() {
    return false;
  }
}
