package io.halcyon.router.admin;

/// A result of a health check that an operator should see.
///
/// @param where a node, a shard or the cluster, as commands name it
/// @param what the problem, worded to follow `where` and a colon
/// @param advice the suggested remedy
public record Finding(Severity severity, String where, String what, String advice) {
  /// The urgency of a finding, the most urgent first.
  public enum Severity {
    /// Something is unavailable.
    CRITICAL,
    /// One more failure may do harm, or clients are delayed.
    WARNING,
    /// Informational; the condition may be intended.
    NOTICE
  }

  /// Returns the same finding for another location.
  Finding at(String other) {
    return new Finding(severity, other, what, advice);
  }
}
