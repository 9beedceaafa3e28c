package io.halcyon.router.activity;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// A redacted statement and its timings, for operators.
///
/// @param session the session's `pg_backend_pid()`
/// @param application the session's `application_name`
/// @param text the SQL without constants and comments
/// @param tags its sqlcommenter tags
/// @param now the current phase, or the last one
/// @param nanos the time in each phase; the sum is the statement's duration
public record StatementReport(
    int session,
    String user,
    String database,
    String application,
    String text,
    SortedMap<String, String> tags,
    Phase now,
    Map<Phase, Long> nanos) {
  public StatementReport {
    tags = Collections.unmodifiableSortedMap(new TreeMap<>(tags));
    nanos = Collections.unmodifiableMap(new EnumMap<>(nanos));
  }

  public long totalNanos() {
    return nanos.values().stream().mapToLong(Long::longValue).sum();
  }
}
