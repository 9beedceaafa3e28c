package io.halcyon.sql.plans;

import io.halcyon.sql.plans.Queries.Query;
import java.util.List;

/// Random changes of tables with random triggers and foreign keys return and leave what they do in
/// PostgreSQL.
class TriggeredChangesTest extends SeededComparison {
  @Override
  String name() {
    return "triggers";
  }

  @Override
  List<Query> statements(long seed) {
    return new TriggeredChanges(new SeededChoices(seed)).statements(PER_SEED);
  }

  @Override
  boolean mayFail() {
    return true;
  }
}
