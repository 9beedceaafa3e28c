package io.halcyon.sql.engine.schemachange;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.DrawnValue;
import io.halcyon.sql.context.SessionContext;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The session in which a job runs its statement on behalf of the submitter.
///
/// @param context the submitter's context, with the services that the statement's expressions call
/// @param drawn supplies the last value of each sequence that they have used, in the order of the
///   draws
/// @param release releases the advisory locks that those expressions acquired
public record JobSession(
    SessionContext context, Supplier<List<DrawnValue>> drawn, Runnable release) {
  /// Opens the sessions of jobs. Thread-safe.
  public interface Factory {
    /// @param catalog supplies the catalog in which names are resolved
    /// @param cancelled polled during waits
    JobSession open(
        SessionContext submitter,
        int database,
        Supplier<CatalogSnapshot> catalog,
        BooleanSupplier cancelled);
  }
}
