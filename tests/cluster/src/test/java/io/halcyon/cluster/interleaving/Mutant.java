package io.halcyon.cluster.interleaving;

/// Faults that [Mutations] plants in the production code. Each must be detected.
public enum Mutant {
  /// A replay's results are not compared with those that the client has seen.
  REPLAY_NOT_COMPARED(Scenario.SERIALIZABLE, 1, "violates strict serializability"),
  /// A query that found nothing is not replayed.
  EMPTY_RESULT_NOT_RECORDED(Scenario.SERIALIZABLE, 2, "violates strict serializability"),
  /// A query is replayed only up to its last row.
  END_OF_SCAN_NOT_RECORDED(Scenario.SERIALIZABLE, 1, "violates strict serializability"),
  /// A statement that failed and was rolled back is not replayed.
  FAILED_STATEMENT_NOT_REPLAYED(Scenario.SERIALIZABLE, 1, "violates strict serializability"),
  /// A commit whose outcome is unknown is replayed.
  AMBIGUOUS_COMMIT_REPLAYED(Scenario.UNANSWERED_COMMITS, 2, "duplicate elements"),
  /// A later attempt keeps its sequence value although it has read a row with a greater one.
  RETRY_KEEPS_SEQUENCE_VALUE(Scenario.LEDGER, 1, "read the balance"),
  /// An upsert locks the index entry before the row.
  UPSERT_LOCKS_ENTRY_FIRST(Scenario.UPSERTS, 1, "needless deadlocks");

  private final Scenario scenario;
  private final long detectingSeed;
  private final String evidence;

  Mutant(Scenario scenario, long detectingSeed, String evidence) {
    this.scenario = scenario;
    this.detectingSeed = detectingSeed;
    this.evidence = evidence;
  }

  Scenario scenario() {
    return scenario;
  }

  long detectingSeed() {
    return detectingSeed;
  }

  /// Returns whether a run has the kind of violation that this mutant must cause.
  boolean isDetectedBy(Outcome outcome) {
    return outcome.violations().stream().anyMatch(violation -> violation.contains(evidence));
  }
}
