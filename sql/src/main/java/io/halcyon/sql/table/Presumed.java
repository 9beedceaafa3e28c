package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.BoundChange;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a statement has taken for granted without asking, so that its commit has to find it so
/// (docs/internals/two-phase-commit.md#blind-writes): that keys of unique indexes are vacant, or
/// that a row is there. Only for a statement that is a transaction by itself: its client hears
/// nothing before the commit. Owned by the session's thread.
public final class Presumed {
  /// A key that a row is about to take.
  ///
  /// @param taken makes the error for when another has it
  record Wanted(byte[] key, Supplier<SqlError> taken) {}

  private final StorageTransaction transaction;
  private boolean allowed;
  private boolean patched;
  private List<Wanted> vacant = List.of();

  Presumed(StorageTransaction transaction) {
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
    boolean may = allowed && !change.returning().given();
    allowed = false;
    if (!may) {
      return false;
    }
    if (change instanceof BoundChange.Update update) {
      byte[] key =
          NamedRow.mayPatch(layout, update.assignments())
              ? NamedRow.key(layout, update.source(), context)
              : null;
      byte[] patch = key == null ? null : NamedRow.patch(layout, update.assignments(), context);
      patched = key != null && patch != null && transaction.patch(key, patch);
    } else if (change instanceof BoundChange.Delete delete
        && NamedRow.goesAlone(layout.table(), catalog)) {
      byte[] key = NamedRow.key(layout, delete.source(), context);
      patched = key != null && transaction.patch(key, null);
    }
    return patched;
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
