package io.halcyon.sql.engine;

import io.halcyon.sql.catalog.SchemaConflicts;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Verifies that the current statement's catalog is still the newest. A catalog lease may have
/// expired unnoticed until the transaction reads something (docs/adr/0016). Owned by the session's
/// thread.
final class Confirmation {
  private final SchemaBoundTransaction storage;
  private final BooleanSupplier adopt;
  private boolean late;
  private boolean due;

  /// @param adopt switches the transaction to the latest known catalog, and returns whether it
  ///   differs
  Confirmation(SchemaBoundTransaction storage, BooleanSupplier adopt) {
    this.storage = storage;
    this.adopt = adopt;
  }

  /// Reads the catalog version, unless an earlier read would already have revealed a change.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if the catalog has changed
  void unlessRead() {
    if (storage.unconfirmed() && late) {
      due = true;
    } else if (storage.unconfirmed()) {
      storage.catchUp();
      requireSame();
    }
  }

  /// Runs a DML statement and defers the check to its end; the client sees no result before then.
  /// The statement's reads usually confirm the lease, so an earlier `nextval()` need not give it
  /// up.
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
