package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.Storage;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Keeps the row keys in a job's checkpoints within the placement group of its table. For a pinned
/// table, the stored checkpoint contains only a pointer: the key under which the row key is stored.
///
/// Keys: `shadow storage id | auxiliary index | checkpoint's timestamp (8)`. None is overwritten,
/// so a checkpoint that is stored again after an ambiguous commit still finds its row key. The keys
/// are deleted with the shadow storage id, which no catalog ever references.
///
/// @param shadowId the shadow storage id; 0 if the table is not pinned
public record CheckpointKeys(int shadowId) {
  public static CheckpointKeys of(Storage storage, int group) {
    return new CheckpointKeys(
        group == 0
            ? 0
            : StorageIdAllocator.allocateShadow(storage, StorageLocation.inGroup(group)));
  }

  /// Returns a checkpoint in the form that the transaction has to store; null if the shadow storage
  /// id has expired.
  public JobRun.@Nullable Checkpoint store(
      ReadsAndWrites transaction, JobRun.Checkpoint checkpoint) {
    byte[] next = checkpoint.next();
    if (shadowId == 0 || next == null) {
      return checkpoint;
    }
    if (!StorageIdAllocator.renew(transaction, shadowId)) {
      return null;
    }
    byte[] key =
        StorageIdAllocator.auxiliaryKey(shadowId)
            .appendInt8(checkpoint.draftsAt(), KeyOrder.ASC_NULLS_LAST)
            .distributedBy(0, 0)
            .toBytes();
    transaction.put(key, next);
    return withNext(checkpoint, key);
  }

  /// Returns the checkpoint that an earlier owner of the job stored; null if its key has expired.
  public JobRun.@Nullable Checkpoint load(Storage storage, JobRun.Checkpoint stored) {
    byte[] key = stored.next();
    if (shadowId == 0 || key == null) {
      return stored;
    }
    byte[] next =
        storage.readSnapshot(now -> Optional.ofNullable(now.getValidated(key))).orElse(null);
    return next == null ? null : withNext(stored, next);
  }

  /// Releases the keys after the job has succeeded.
  public void discard(Storage storage) {
    if (shadowId != 0) {
      StorageIdAllocator.abandon(storage, shadowId);
    }
  }

  private static JobRun.Checkpoint withNext(JobRun.Checkpoint old, byte[] next) {
    return new JobRun.Checkpoint(
        old.work(),
        old.drafts(),
        old.draftsAt(),
        next,
        old.rowsAt(),
        old.rows(),
        old.rowsExpected(),
        old.rowsOfRun());
  }
}
