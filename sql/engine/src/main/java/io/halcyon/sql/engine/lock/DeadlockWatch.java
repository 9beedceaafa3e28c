package io.halcyon.sql.engine.lock;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;

/// Looks once a second for a deadlock through one wait for a metadata lock, or in an advisory
/// lock's queue. No transaction of the waiter holds those locks, so only the wait-for graph of
/// sessions shows such a cycle. Its edges are not read atomically, so a cycle counts by how often
/// it has been seen. Owned by the session's thread.
public final class DeadlockWatch {
  /// After how many sightings a waiter acts. Those whose remedy costs least act first.
  public enum Remedy {
    BACK_OFF(1),
    SKIP_QUEUE(1),
    PROCEED_WITHOUT_LOCK(2),
    FAIL(4);

    private final int sightings;

    Remedy(int sightings) {
      this.sightings = sightings;
    }
  }

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final SessionServices session;
  private final PhysicalClock clock;
  private long checkedNanos;
  private int sightings;
  private boolean isPreferredVictim;

  DeadlockWatch(SessionServices session, PhysicalClock clock) {
    this.session = session;
    this.clock = clock;
    this.checkedNanos = clock.monotonicNanos();
  }

  /// Returns whether the waiter is a session. Any other is not in the graph, so all its long waits
  /// count as deadlocks.
  public boolean isExact() {
    return session.identity().processId() != 0;
  }

  /// Returns whether the waiter should apply its remedy now. Call it repeatedly during the wait.
  public boolean isDue(Remedy remedy) {
    if (clock.monotonicNanos() - checkedNanos >= INTERVAL.toNanos()) {
      sightings = !isExact() || isInCycle() ? sightings + 1 : 0;
      checkedNanos = clock.monotonicNanos();
    }
    // One victim is enough, but the preferred one may be waiting for a row.
    boolean defers = remedy == Remedy.FAIL && !isPreferredVictim;
    return sightings >= remedy.sightings + (defers ? 2 : 0);
  }

  /// @throws SqlError 40P01 if the waiter is the victim of a deadlock; 40001 if it is no session
  ///   and has waited long
  public void failIfDue() {
    if (isDue(Remedy.FAIL)) {
      throw isExact()
          ? new SqlError(SqlState.DEADLOCK_DETECTED, "deadlock detected")
              .withDetail("The transaction waits for DDL that is waiting for it.")
          : SchemaConflicts.changedMeanwhile();
    }
  }

  private boolean isInCycle() {
    Map<Integer, SortedSet<Integer>> blockers = session.activity().sessions().blockers();
    int own = session.identity().processId();
    Set<Integer> reached = reachedFrom(own, blockers);
    isPreferredVictim =
        reached.stream()
            .noneMatch(other -> other > own && reachedFrom(other, blockers).contains(own));
    return reached.contains(own);
  }

  private static Set<Integer> reachedFrom(int start, Map<Integer, SortedSet<Integer>> blockers) {
    Set<Integer> reached = new HashSet<>();
    Deque<Integer> open = new ArrayDeque<>(Set.of(start));
    for (Integer waiter = open.poll(); waiter != null; waiter = open.poll()) {
      for (int blocker : blockers.getOrDefault(waiter, Collections.emptySortedSet())) {
        if (blocker != 0 && blocker != waiter && reached.add(blocker)) {
          open.add(blocker);
        }
      }
    }
    return reached;
  }
}
