package io.halcyon.sql.restore;

import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageWrites;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The stored state of a database copy.
///
/// The *cursor* is the first source key that has not been copied. It contains a row's values, so it
/// is stored and deleted with the copy of that row's table, and not in the job's record. Its key is
/// `shadow id | auxiliary index | 0 (4)`.
///
/// @param timestamp that of the snapshot; 0 before the copy has started
/// @param shadowIds in the order of the template's storage ids
/// @param cursorAt the shadow id that has the cursor; 0 before the first run has ended
/// @param restarts how many earlier snapshots were given up
record CopyCheckpoint(long timestamp, List<Integer> shadowIds, int cursorAt, int restarts) {
  CopyCheckpoint {
    shadowIds = List.copyOf(shadowIds);
  }

  static CopyCheckpoint of(RunningJob<?> job) {
    return Objects.requireNonNullElse(
        job.progress().checkpointAs(CopyCheckpoint.class), notStarted(0));
  }

  static CopyCheckpoint notStarted(int restarts) {
    return new CopyCheckpoint(0, List.of(), 0, restarts);
  }

  byte @Nullable [] cursor(StorageReads transaction) {
    return cursorAt == 0 ? null : transaction.getValidated(cursorKey(cursorAt));
  }

  /// Replaces the cursor, and returns the checkpoint that the same transaction must store.
  CopyCheckpoint moveCursor(StorageWrites transaction, int shadowId, byte[] next) {
    removeCursor(transaction);
    transaction.put(cursorKey(shadowId), next);
    return new CopyCheckpoint(timestamp, shadowIds, shadowId, restarts);
  }

  void removeCursor(StorageWrites transaction) {
    if (cursorAt != 0) {
      transaction.delete(cursorKey(cursorAt));
    }
  }

  /// Also removes a cursor that an attempt has stored without learning that it had.
  void removeAllCursors(StorageWrites transaction) {
    shadowIds.forEach(shadowId -> transaction.delete(cursorKey(shadowId)));
  }

  private static byte[] cursorKey(int shadowId) {
    return StorageIdAllocator.auxiliaryKey(shadowId)
        .appendInt4(0, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }
}
