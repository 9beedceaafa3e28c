package io.halcyon.sql.engine;

import io.halcyon.sql.catalog.SchemaConflicts;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Makes sure that the catalog is as the statement under way sees it. A lease may have passed
/// unnoticed until something is read (docs/adr/0016). Owned by the session's thread.
final class Confirmation {
  private final SchemaBoundTransaction storage;
  private final BooleanSupplier adopt;
  private boolean late;
  private boolean due;

  /// @param adopt has the transaction go by the last catalog; returns whether that is another one
  Confirmation(SchemaBoundTransaction storage, BooleanSupplier adopt) {
    this.storage = storage;
    this.adopt = adopt;
  }

  /// Reads the catalog's version, unless something was read that would have shown a change.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001, if it has changed
  void unlessRead() {
    if (storage.unconfirmed() && late) {
      due = true;
    } else if (storage.unconfirmed()) {
      storage.catchUp();
      requireSame();
    }
  }

  /// Runs a statement that changes rows, of which nothing is told before its end. What it reads
  /// will as a rule confirm the lease, so that a `nextval()` before that need not give it up.
  <R> R after(Supplier<R> statement) {
    if (late) {
      return statement.get();
    }
    due = false;
    late = true;
    R result;
    try {
      result = statement.get();
    } finally {
      late = false;
    }
    if (due) {
      unlessRead();
      requireSame();
    }
    return result;
  }

  private void requireSame() {
    if (adopt.getAsBoolean()) {
      throw SchemaConflicts.changedMeanwhile();
    }
  }
}
