package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.catalog.SchemaConflicts;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Verifies that the current statement's catalog is still the newest. A catalog lease may have
/// expired unnoticed until the transaction reads something (docs/adr/0016). Owned by the session's
/// thread.
public final class CatalogVersionCheck {
  private final SchemaBoundTransaction storage;
  private final BooleanSupplier switchToLatestCatalog;
  private boolean deferring;
  private boolean due;

  /// @param switchToLatestCatalog switches the transaction to the latest known catalog, and returns
  ///   whether it differs
  CatalogVersionCheck(SchemaBoundTransaction storage, BooleanSupplier switchToLatestCatalog) {
    this.storage = storage;
    this.switchToLatestCatalog = switchToLatestCatalog;
  }

  /// Reads the catalog version, unless an earlier read would already have revealed a change.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if the catalog may have changed before the
  ///   statement began
  public void verifyIfUnconfirmed() {
    if (storage.isLeaseUnconfirmed() && deferring) {
      due = true;
    } else if (storage.isLeaseUnconfirmed()) {
      storage.confirmLease();
      requireUnchanged();
    }
  }

  /// Runs a DML statement and defers the check to its end; the client sees no result before then.
  /// The statement's reads usually confirm the lease, so an earlier `nextval()` need not give it
  /// up.
  public <R> R runThenVerify(Supplier<R> statement) {
    if (deferring) {
      return statement.get();
    }
    due = false;
    deferring = true;
    R result;
    try {
      result = statement.get();
    } finally {
      deferring = false;
    }
    if (due) {
      verifyIfUnconfirmed();
      requireUnchanged();
    }
    return result;
  }

  private void requireUnchanged() {
    if (!storage.wasLeasedCatalogCurrent() && switchToLatestCatalog.getAsBoolean()) {
      throw SchemaConflicts.changedMeanwhile();
    }
  }
}
