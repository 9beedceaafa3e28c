package io.halcyon.router.sql;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.sql.auth.login.SessionStartup;
import io.halcyon.sql.session.Timeouts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Keeps the sessions of unary calls, so that the next call of the same connection finds its plans.
///
/// An idle session is in its initial state, holds nothing in the cluster, and is not listed. It is
/// reused only while the catalog is unchanged, so every call is admitted as a new session would be.
/// Thread-safe.
final class CallSessionPool {
  private static final int IDLE_MAX = 256;
  private static final Duration IDLE_TIME = Duration.ofSeconds(30);

  /// A session with more characters of settings is not kept.
  private static final int SETTINGS_CHARS_MAX = 4 << 10;

  private final SqlServices services;
  private final LongPredicate isLeased;
  private final int sessionsMax;

  // The last of each deque was used last.
  @GuardedBy("this")
  private final Map<CallSession.Key, Deque<CallSession>> byKey = new HashMap<>();

  // When each session became idle, the earliest first.
  @GuardedBy("this")
  private final LinkedHashMap<CallSession, Long> idleSinceNanos = new LinkedHashMap<>();

  @GuardedBy("this")
  private boolean sweepScheduled;

  /// @param isLeased tells without a request that a version of the catalog is current
  CallSessionPool(SqlServices services, LongPredicate isLeased, int sessionsMax) {
    this.services = services;
    this.isLeased = isLeased;
    this.sessionsMax = sessionsMax;
  }

  /// Returns a session in its initial state. Blocks.
  ///
  /// @throws SqlError if the caller may not connect to the database, or a setting is invalid
  CallSession take(CallSession.Key key) {
    CallSession idle = poll(key);
    if (idle != null && isLeased.test(idle.catalogVersion())) {
      return idle;
    }
    boolean reused = false;
    try {
      SessionStartup startup = services.admit(key.caller(), key.database());
      if (idle != null && idle.catalogVersion() == startup.catalog().version()) {
        reused = true;
        return idle;
      }
      return new CallSession(services, key, startup, sessionsMax);
    } finally {
      if (idle != null && !reused) {
        idle.session().close();
      }
    }
  }

  private synchronized @Nullable CallSession poll(CallSession.Key key) {
    Deque<CallSession> sessions = byKey.get(key);
    return sessions == null ? null : remove(sessions.getLast());
  }

  @GuardedBy("this")
  private CallSession remove(CallSession idle) {
    idleSinceNanos.remove(idle);
    byKey.computeIfPresent(
        idle.key(),
        (_, sessions) -> {
          sessions.removeLastOccurrence(idle);
          return sessions.isEmpty() ? null : sessions;
        });
    return idle;
  }

  /// Takes back a session that has been reset.
  void put(CallSession idle) {
    long chars = 0;
    for (var setting : idle.key().settings().entrySet()) {
      chars += setting.getKey().length() + setting.getValue().length();
    }
    CallSession evicted = chars > SETTINGS_CHARS_MAX ? idle : add(idle);
    if (evicted != null) {
      evicted.session().close();
    }
  }

  /// Returns the session that no longer fits, if any.
  private synchronized @Nullable CallSession add(CallSession idle) {
    byKey.computeIfAbsent(idle.key(), _ -> new ArrayDeque<>()).addLast(idle);
    idleSinceNanos.put(idle, services.clock().monotonicNanos());
    scheduleSweep();
    return idleSinceNanos.size() > IDLE_MAX ? remove(idleSinceNanos.firstEntry().getKey()) : null;
  }

  @GuardedBy("this")
  private void scheduleSweep() {
    if (!sweepScheduled && !idleSinceNanos.isEmpty()) {
      sweepScheduled = true;
      Timeouts.Watch _ =
          services
              .timeouts()
              .watch(
                  IDLE_TIME.toMillis(),
                  () -> Thread.ofVirtual().name("halcyon-sql-idle").start(this::sweep));
    }
  }

  private void sweep() {
    removeExpired().forEach(idle -> idle.session().close());
  }

  private synchronized List<CallSession> removeExpired() {
    long before = services.clock().monotonicNanos() - IDLE_TIME.toNanos();
    List<CallSession> expired = new ArrayList<>();
    while (!idleSinceNanos.isEmpty() && idleSinceNanos.firstEntry().getValue() - before <= 0) {
      expired.add(remove(idleSinceNanos.firstEntry().getKey()));
    }
    sweepScheduled = false;
    scheduleSweep();
    return expired;
  }
}
