package io.halcyon.sql.table.write;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.encoding.EntryWrites.KeyClaim;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.PatchResult;
import io.halcyon.sql.table.TableLayout;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Performs blind writes, which skip a read and add a precondition that the commit checks instead
/// (docs/internals/two-phase-commit.md#blind-writes). The precondition is that unique keys are
/// absent, or that a row exists. Only an autocommit statement may write blindly, because its client
/// receives no result before the commit. Owned by the session's thread.
public final class BlindWrites {
  private static final PatchResult PATCHED_WITHOUT_RETURNING = new PatchResult.Patched(() -> null);

  private final StorageTransaction transaction;
  private final IntSupplier rowVersion;
  private boolean defersNextCheck;
  private boolean patched;

  private List<KeyClaim> assumedAbsent = List.of();

  BlindWrites(StorageTransaction transaction, IntSupplier rowVersion) {
    this.rowVersion = rowVersion;
    this.transaction = transaction;
  }

  /// Leaves the next uniqueness check to the commit. The transaction must not have written
  /// anything.
  public void deferNextUniqueCheck() {
    defersNextCheck = true;
  }

  /// Undoes {@link #deferNextUniqueCheck}.
  public void cancelDeferral() {
    defersNextCheck = false;
  }

  /// Tries to make the absence of unique keys a commit precondition. Returns false if the caller
  /// has to read the keys.
  boolean tryAssumeAbsent(List<KeyClaim> keys) {
    boolean accepted = defersNextCheck && transaction.assumeAbsent(Lists.map(keys, KeyClaim::key));
    // Later keys could collide with the transaction's own writes.
    defersNextCheck = false;
    assumedAbsent = accepted ? keys : assumedAbsent;
    return accepted;
  }

  /// See {@link TableModifier#patchRow}.
  public PatchResult patchRow(
      BoundDml dml, TableLayout layout, CatalogSnapshot catalog, EvaluationContext context) {
    PatchResult result =
        switch (dml) {
          case BoundDml.Update update -> update(update, layout, context);
          case BoundDml.Delete delete -> delete(delete, layout, catalog, context);
          case BoundDml.Insert _, BoundDml.Merge _ -> PatchResult.NeedsRead.INSTANCE;
        };
    patched = result instanceof PatchResult.Patched;
    return result;
  }

  private PatchResult update(
      BoundDml.Update update, TableLayout layout, EvaluationContext context) {
    boolean independent =
        layout.independentColumns().containsAll(update.assignments().keySet())
            && update.target().checks().updated().isEmpty();
    byte[] key = independent ? BlindWriteTarget.key(layout, update.source(), context) : null;
    if (key == null) {
      return PatchResult.NeedsRead.INSTANCE;
    }
    UpdatePushdown pushdown = new UpdatePushdown(layout, key, context);
    byte[] patch = pushdown.patch(update, rowVersion.getAsInt());
    if (patch == null) {
      return PatchResult.NeedsRead.INSTANCE;
    }
    boolean accepted = transaction.patch(key, patch);
    if (!accepted) {
      return PatchResult.NeedsRead.INSTANCE;
    }
    return update.returning().given()
        ? new PatchResult.Patched(() -> pushdown.returning(transaction.patchResult()))
        : PATCHED_WITHOUT_RETURNING;
  }

  private PatchResult delete(
      BoundDml.Delete delete,
      TableLayout layout,
      CatalogSnapshot catalog,
      EvaluationContext context) {
    boolean independent =
        !delete.returning().given() && BlindWriteTarget.hasNoDependents(layout.table(), catalog);
    byte[] key = independent ? BlindWriteTarget.key(layout, delete.source(), context) : null;
    if (key == null) {
      return PatchResult.NeedsRead.INSTANCE;
    }
    boolean accepted = transaction.patch(key, null);
    return accepted ? PATCHED_WITHOUT_RETURNING : PatchResult.NeedsRead.INSTANCE;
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
  public @Nullable SqlError checkAbsentKeys(StorageTransaction snapshot) {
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
