package io.halcyon.router.sql;

import io.halcyon.core.config.Describe;
import io.halcyon.sql.engine.EngineConfig;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Settings of SQL, prefix `router.sql`.
///
/// @param sessionsMax sessions over gRPC at a time, at most
/// @param statementBytesMax bytes of rows that one statement may keep in memory, at most
/// @param memoryBytesMax bytes of rows that all statements may keep in memory, at most
/// @param spillDirectory where temporary files are; null for the system's directory
/// @param spillBytesMax bytes that all temporary files may have, at most
/// @param catalogLease for how long transactions go by this router's copy of the catalog
/// @param jobLease for how long a job stays this router's without a sign of life
@Describe("SQL, however it is asked for.")
public record SqlConfig(
    @Describe("Sessions over gRPC at a time, at most; more are refused (Overloaded).")
        int sessionsMax,
    @Describe(
            "Bytes of rows that one statement may keep in memory, at most. Beyond, sorts, hash joins and"
                + " groups go on in temporary files; what cannot fails (53200).")
        long statementBytesMax,
    @Describe(
            "Bytes of rows that all statements may keep in memory together, at most; never more than a"
                + " quarter of the heap. Beyond, those that can go on in temporary files, and for the"
                + " others the statement that keeps the most is cancelled (53200).")
        long memoryBytesMax,
    @Describe(
            "Directory for the temporary files of statements; without it the system's. The files have no"
                + " names there, and are gone when the router ends.")
        @Nullable Path spillDirectory,
    @Describe(
            "Bytes that all temporary files may have together, at most (53100). 0: there are none.")
        long spillBytesMax,
    @Describe(
            "For how long transactions go by this router's copy of the catalog without looking; a"
                + " change of the schema waits for that long at most. 0s: they look each time.")
        Duration catalogLease,
    @Describe(
            "For how long a long change of the schema stays this router's job without a sign of life;"
                + " then another router carries it on.")
        Duration jobLease) {
  private static final Duration LEASE_MAX = Duration.ofMinutes(1);

  /// Timestamps may be a second ahead after a change of leader.
  private static final Duration JOB_LEASE_MIN = Duration.ofSeconds(3);

  public static final SqlConfig DEFAULT =
      new SqlConfig(
          1_000,
          256L << 20,
          4L << 30,
          null,
          64L << 30,
          Duration.ofSeconds(2),
          EngineConfig.DEFAULT.jobLease());

  public SqlConfig {
    if (sessionsMax < 1) {
      throw new IllegalArgumentException(
          "router.sql.sessions-max must be positive: " + sessionsMax);
    }
    if (statementBytesMax < 1 << 20) {
      throw new IllegalArgumentException(
          "router.sql.statement-bytes-max must be at least 1 MiB: " + statementBytesMax);
    }
    if (memoryBytesMax < 1 << 20) {
      throw new IllegalArgumentException(
          "router.sql.memory-bytes-max must be at least 1 MiB: " + memoryBytesMax);
    }
    if (spillBytesMax < 0) {
      throw new IllegalArgumentException(
          "router.sql.spill-bytes-max must not be negative: " + spillBytesMax);
    }
    if (catalogLease.isNegative() || catalogLease.compareTo(LEASE_MAX) > 0) {
      throw new IllegalArgumentException(
          "router.sql.catalog-lease must be between 0s and 1m: " + catalogLease);
    }
    if (jobLease.compareTo(JOB_LEASE_MIN) < 0 || jobLease.compareTo(LEASE_MAX) > 0) {
      throw new IllegalArgumentException(
          "router.sql.job-lease must be between 3s and 1m: " + jobLease);
    }
  }
}
