package io.halcyon.sql.plans;

import io.halcyon.sql.plans.Queries.Query;
import java.util.List;
import org.junit.jupiter.api.Tag;

/// Whatever plan is chosen, random queries over thousands of rows, with random keys and indexes and
/// between the transaction's own changes, have PostgreSQL's answers. Nothing in them can fail or is
/// left open by SQL.
@Tag("slow")
class PlansTest extends SeededComparison {
  @Override
  String name() {
    return "plans";
  }

  @Override
  List<Query> statements(long seed) {
    return Workload.of(seed, PER_SEED);
  }

  @Override
  boolean mayFail() {
    return false;
  }
}
