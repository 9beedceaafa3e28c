package io.halcyon.router.health;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.router.admin.Finding;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The health checks that query system views.
public enum SqlCheck {
  LOCKS,
  INDEXES,
  REPLICATION,
  JOBS,
  USAGE,
  LIMITS;

  /// Runs queries with a superuser's privileges.
  @FunctionalInterface
  public interface Queries {
    /// Returns the rows, each with its values as text by column name and without its NULLs.
    ///
    /// @throws HalcyonException if the query fails
    List<Map<String, String>> run(String sql);
  }

  /// Blocks. A failure becomes a finding, so that it does not hide the others.
  public List<Finding> run(Queries queries, Audience audience) {
    try {
      return switch (this) {
        case LOCKS -> BlockedSessions.of(queries, audience);
        case INDEXES -> IndexFindings.of(queries, audience);
        case REPLICATION -> ReplicationFindings.of(ReplicationStatus.read(queries), audience);
        case JOBS -> JobFindings.of(JobStatus.read(queries), audience);
        case USAGE -> NoisyTenants.of(queries, audience);
        case LIMITS -> LimitFindings.of(queries, audience);
      };
    } catch (HalcyonException e) {
      return notChecked(audience == Audience.PUBLIC ? "the query failed" : e.failure().message());
    }
  }

  /// Returns the finding that explains why this check has no result.
  public List<Finding> notChecked(String why) {
    return List.of(
        new Finding(
            Finding.Severity.NOTICE,
            name().toLowerCase(Locale.ROOT),
            "not checked: " + why,
            switch (this) {
              case LOCKS -> "see halcyon admin txn list --blocked";
              case INDEXES, REPLICATION, JOBS, USAGE, LIMITS -> "run halcyon doctor again later";
            }));
  }
}
