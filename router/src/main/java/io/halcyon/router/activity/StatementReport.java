package io.halcyon.router.activity;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/// A redacted statement and its timings, for operators.
///
/// @param session the session's `pg_backend_pid()`
/// @param text the SQL without constants and comments
/// @param now the current phase, or the last one
/// @param nanos the time in each phase; the sum is the statement's duration
public record StatementReport(
    int session, String user, String text, Phase now, Map<Phase, Long> nanos) {
  public StatementReport {
    nanos = Collections.unmodifiableMap(new EnumMap<>(nanos));
  }

  public long totalNanos() {
    return nanos.values().stream().mapToLong(Long::longValue).sum();
  }
}
