package io.halcyon.sql.storage;

import io.halcyon.sql.encoding.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds preconditions that a transaction's commit checks, in place of reads.
public interface CommitConditions {
  /// Assumes, without reading, that keys about to be written are absent. The commit fails if one
  /// exists.
  ///
  /// @return false, without effect, if a blind write is not possible
  boolean assumeAbsent(List<byte[]> keys);

  /// Buffers a blind update of a row that the transaction has neither read nor written. The commit
  /// must come next, and fails if the row does not exist.
  ///
  /// @param key of a table that is neither temporary nor cached
  /// @param patch an encoded {@link io.halcyon.sql.encoding.RowPatch}; null deletes the row
  void patch(byte[] key, byte @Nullable [] patch);

  /// Returns the result of the patch from the commit's response; empty if there is none.
  byte[] patchResult();

  /// Records, without reading, that keys are known to be unchanged up to a timestamp. A commit
  /// above that timestamp validates that they still are.
  void assumeUnchanged(KeyRange keys, long until);

  /// Keeps the commit above all snapshots that this process knows of now. Otherwise a transaction
  /// may commit at its own snapshot, and so appear in later snapshots that were taken before its
  /// commit.
  void commitAfterPresent();
}
