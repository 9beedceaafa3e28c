package io.halcyon.router.activity;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/// A statement as an operator may see it.
///
/// @param session what `pg_backend_pid()` says in it
/// @param text without its constants and comments
/// @param now what it is at, or was at last
/// @param nanos time in each phase; together all of its time
public record StatementReport(
    int session, String user, String text, Phase now, Map<Phase, Long> nanos) {
  public StatementReport {
    nanos = Collections.unmodifiableMap(new EnumMap<>(nanos));
  }

  public long totalNanos() {
    return nanos.values().stream().mapToLong(Long::longValue).sum();
  }
}
