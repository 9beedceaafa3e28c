package io.halcyon.sql.engine.session;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.dml.ConstraintChecks;
import io.halcyon.sql.engine.services.DistributedSessionServices;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.ModificationCounts;
import io.halcyon.sql.engine.transaction.TemporaryTables;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.notify.SessionNotifications;
import io.halcyon.sql.retry.Restart;
import io.halcyon.sql.statement.CommitActions;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.TransactionControl;
import io.halcyon.sql.storage.TransactionOptions;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Commits and rolls back a session's transactions and savepoints, together with all that ends with
/// them: open results, notifications, advisory locks, temporary tables and drawn sequence values.
/// Owned by the session's thread.
record DistributedTransactionControl(
    CurrentTransaction current,
    StatementScope scope,
    DistributedSessionServices services,
    OpenStatements openStatements,
    TemporaryTables temporary,
    ModificationCounts modifications)
    implements TransactionControl, CommitActions {
  private static final Logger log = LoggerFactory.getLogger(DistributedTransactionControl.class);

  @Override
  public void begin(TransactionOptions options) {
    if (!options.retry()) {
      services.locks().onTransactionBegin();
    }
    current.begin(options);
  }

  @Override
  public void change(TransactionOptions options) {
    current.change(options);
  }

  @Override
  public boolean hasRead() {
    return current.hasRead();
  }

  @Override
  public long useStartTime(long micros, boolean ofLaterStatement, BooleanSupplier replaceable) {
    return services.sequenceState().order().useStartTime(micros, ofLaterStatement, replaceable);
  }

  @Override
  public void reuseStartTime() {
    services.sequenceState().order().startTimes().reuse();
  }

  @Override
  public void detach(Rows rows) {
    openStatements.detach((PortalRows) rows);
  }

  @Override
  public void commit(Supplier<SessionContext> sessionContext) {
    EngineTransaction transaction = current.attempt();
    current.attempts().onCommit();
    if (transaction == null) {
      scope.run(this::commitWithoutAttempt);
      scope.run(this::end);
      return;
    }
    scope.run(() -> commit(transaction, sessionContext));
    scope.run(this::end);
    for (SqlError warning : transaction.applyTablespaces()) {
      sessionContext.get().services().notices().send(warning);
    }
  }

  private void commitWithoutAttempt() {
    openStatements.beforeCommit();
    notifications().beforeCommit(null, current.options().mode().readOnly());
    notifications().afterCommit(services.audit().commit(() -> 0));
    openStatements.afterCommit();
  }

  private void commit(EngineTransaction transaction, Supplier<SessionContext> sessionContext) {
    // Their functions may write, and so add deferred checks.
    openStatements.beforeCommit();
    if (transaction.anyDeferred()) {
      checks(transaction, sessionContext.get()).checkAllDeferred();
    }
    transaction.pendingInserts().flush();
    temporary.beforeCommit(transaction);
    notifications().beforeCommit(transaction.storage(), transaction.mode().readOnly());
    long at = commitUnderAdvisoryLocks(transaction);
    temporary.afterCommit(transaction);
    notifications().afterCommit(at);
    openStatements.afterCommit();
    modifications.add(transaction.changedRows());
    transaction.tables().counts().committed();
  }

  /// Commits at a timestamp at which the session still holds its advisory locks and its fence
  /// allows, and returns it.
  private long commitUnderAdvisoryLocks(EngineTransaction transaction) {
    long deadline = services.locks().commitDeadline();
    try {
      long notAfter = Math.min(deadline, current.commitDeadline());
      return services.audit().commit(() -> transaction.commit(notAfter));
    } catch (HalcyonException e) {
      services.locks().onCommitFailed(deadline, e.failure());
      throw e;
    }
  }

  @Override
  public void rollback() {
    scope.run(this::end);
  }

  /// Releases all that the transaction holds. Whatever it has not committed is lost.
  void end() {
    try {
      current.attempts().end(leaveAttempt());
    } finally {
      services.audit().onTransactionEnd();
      services.sequenceState().onTransactionEnd();
      services.sequenceState().order().onTransactionEnd();
      services.locks().transactionEnded();
    }
  }

  @Override
  public boolean restart(Restart restart) {
    return scope.call(() -> {
      services.audit().onRestart();
      services.sequenceState().onRestart();
      services.sequenceState().order().onRestart(restart.hasSentResults());
      current.contended().onRestart(restart);
      // No deadlock detector sees a wait for an advisory lock by the holder of row locks.
      boolean keepLocks = services.locks().onRestart() && restart.locks() == Restart.Locks.KEPT;
      return current.attempts().restart(leaveAttempt(), keepLocks);
    });
  }

  /// Ends the session's part of an attempt, and returns the attempt; null if it had not begun.
  private @Nullable EngineTransaction leaveAttempt() {
    EngineTransaction transaction = current.leave();
    services.onTransactionEnd();
    openStatements.onTransactionEnd();
    notifications().onTransactionEnd();
    return transaction;
  }

  @Override
  public void savepoint(String name) {
    scope.run(() -> {
      EngineTransaction transaction = current.getOrBegin();
      transaction.markUsed();
      transaction.savepoint(name);
      notifications().savepoint(name);
      openStatements.savepoint(name);
      services.locks().savepoint(name);
      services.audit().savepoint(name);
    });
  }

  @Override
  public void rollbackTo(String name) {
    scope.run(() -> {
      current.getOrBegin().rollbackTo(name);
      notifications().rollbackTo(name);
      openStatements.rollbackTo(name);
      services.locks().rollbackTo(name);
      services.audit().rollbackTo(name);
    });
  }

  @Override
  public void release(String name) {
    scope.run(() -> {
      current.getOrBegin().release(name);
      notifications().release(name);
      openStatements.release(name);
      services.locks().release(name);
      services.audit().release(name);
    });
  }

  @Override
  public void abort() {
    String savepoint = openStatements.innermostSavepoint();
    try {
      if (savepoint == null) {
        rollback();
      } else {
        rollbackTo(savepoint);
      }
    } catch (SqlError e) {
      // The client gets the statement's own error now, and this one when it rolls back.
      log.atDebug()
          .addKeyValue("problem", e.getMessage())
          .log("a failed transaction keeps its locks");
    }
  }

  @Override
  public void setConstraints(
      List<List<String>> names, boolean deferred, SessionContext sessionContext) {
    scope.run(() -> checks(current.getOrBegin(), sessionContext).set(names, deferred));
  }

  private ConstraintChecks checks(EngineTransaction transaction, SessionContext sessionContext) {
    transaction.markUsed();
    return new ConstraintChecks(
        transaction, sessionContext, scope.withServices(sessionContext, transaction));
  }

  @Override
  public SessionNotifications notifications() {
    return services.notifications();
  }
}
