package io.halcyon.sql.catalog.store;

import io.halcyon.sql.storage.StorageReads;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Bounds the automatic moves that run at once, so that no database takes all turns. A job that has
/// copied its table and waits to commit lets the next table be copied. A paused job does not count,
/// or one table's owner could stop all moves. Not thread-safe.
public final class MoveSlots {
  private static final int COPIES_MAX = 4;
  private static final int JOBS_MAX = 64;
  private static final int JOBS_PER_DATABASE_MAX = 4;

  // The database of each job, and the databases of those that are copying.
  private final List<Integer> running = new ArrayList<>();
  private final Set<Integer> copying = new HashSet<>();
  private final Set<Integer> tables = new HashSet<>();

  /// @param entries all pending moves in the transaction
  public MoveSlots(List<PendingMoves.Entry> entries, StorageReads transaction) {
    for (PendingMoves.Entry entry : entries) {
      Job job = entry.jobIn(transaction);
      if (job == null || job.end() != null) {
        continue;
      }
      tables.add(entry.table());
      if (job.state() != Job.State.PAUSED) {
        running.add(job.asker().databaseId());
        if (entry.heldBack().isEmpty()) {
          copying.add(job.asker().databaseId());
        }
      }
    }
  }

  /// Returns whether a table's move may start, and counts it if so.
  public boolean tryTake(int table, int database) {
    if (tables.contains(table)
        || copying.contains(database)
        || copying.size() >= COPIES_MAX
        || running.size() >= JOBS_MAX
        || running.stream().filter(each -> each == database).count() >= JOBS_PER_DATABASE_MAX) {
      return false;
    }
    tables.add(table);
    copying.add(database);
    running.add(database);
    return true;
  }
}
