package io.halcyon.sql.plan.logical;

/// How a locking query's reads of rows that it does not lock are validated.
public enum SearchValidation {
  /// They decide only the order of the candidates, or there are none.
  NONE,
  /// By reading them again for each row that a search with `SKIP LOCKED` has chosen.
  RECHECK,
  /// As the reads of any query, for all candidates.
  DIRECT
}
