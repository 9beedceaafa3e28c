package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.encoding.EntryWrites.KeyClaim;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Performs blind writes, which skip a read and add a precondition that the commit checks instead
/// (docs/internals/two-phase-commit.md#blind-writes). The precondition is that unique keys are
/// absent, or that a row exists. Only an autocommit statement may write blindly, because its client
/// receives no result before the commit. Owned by the session's thread.
public final class BlindWrites {
  private final StorageTransaction transaction;
  private final IntSupplier rowVersion;
  private boolean allowed;
  private boolean patched;
  private @Nullable UpdatePushdown returning;
  private List<KeyClaim> vacant = List.of();

  BlindWrites(StorageTransaction transaction, IntSupplier rowVersion) {
    this.rowVersion = rowVersion;
    this.transaction = transaction;
  }

  /// Allows the next write to be blind. The transaction must not have written anything yet.
  public void allow() {
    allowed = true;
  }

  void forbid() {
    allowed = false;
  }

  /// Tries to make the absence of unique keys a commit precondition. Returns false if the caller
  /// has to read the keys.
  boolean tryAssumeAbsent(List<KeyClaim> keys) {
    boolean accepted = allowed && transaction.assumeAbsent(Lists.map(keys, KeyClaim::key));
    // Later keys could collide with the transaction's own writes.
    allowed = false;
    vacant = accepted ? keys : vacant;
    return accepted;
  }

  /// Tries to update or delete a single row without reading it.
  ///
  /// @return false if nothing was written
  boolean tryPatchRow(
      BoundDml dml, TableLayout layout, CatalogSnapshot catalog, EvaluationContext context) {
    boolean wasAllowed = allowed;
    allowed = false;
    if (!wasAllowed) {
      return false;
    }
    if (dml instanceof BoundDml.Update update) {
      patched = tryUpdate(update, layout, context);
    } else if (dml instanceof BoundDml.Delete delete
        && !delete.returning().given()
        && BlindWriteTarget.hasNoDependents(layout.table(), catalog)) {
      byte[] key = BlindWriteTarget.key(layout, delete.source(), context);
      patched = key != null && transaction.patch(key, null);
    }
    return patched;
  }

  private boolean tryUpdate(BoundDml.Update update, TableLayout layout, EvaluationContext context) {
    boolean independent =
        layout.independentColumns().containsAll(update.assignments().keySet())
            && update.target().checks().updated().isEmpty();
    byte[] key = independent ? BlindWriteTarget.key(layout, update.source(), context) : null;
    if (key == null) {
      return false;
    }
    UpdatePushdown pushdown = new UpdatePushdown(layout, key, context);
    byte[] patch = pushdown.patch(update, rowVersion.getAsInt());
    boolean accepted = patch != null && transaction.patch(key, patch);
    returning = accepted && update.returning().given() ? pushdown : null;
    return accepted;
  }

  /// Returns the `RETURNING` row of a committed patch; null if there is none.
  public @Nullable Batch returningRow() {
    return returning == null ? null : returning.returning(transaction.patchResult());
  }

  /// Returns whether the commit has the precondition that a row exists.
  public boolean assumesRowExists() {
    return patched;
  }

  /// Returns whether any keys are assumed to be absent and have not been checked since.
  public boolean assumesKeysAbsent() {
    return !vacant.isEmpty();
  }

  /// Reads the keys that were assumed to be absent, and clears them.
  ///
  /// @param snapshot another transaction to read in
  /// @return the unique violation for the first key that exists; null if none exists
  public @Nullable SqlError checkAbsentKeys(StorageTransaction snapshot) {
    List<KeyClaim> keys = vacant;
    vacant = List.of();
    return firstDuplicate(keys, snapshot::get);
  }

  /// @param reader returns the values of keys
  static @Nullable SqlError firstDuplicate(
      List<KeyClaim> keys, Function<List<byte[]>, List<byte @Nullable []>> reader) {
    List<byte @Nullable []> found = reader.apply(Lists.map(keys, KeyClaim::key));
    for (int i = 0; i < found.size(); i++) {
      if (found.get(i) != null) {
        return keys.get(i).taken().get();
      }
    }
    return null;
  }
}
