package io.halcyon.sql.engine.lock;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.store.AdvisoryLockStore;
import io.halcyon.sql.catalog.store.AdvisoryLockStore.Holder;
import io.halcyon.sql.catalog.store.AdvisoryLockStore.Wait;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One session's wait for an advisory lock, with deadlock detection once a second.
///
/// The nodes of the wait-for graph are sessions. Routers report the waits for rows and tables;
/// waits for advisory locks are stored. Every cycle through an advisory lock contains a session
/// that waits for one. Of those sessions, the last to begin waiting is the victim.
///
/// Owned by the session's thread.
final class AdvisoryWait implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AdvisoryWait.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration RECORD_LIFE = INTERVAL.multipliedBy(10);

  private final Storage storage;
  private final Sessions sessions;
  private final PhysicalClock clock;
  private final int processId;
  private final Wait own;
  private long checkedNanos;
  private boolean recorded;

  AdvisoryWait(Storage storage, Sessions sessions, PhysicalClock clock, int processId, Wait own) {
    this.storage = storage;
    this.sessions = sessions;
    this.clock = clock;
    this.processId = processId;
    this.own = own;
    this.checkedNanos = clock.monotonicNanos();
  }

  /// Checks for a deadlock if a check is due. Call it repeatedly while the session waits.
  ///
  /// @throws SqlError 40P01 if this session is the victim of a deadlock
  void requireNoDeadlock() {
    if (processId == 0 || clock.monotonicNanos() - checkedNanos < INTERVAL.toNanos()) {
      return;
    }
    recorded = true;
    storage.update(
        transaction -> AdvisoryLockStore.writeWait(transaction, processId, own, RECORD_LIFE));
    List<Integer> cycle = cycle();
    // The edges are not read atomically, so check twice: the edges of a real deadlock persist.
    if (!cycle.isEmpty() && cycle.equals(cycle())) {
      throw new SqlError(SqlState.DEADLOCK_DETECTED, "deadlock detected")
          .withDetail(
              "Process %d waits for an advisory lock; blocked by process %s."
                  .formatted(
                      processId,
                      cycle.stream()
                          .map(String::valueOf)
                          .collect(Collectors.joining(", which is blocked by process "))));
    }
    checkedNanos = clock.monotonicNanos();
  }

  /// Returns the sessions of a cycle through this session in which no session began its advisory
  /// lock wait later. Returns an empty list if there is no such cycle.
  private List<Integer> cycle() {
    Map<Integer, SortedSet<Integer>> blockers = sessions.rowAndTableBlockers();
    return storage.readSnapshot(snapshot -> {
      Map<Integer, Integer> reachedFrom = new HashMap<>();
      Deque<Integer> open = new ArrayDeque<>(List.of(processId));
      while (!open.isEmpty() && !reachedFrom.containsKey(processId)) {
        int waiter = open.remove();
        for (int blocker : blockersOf(waiter, blockers, snapshot)) {
          if (blocker != 0
              && blocker != waiter
              && reachedFrom.putIfAbsent(blocker, waiter) == null) {
            open.add(blocker);
          }
        }
      }
      Deque<Integer> way = new ArrayDeque<>();
      for (int at = processId;
          reachedFrom.containsKey(at) && (way.isEmpty() || at != processId);
          at = reachedFrom.get(at)) {
        way.addFirst(at);
      }
      return List.copyOf(way);
    });
  }

  private SortedSet<Integer> blockersOf(
      int waiter, Map<Integer, SortedSet<Integer>> ofRowsAndTables, StorageReads snapshot) {
    Wait wait = AdvisoryLockStore.waitOf(snapshot, waiter);
    if (wait == null) {
      return ofRowsAndTables.getOrDefault(waiter, Collections.emptySortedSet());
    }
    boolean later =
        wait.sinceMillis() == own.sinceMillis()
            ? waiter > processId
            : wait.sinceMillis() > own.sinceMillis();
    if (later) {
      return Collections.emptySortedSet();
    }
    return AdvisoryLockStore.holders(snapshot, wait.space(), wait.number()).stream()
        .filter(holder -> wait.exclusive() || holder.exclusive())
        .map(Holder::processId)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public void close() {
    if (!recorded) {
      return;
    }
    try {
      storage.update(transaction -> AdvisoryLockStore.removeWait(transaction, processId));
    } catch (HalcyonException e) {
      // The record will expire.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("a wait's record was left behind");
    }
  }
}
