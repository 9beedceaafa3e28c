package io.halcyon.sql.table.write;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.encoding.EntryWrites.KeyClaim;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.CommitConditions;
import io.halcyon.sql.storage.StorageReads;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The preconditions that a transaction's blind writes have left to its commit: that unique keys
/// are absent, or that a row exists (docs/internals/two-phase-commit.md#blind-writes). Owned by the
/// session's thread.
public final class BlindWrites {

  private final CommitConditions transaction;
  private UniqueCheck nextCheck = UniqueCheck.IMMEDIATE;
  private boolean patched;

  private List<KeyClaim> assumedAbsent = List.of();

  BlindWrites(CommitConditions transaction) {
    this.transaction = transaction;
  }

  void beginStatement(UniqueCheck check) {
    nextCheck = check;
  }

  /// Tries to make the absence of unique keys a commit precondition. Returns false if the caller
  /// has to read the keys.
  boolean tryAssumeAbsent(List<KeyClaim> keys) {
    boolean accepted =
        nextCheck == UniqueCheck.FIRST_AT_COMMIT
            && transaction.assumeAbsent(Lists.map(keys, KeyClaim::key));
    // Later keys could collide with the transaction's own writes.
    nextCheck = UniqueCheck.IMMEDIATE;
    assumedAbsent = accepted ? keys : assumedAbsent;
    return accepted;
  }

  /// Buffers a patch, and makes the existence of its row a commit precondition.
  ///
  /// @param patch null deletes the row
  public void patch(byte[] key, byte @Nullable [] patch) {
    transaction.patch(key, patch);
    patched = true;
  }

  /// Returns whether the commit has the precondition that a row exists.
  public boolean assumesRowExists() {
    return patched;
  }

  /// Returns whether any keys are assumed to be absent and have not been checked since.
  public boolean assumesKeysAbsent() {
    return !assumedAbsent.isEmpty();
  }

  /// Reads the keys that were assumed to be absent, and clears them.
  ///
  /// @param snapshot another transaction to read in
  /// @return the unique violation for the first key that exists; null if none exists
  public @Nullable SqlError checkAbsentKeys(StorageReads snapshot) {
    List<KeyClaim> keys = assumedAbsent;
    assumedAbsent = List.of();
    return firstDuplicate(keys, snapshot::get);
  }

  /// @param reader returns the values of keys
  static @Nullable SqlError firstDuplicate(
      List<KeyClaim> keys, Function<List<byte[]>, List<byte @Nullable []>> reader) {
    List<byte @Nullable []> found = reader.apply(Lists.map(keys, KeyClaim::key));
    for (int i = 0; i < found.size(); i++) {
      byte[] value = found.get(i);
      if (value != null) {
        return keys.get(i).taken().apply(value);
      }
    }
    return null;
  }
}
