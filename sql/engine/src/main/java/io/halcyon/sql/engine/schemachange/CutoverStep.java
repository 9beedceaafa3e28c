package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.lock.MetadataLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// For which transactions an attempt to commit a move waits, and how long. Later attempts wait for
/// fewer, and some wait longer (docs/internals/colocation.md#the-cutover).
enum CutoverStep {
  /// Briefly, for all transactions of the database.
  DATABASE(0.3, 1),
  /// Briefly, for the table's users and the holders of the snapshot lock.
  USERS(0.3, 1),
  /// Like `USERS`, but not for the table's readers.
  WRITERS(0.3, 1),
  /// Like `WRITERS`, for long enough that transactions which always overlap come to an end.
  DRAIN(8, 30),
  /// Like `DRAIN`, and then commits even if some are still open.
  FORCE(8, 600);

  private static final int FIRST_USERS = 3;
  private static final int FIRST_WRITERS = 7;

  /// Draining is rare, because it stalls others even if a transaction then stays open.
  private static final List<Integer> DRAINS = List.of(8, 40);

  // Multiples of the setting `pause-max`.
  private final double waitFactor;
  private final int limitFactor;

  CutoverStep(double waitFactor, int limitFactor) {
    this.waitFactor = waitFactor;
    this.limitFactor = limitFactor;
  }

  /// @param attempt counted from 1
  /// @param overdue whether the move has waited for as long as any transaction deserves
  static CutoverStep of(int attempt, boolean overdue) {
    if (attempt < FIRST_WRITERS) {
      return attempt < FIRST_USERS ? DATABASE : USERS;
    }
    if (overdue && attempt > DRAINS.getFirst()) {
      return FORCE;
    }
    return DRAINS.contains(attempt) ? DRAIN : WRITERS;
  }

  boolean isLong() {
    return this == DRAIN || this == FORCE;
  }

  /// Returns how long the holders of each lock get to end.
  Duration waitFor(Duration pauseMax) {
    return Duration.ofNanos((long) (waitFactor * pauseMax.toNanos()));
  }

  /// Returns how long new transactions may wait in all.
  Duration limit(Duration pauseMax) {
    return pauseMax.multipliedBy(limitFactor);
  }

  /// Returns the locks to take, in the order in which transactions take them. A statement locks
  /// only the table that it names, which may be an ancestor.
  List<Integer> locks(TableDescriptor table, CatalogSnapshot catalog) {
    int database = catalog.database().id();
    if (this == DATABASE) {
      return List.of(MetadataLocks.databaseLock(database));
    }
    List<Integer> tables =
        Lists.map(catalog.partitions().withAncestors(table).reversed(), TableDescriptor::id);
    List<Integer> locks = new ArrayList<>(List.of(MetadataLocks.snapshotLock(database)));
    locks.addAll(this == USERS ? tables : MetadataLocks.writerLocks(tables));
    return locks;
  }
}
