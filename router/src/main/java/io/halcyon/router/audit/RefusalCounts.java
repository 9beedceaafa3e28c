package io.halcyon.router.audit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;
import java.util.HashMap;
import java.util.Map;

/// Bounds the records of refusals, which cost their client nothing, and counts the rest. Each
/// source has its own allowance, so a flood does not hide another client. Thread-safe.
final class RefusalCounts {
  static final int RECORDS_PER_SOURCE_MAX = 60;
  static final int RECORDS_MAX = 1_200;
  static final int KINDS_MAX = 500;
  private static final String OTHERS = "too many to tell";

  /// What the refusals of one count have in common.
  record Kind(boolean login, String user, String from, String action, AuditOutcome outcome) {}

  @GuardedBy("this")
  private final Map<String, Integer> recordsBySource = new HashMap<>();

  @GuardedBy("this")
  private int records;

  @GuardedBy("this")
  private Map<Kind, Long> counts = new HashMap<>();

  /// Returns whether a refusal gets a record of its own. Otherwise it has been counted.
  synchronized boolean admit(Actor actor, AuditEvent event, AuditOutcome outcome) {
    // A client that has not logged in can choose any name.
    String source = actor.authenticated() ? actor.from() + " " + actor.user() : actor.from();
    if (records < RECORDS_MAX && recordsBySource.getOrDefault(source, 0) < RECORDS_PER_SOURCE_MAX) {
      records++;
      recordsBySource.merge(source, 1, Integer::sum);
      return true;
    }
    boolean login = event.auditClass() == AuditClass.LOGIN;
    Kind kind =
        new Kind(login, AuditRecord.name(actor.user()), actor.from(), event.action(), outcome);
    if (counts.size() >= KINDS_MAX && !counts.containsKey(kind)) {
      kind = new Kind(login, OTHERS, actor.from(), OTHERS, outcome);
    }
    if (counts.size() >= 2 * KINDS_MAX && !counts.containsKey(kind)) {
      kind = new Kind(login, OTHERS, OTHERS, OTHERS, new AuditOutcome(outcome.kind(), ""));
    }
    counts.merge(kind, 1L, Long::sum);
    return false;
  }

  /// Returns the counts since the previous call, and renews the allowances.
  synchronized Map<Kind, Long> take() {
    Map<Kind, Long> taken = counts;
    counts = new HashMap<>();
    recordsBySource.clear();
    records = 0;
    return taken;
  }
}
