package io.halcyon.verify.workload;

/// The verdict of a verification, from best to worst.
public enum Decision {
  /// Nothing was seen that contradicts the guarantees.
  VALID("valid"),
  /// Nothing was found, but not everything could be decided.
  UNKNOWN("unknown"),
  /// A guarantee was violated.
  ANOMALIES("anomalies");

  private final String word;

  Decision(String word) {
    this.word = word;
  }

  public String word() {
    return word;
  }

  /// Returns the worse of two.
  public Decision and(Decision other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
