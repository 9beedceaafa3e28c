package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.encoding.EntryWrites.Wanted;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// What a statement has taken for granted without asking, so that its commit has to find it so
/// (docs/internals/two-phase-commit.md#blind-writes): that keys of unique indexes are vacant, or
/// that a row is there. Only for a statement that is a transaction by itself: its client hears
/// nothing before the commit. Owned by the session's thread.
public final class Presumed {
  private final StorageTransaction transaction;
  private final IntSupplier rowVersion;
  private boolean allowed;
  private boolean patched;
  private @Nullable UpdatePushdown returning;
  private List<Wanted> vacant = List.of();

  Presumed(StorageTransaction transaction, IntSupplier rowVersion) {
    this.rowVersion = rowVersion;
    this.transaction = transaction;
  }

  /// Lets the next write presume; the transaction has written nothing so far.
  public void allow() {
    allowed = true;
  }

  void forbid() {
    allowed = false;
  }

  /// Returns false if the keys have to be read.
  boolean vacant(List<Wanted> wanted) {
    boolean done = allowed && transaction.presumeVacant(Lists.map(wanted, Wanted::key));
    // Later ones may be among the transaction's own.
    allowed = false;
    vacant = done ? wanted : vacant;
    return done;
  }

  /// Makes an update or a deletion without reading, if it is of one row that can be changed so.
  ///
  /// @return false if nothing was done
  boolean row(
      BoundChange change, TableLayout layout, CatalogSnapshot catalog, EvaluationContext context) {
    boolean may = allowed;
    allowed = false;
    if (!may) {
      return false;
    }
    if (change instanceof BoundChange.Update update) {
      patched = update(update, layout, context);
    } else if (change instanceof BoundChange.Delete delete
        && !delete.returning().given()
        && NamedRow.goesAlone(layout.table(), catalog)) {
      byte[] key = NamedRow.key(layout, delete.source(), context);
      patched = key != null && transaction.patch(key, null);
    }
    return patched;
  }

  private boolean update(BoundChange.Update update, TableLayout layout, EvaluationContext context) {
    boolean alone =
        layout.loose().containsAll(update.assignments().keySet())
            && update.target().checks().updated().isEmpty();
    byte[] key = alone ? NamedRow.key(layout, update.source(), context) : null;
    if (key == null) {
      return false;
    }
    UpdatePushdown pushdown = new UpdatePushdown(layout, key, context);
    byte[] patch = pushdown.patch(update, rowVersion.getAsInt());
    boolean done = patch != null && transaction.patch(key, patch);
    returning = done && update.returning().given() ? pushdown : null;
    return done;
  }

  /// Returns the row of `RETURNING` of a patch that has committed; null if there is none.
  public @Nullable Batch returned() {
    return returning == null ? null : returning.returning(transaction.patchAnswer());
  }

  /// Returns whether a row is presumed to be there.
  public boolean anyRow() {
    return patched;
  }

  /// Returns whether any keys are presumed vacant and have not been looked at since.
  public boolean anyVacant() {
    return !vacant.isEmpty();
  }

  /// Looks at the keys after all, and forgets them.
  ///
  /// @param snapshot of another transaction
  /// @return the error for the first that is there; null if none is
  public @Nullable SqlError check(StorageTransaction snapshot) {
    List<Wanted> wanted = vacant;
    vacant = List.of();
    return firstTaken(wanted, snapshot::get);
  }

  /// @param reader returns the values of keys
  static @Nullable SqlError firstTaken(
      List<Wanted> wanted, Function<List<byte[]>, List<byte @Nullable []>> reader) {
    List<byte @Nullable []> found = reader.apply(Lists.map(wanted, Wanted::key));
    for (int i = 0; i < found.size(); i++) {
      if (found.get(i) != null) {
        return wanted.get(i).taken().get();
      }
    }
    return null;
  }
}
