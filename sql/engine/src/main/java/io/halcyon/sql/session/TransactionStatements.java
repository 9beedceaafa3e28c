package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.TransactionStatement;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.SnapshotName;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.settings.TransactionModes;
import io.halcyon.sql.storage.TransactionMode;
import org.jspecify.annotations.Nullable;

/// Runs the transaction control statements.
final class TransactionStatements {
  private final SessionTransaction transaction;
  private final SessionExecutor executor;
  private final Settings settings;
  private final Notices notices;
  private final Client client;

  TransactionStatements(
      SessionTransaction transaction,
      SessionExecutor executor,
      Settings settings,
      Notices notices,
      Client client) {
    this.transaction = transaction;
    this.executor = executor;
    this.settings = settings;
    this.notices = notices;
    this.client = client;
  }

  void run(TransactionStatement control) {
    switch (control) {
      case TransactionStatement.Begin begin -> begin(begin);
      case TransactionStatement.Commit(_, boolean chain) -> end(true, chain);
      case TransactionStatement.Rollback(_, boolean chain) -> end(false, chain);
      case TransactionStatement.Savepoint(_, String name) -> {
        requireExplicitTransaction("SAVEPOINT");
        transaction.requireNotAborted();
        transaction.savepoint(name);
        client.done("SAVEPOINT");
      }
      case TransactionStatement.Release(_, String name) -> {
        requireExplicitTransaction("RELEASE SAVEPOINT");
        transaction.requireNotFailed();
        transaction.release(name);
        client.done("RELEASE");
      }
      case TransactionStatement.RollbackTo(_, String name) -> {
        requireExplicitTransaction("ROLLBACK TO SAVEPOINT");
        transaction.recoverAt(name);
        client.done("ROLLBACK");
      }
      case TransactionStatement.SetModes set -> setModes(set);
      case TransactionStatement.TwoPhase two -> refuse(two);
      case TransactionStatement.SetSnapshot set -> setSnapshot(set);
    }
  }

  private void requireExplicitTransaction(String command) {
    if (!transaction.state().isInTransactionBlock()) {
      throw new SqlError(
          SqlState.NO_ACTIVE_SQL_TRANSACTION, command + " can only be used in transaction blocks");
    }
  }

  private void begin(TransactionStatement.Begin begin) {
    switch (transaction.state()) {
      case IDLE -> {
        transaction.beginExplicit(TransactionModes.with(transaction.defaultMode(), begin.modes()));
        applyAsOf(begin.asOf());
      }
      case AUTOCOMMIT, IMPLICIT -> {
        // The earlier statements of this message become part of the explicit transaction.
        transaction.makeExplicit();
        transaction.changeMode(TransactionModes.with(transaction.mode(), begin.modes()));
        applyAsOf(begin.asOf());
      }
      case EXPLICIT ->
          settings.warn(
              client,
              SqlState.ACTIVE_SQL_TRANSACTION,
              "there is already a transaction in progress");
      case FAILED -> transaction.requireNotAborted();
    }
    client.done("BEGIN");
  }

  private void applyAsOf(@Nullable Expression time) {
    if (time != null) {
      transaction.changeMode(transaction.mode().asOf(AsOfSystemTime.timestamp(executor, time)));
    }
  }

  private void end(boolean wantsCommit, boolean chain) {
    if (chain) {
      requireExplicitTransaction((wantsCommit ? "COMMIT" : "ROLLBACK") + " AND CHAIN");
    }
    TransactionMode was = transaction.mode();
    String tag = wantsCommit && transaction.state() != SessionState.FAILED ? "COMMIT" : "ROLLBACK";
    switch (transaction.state()) {
      case IDLE ->
          settings.warn(
              client, SqlState.NO_ACTIVE_SQL_TRANSACTION, "there is no transaction in progress");
      case AUTOCOMMIT, IMPLICIT, EXPLICIT -> {
        if (wantsCommit) {
          transaction.commit();
          notices.sendTo(client);
        } else {
          transaction.rollback();
        }
      }
      case FAILED -> {
        transaction.rollback();
      }
    }
    if (chain) {
      transaction.beginExplicit(was);
    }
    client.done(tag);
  }

  /// `PREPARE TRANSACTION` ends the transaction even if it fails, so drivers send no `ROLLBACK`. As
  /// in PostgreSQL, it is no error where there is nothing to prepare.
  private void refuse(TransactionStatement.TwoPhase statement) {
    if (statement.prepares()) {
      SessionState before = transaction.state();
      if (before == SessionState.IDLE || before == SessionState.FAILED) {
        end(false, false);
        return;
      }
      transaction.rollback();
    }
    throw SqlError.unsupported(statement.step(), statement.at());
  }

  private void setModes(TransactionStatement.SetModes set) {
    transaction.requireNotAborted();
    if (set.session()) {
      TransactionModes.setSessionDefaults(settings, set.modes());
    } else {
      beginToSet();
      transaction.changeMode(TransactionModes.with(transaction.mode(), set.modes()));
    }
    client.done("SET");
  }

  private void beginToSet() {
    if (transaction.state() != SessionState.EXPLICIT) {
      settings.warn(
          client,
          SqlState.NO_ACTIVE_SQL_TRANSACTION,
          "SET TRANSACTION can only be used in transaction blocks");
    }
    // Outside an explicit transaction, the mode applies to the rest of the message.
    transaction.beginImplicit();
  }

  private void setSnapshot(TransactionStatement.SetSnapshot set) {
    transaction.requireNotAborted();
    if (set.scope() == SessionStatement.Scope.LOCAL) {
      throw SqlError.unsupported("SET LOCAL TRANSACTION SNAPSHOT", set.at());
    }
    beginToSet();
    if (transaction.mode().isolation() == TransactionMode.Isolation.READ_COMMITTED) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "a snapshot-importing transaction must have isolation level SERIALIZABLE or REPEATABLE READ");
    }
    transaction.changeMode(transaction.mode().asOf(SnapshotName.parse(set.id())));
    client.done("SET");
  }
}
