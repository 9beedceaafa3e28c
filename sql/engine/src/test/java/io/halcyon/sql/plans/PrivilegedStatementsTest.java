package io.halcyon.sql.plans;

import io.halcyon.sql.plans.Queries.Query;
import java.util.List;

/// Under random grants, roles may do and are told what they are in PostgreSQL.
class PrivilegedStatementsTest extends SeededComparison {
  @Override
  String name() {
    return "privileges";
  }

  @Override
  List<Query> statements(long seed) {
    return new PrivilegedStatements(new SeededChoices(seed)).statements(PER_SEED);
  }

  /// A function turns errors into their codes, which are compared.
  @Override
  boolean mayFail() {
    return false;
  }
}
