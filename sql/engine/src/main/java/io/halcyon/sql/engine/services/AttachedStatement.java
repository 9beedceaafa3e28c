package io.halcyon.sql.engine.services;

import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgcatalog.SystemTables;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The statement or job that a session's services currently serve. They all read it, and {@link
/// DistributedSessionServices} moves it from one statement to the next. Owned by the session's
/// thread.
final class AttachedStatement {
  private final BooleanSupplier cancelled;
  private final PrivilegeCheckerCache checkers = new PrivilegeCheckerCache();
  private SessionServices session = SessionServices.NONE;
  // Supplies the catalog, including the statement's changes so far.
  private Supplier<@Nullable CatalogView> catalog = () -> null;
  private @Nullable PrivilegeChecker privileges;
  private @Nullable EngineTransaction transaction;
  private boolean readsPast;
  private Runnable onSnapshot = () -> {};

  /// @param cancelled polled during waits
  AttachedStatement(BooleanSupplier cancelled) {
    this.cancelled = cancelled;
  }

  /// @param onSnapshot runs when the statement comes to depend on its snapshot
  void attach(SessionContext context, EngineTransaction transaction, Runnable onSnapshot) {
    this.transaction = transaction;
    this.onSnapshot = onSnapshot;
    readsPast = transaction.mode().readAt() != null;
    transaction.actAs(context);
    privileges = checkers.in(transaction.snapshot(), context);
    session = context.services();
    catalog = () -> transaction.view(context.alongCurrentPath());
  }

  /// Returns what attaches the current statement again, within the same transaction.
  Runnable saved() {
    SessionServices ownSession = session;
    Supplier<@Nullable CatalogView> ownCatalog = catalog;
    PrivilegeChecker ownPrivileges = privileges;
    return () -> {
      session = ownSession;
      catalog = ownCatalog;
      privileges = ownPrivileges;
    };
  }

  void attachJob(SessionContext submitter, Supplier<CatalogSnapshot> jobCatalog) {
    privileges = PrivilegeChecker.of(jobCatalog.get(), submitter);
    session = submitter.services();
    catalog =
        () -> new CatalogView(jobCatalog.get(), submitter.searchPath(), SystemTables.byName());
  }

  /// Drops the reference to an ended transaction and its writes, because the session may be idle
  /// for days. The catalog is retained to resolve names in rows that are yet to be sent.
  void onTransactionEnd() {
    if (transaction != null) {
      CatalogView last = catalog.get();
      transaction = null;
      catalog = () -> last;
    }
  }

  /// Returns the services that the statement came with: those of its SQL session.
  SessionServices session() {
    return session;
  }

  RecordedInputs inputs() {
    return session.inputs();
  }

  /// Returns null for a job, and between transactions.
  @Nullable EngineTransaction transaction() {
    return transaction;
  }

  Runnable onSnapshot() {
    return onSnapshot;
  }

  /// Returns the privileges of the statement's user.
  PrivilegeChecker privileges() {
    return Objects.requireNonNull(privileges, "no statement is under way");
  }

  /// Returns the catalog as the last statement saw it; null before the first.
  @Nullable CatalogView lastView() {
    return catalog.get();
  }

  /// Returns the statement's catalog, verified to be up to date.
  CatalogView view() {
    CatalogView current = catalog.get();
    if (current == null) {
      throw new IllegalStateException("no statement is under way");
    }
    if (transaction != null) {
      transaction.catalogCheck().verifyIfUnconfirmed();
    }
    return current;
  }

  /// Returns whether the transaction reads as of an earlier time.
  boolean readsPast() {
    return readsPast;
  }

  /// Past privileges must not grant access to data that exists only in its current state.
  void requirePresent(String what) {
    if (readsPast) {
      throw SqlError.unsupported(what + " as of an earlier time");
    }
  }

  /// See {@link io.halcyon.sql.context.TransactionAccess#flushInserts}.
  void flushInserts() {
    if (transaction != null) {
      transaction.pendingInserts().flush();
    }
  }

  void requireNotCancelled() {
    if (cancelled.getAsBoolean()) {
      throw SqlError.cancelled();
    }
  }
}
