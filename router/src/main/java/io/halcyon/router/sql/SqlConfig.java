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
/// @param jobLease for how long a job stays this router's without a heartbeat
/// @param statistics whether statements, scans and writes are counted
/// @param defaultIsolation the level of transactions for which nothing else chooses one
/// @param spread when colocated tables spread by themselves
@Describe("SQL, over both gRPC and the PostgreSQL protocol.")
public record SqlConfig(
    @Describe("Maximum concurrent SQL sessions over gRPC; more are rejected (Overloaded).")
        int sessionsMax,
    @Describe(
            "Memory limit for the rows of one statement. Beyond it, sorts, hash joins and "
                + "aggregations spill to disk; other operators fail (53200).")
        long statementBytesMax,
    @Describe(
            "Memory limit for the rows of all statements; capped at a quarter of the heap. "
                + "Beyond it, statements spill to disk if they can; otherwise the largest of the "
                + "tenant that holds the most is canceled (53200).")
        long memoryBytesMax,
    @Describe(
            "Directory for spill files; by default the system's temporary directory. The "
                + "files are unlinked, so they disappear when the router exits.")
        @Nullable Path spillDirectory,
    @Describe("Maximum total size of spill files (53100); 0 disables spilling.") long spillBytesMax,
    @Describe(
            "How long transactions may use this router's cached catalog without revalidating "
                + "it. DML outlasts an outage of the catalog's shard of three quarters of this; DDL "
                + "waits this long for a failed router. 0s revalidates every time.")
        Duration catalogLease,
    @Describe(
            "How long a router keeps a schema change job without a heartbeat before another "
                + "router resumes the job.")
        Duration jobLease,
    @Describe(
            "Whether this router counts statements, scans and writes for the pg_stat views. "
                + "Unused indexes are not reported while any router has it off.")
        boolean statistics,
    @Describe(
            "Isolation level of SQL transactions that name none; read-committed suits applications "
                + "that never retry. ALTER SYSTEM, databases, roles and sessions override it. Give "
                + "all routers the same value. The flag --default-isolation sets it too.")
        DefaultIsolation defaultIsolation,
    SpreadConfig spread,
    ReplicationConfig replication) {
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
          Duration.ofSeconds(6),
          EngineConfig.DEFAULT.jobLease(),
          true,
          DefaultIsolation.SERIALIZABLE,
          SpreadConfig.DEFAULT,
          ReplicationConfig.DEFAULT);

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

  public SqlConfig withDefaultIsolation(DefaultIsolation level) {
    return new SqlConfig(
        sessionsMax,
        statementBytesMax,
        memoryBytesMax,
        spillDirectory,
        spillBytesMax,
        catalogLease,
        jobLease,
        statistics,
        level,
        spread,
        replication);
  }

  public SqlConfig withSpread(SpreadConfig other) {
    return new SqlConfig(
        sessionsMax,
        statementBytesMax,
        memoryBytesMax,
        spillDirectory,
        spillBytesMax,
        catalogLease,
        jobLease,
        statistics,
        defaultIsolation,
        other,
        replication);
  }
}
