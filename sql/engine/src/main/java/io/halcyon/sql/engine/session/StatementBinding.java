package io.halcyon.sql.engine.session;

import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.prepare.StatementPreparer;
import io.halcyon.sql.engine.transaction.CachedTableWrites;
import io.halcyon.sql.engine.transaction.DmlLocks;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.function.Function;

/// Binds a session's statements against the catalog of a transaction. Owned by the session's
/// thread.
final class StatementBinding {
  private final CurrentTransaction current;
  private final StatementScope scope;

  StatementBinding(CurrentTransaction current, StatementScope scope) {
    this.current = current;
    this.scope = scope;
  }

  StatementPreparer preparer(
      List<SqlType> declared, SessionContext sessionContext, EngineTransaction transaction) {
    List<SqlType> types = declared.stream().map(transaction.snapshot()::current).toList();
    return new StatementPreparer(
        types, scope.withServices(sessionContext, transaction), transaction);
  }

  PreparedStatement prepare(
      Statement statement,
      List<SqlType> declared,
      SessionContext sessionContext,
      EngineTransaction transaction) {
    return preparer(declared, sessionContext, transaction).prepare(statement);
  }

  PreparedStatement bind(
      CachedStatement cached, EngineTransaction transaction, SessionContext sessionContext) {
    return cached.bindIn(
        transaction.snapshot(),
        sessionContext,
        (tree, types) -> prepare(tree, types, sessionContext, transaction));
  }

  /// Like {@link #bindAndLockTables}, for a statement that has not begun.
  PreparedStatement bindToDescribe(
      CachedStatement cached, EngineTransaction transaction, SessionContext sessionContext) {
    finishReadsBeforeMove(transaction);
    return bindAndLockTables(cached, transaction, sessionContext);
  }

  private void finishReadsBeforeMove(EngineTransaction transaction) {
    if (transaction.mayFollowMove()) {
      transaction.statementStack().snapshots().saveForCursors();
      transaction.finishReads();
    }
  }

  /// Binds a statement and takes its shared metadata locks, rebinding if the catalog changes
  /// meanwhile.
  private PreparedStatement bindAndLockTables(
      CachedStatement cached, EngineTransaction transaction, SessionContext sessionContext) {
    endPendingSnapshot(transaction);
    while (true) {
      PreparedStatement statement = bind(cached, transaction, sessionContext);
      transaction.actAs(sessionContext);
      if (lockShared(statement, transaction)) {
        return statement;
      }
    }
  }

  /// Returns false if the transaction has switched to a newer catalog.
  private boolean lockShared(PreparedStatement statement, EngineTransaction transaction) {
    TransactionOptions options = current.options();
    DmlLocks locks = transaction.dmlLocks();
    boolean hidesTables = statement.hidesTables();
    if (options.isAutocommit() && statement.onlyReads()) {
      // Only a function's new snapshot can show it a move.
      return !(hidesTables && transaction.hasSnapshotPerStatement())
          || locks.lockTables(List.of(), List.of(), true, false);
    }
    if (options.isImplicit() && statement.onlyReads() && !statement.locksRows()) {
      // Such a statement needs no protection from DDL, but later ones need the database's locks.
      return locks.lockTables(List.of(), List.of(), hidesTables, false);
    }
    if (options.isAutocommit()
        && statement.bound() instanceof PreparedStatement.OfDdl
        && !transaction.ddlLocks().mayHoldTables()) {
      // It needs no table's rows, or becomes a job. If a table's move conflicts, it is retried.
      return true;
    }
    return locks.lockTables(
        statement.tables(), statement.written(), hidesTables, statement.nowait());
  }

  /// Binding may read the catalog, which must not count as a read of the previous statement.
  private void endPendingSnapshot(EngineTransaction transaction) {
    if (transaction.hasPendingStatementSnapshot()) {
      transaction.storage().newSnapshot();
    }
  }

  /// Like {@link #bindAndLockTables}, and first locks the cached tables that the statement writes.
  PreparedStatement bindToExecute(
      CachedStatement cached, EngineTransaction transaction, SessionContext sessionContext) {
    while (transaction.snapshot().hasCachedTables()
        && CachedTableWrites.lockUpFront(
            transaction, bind(cached, transaction, sessionContext).cachedTargets())) {
      // The catalog changed, so a name may now resolve to another table.
    }
    return bindAndLockTables(cached, transaction, sessionContext);
  }

  /// Runs a catalog lookup in the current transaction, or in a temporary one if there is none.
  <T> T withCatalog(Function<EngineTransaction, T> lookup) {
    return scope.call(() -> {
      if (current.mayBeginQuery()) {
        // Only the bound statement shows which kind of transaction it needs.
        try {
          return retryWithNewestCatalog(current.beginQuery(), lookup);
        } finally {
          current.discard();
        }
      }
      if (current.hasBegun()) {
        return retryWithNewestCatalog(current.getOrBegin(), lookup);
      }
      EngineTransaction transaction = current.beginDetached();
      try {
        return retryWithNewestCatalog(transaction, lookup);
      } finally {
        transaction.end();
      }
    });
  }

  /// Runs a catalog lookup. If it fails, retries with the newest catalog, because the cached one
  /// may lack a recent change.
  private <T> T retryWithNewestCatalog(
      EngineTransaction transaction, Function<EngineTransaction, T> lookup) {
    try {
      return lookup.apply(transaction);
    } catch (SqlError e) {
      transaction.statementStack().snapshots().saveForCursors();
      finishReadsBeforeMove(transaction);
      endPendingSnapshot(transaction);
      if (!transaction.catalog().refresh()) {
        throw e;
      }
      return lookup.apply(transaction);
    }
  }
}
