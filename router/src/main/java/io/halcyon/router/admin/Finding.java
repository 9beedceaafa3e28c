package io.halcyon.router.admin;

/// Something about a cluster that an operator should know.
///
/// @param where a node, a shard or the cluster, as commands name it
/// @param what is the matter, in words that follow `where` and a colon
/// @param advice what to do about it
public record Finding(Severity severity, String where, String what, String advice) {
  /// How urgent it is, the most urgent first.
  public enum Severity {
    /// Something cannot be used.
    CRITICAL,
    /// One more failure may do harm, or clients are held up.
    WARNING,
    /// Good to know; perhaps wanted so.
    NOTICE
  }

  /// Returns the same of another place.
  Finding at(String other) {
    return new Finding(severity, other, what, advice);
  }
}
