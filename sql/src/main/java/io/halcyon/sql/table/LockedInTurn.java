package io.halcyon.sql.table;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.value.Batch;
import org.jspecify.annotations.Nullable;

/// `FOR UPDATE` and `FOR SHARE` of rows that are searched for: locks no more of them than are
/// taken, so that `LIMIT 1` leaves the second row to somebody else. Owned by one thread.
final class LockedInTurn implements BatchSource {
  private final BatchSource candidates;
  private final RowSource locker;
  private final @Nullable StorageTransaction search;
  private long wanted;
  private @Nullable Batch ahead;
  private int from;

  /// @param wanted how many rows will be taken, as far as known
  /// @param search ended with this; null if the candidates are found in the locker's own
  ///   transaction
  LockedInTurn(
      BatchSource candidates, RowSource locker, long wanted, @Nullable StorageTransaction search) {
    this.candidates = candidates;
    this.locker = locker;
    this.wanted = wanted;
    this.search = search;
  }

  @Override
  public @Nullable Batch next() {
    while (true) {
      Batch rows = ahead;
      if (rows == null || from == rows.size()) {
        rows = candidates.next();
        ahead = rows;
        from = 0;
      }
      if (rows == null) {
        return null;
      }
      int count = (int) Math.min(rows.size() - from, wanted > 0 ? wanted : Long.MAX_VALUE);
      Batch taken = locker.taken(rows.between(from, from + count));
      from += count;
      wanted -= taken.size();
      if (taken.size() > 0) {
        return taken;
      }
    }
  }

  @Override
  public void close() {
    candidates.close();
    if (search != null) {
      search.rollback();
    }
  }
}
