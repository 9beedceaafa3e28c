package io.halcyon.sql.session;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.TransactionStatement;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.SnapshotName;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.session.SqlSession.State;
import io.halcyon.sql.settings.TransactionModes;
import io.halcyon.sql.storage.TransactionMode;
import org.jspecify.annotations.Nullable;

/// Runs the transaction control statements.
final class TransactionStatements {
  private final SqlSession session;
  private final Client client;

  TransactionStatements(SqlSession session, Client client) {
    this.session = session;
    this.client = client;
  }

  void run(TransactionStatement control) {
    switch (control) {
      case TransactionStatement.Begin begin -> begin(begin);
      case TransactionStatement.Commit(_, boolean chain) -> end(true, chain);
      case TransactionStatement.Rollback(_, boolean chain) -> end(false, chain);
      case TransactionStatement.Savepoint(_, String name) -> {
        requireExplicitTransaction("SAVEPOINT");
        session.requireNotAborted();
        session.savepoint(name);
        client.done("SAVEPOINT");
      }
      case TransactionStatement.Release(_, String name) -> {
        requireExplicitTransaction("RELEASE SAVEPOINT");
        session.requireNotAborted();
        session.release(name);
        client.done("RELEASE");
      }
      case TransactionStatement.RollbackTo(_, String name) -> {
        requireExplicitTransaction("ROLLBACK TO SAVEPOINT");
        session.rollbackTo(name);
        session.makeExplicit();
        client.done("ROLLBACK");
      }
      case TransactionStatement.SetModes set -> setModes(set);
      case TransactionStatement.TwoPhase two -> throw SqlError.unsupported(two.step(), two.at());
      case TransactionStatement.SetSnapshot set -> setSnapshot(set);
    }
  }

  private void requireExplicitTransaction(String command) {
    if (session.state() != State.EXPLICIT && session.state() != State.FAILED) {
      throw new SqlError(
          SqlState.NO_ACTIVE_SQL_TRANSACTION, command + " can only be used in transaction blocks");
    }
  }

  private void begin(TransactionStatement.Begin begin) {
    switch (session.state()) {
      case IDLE -> {
        session.begin(TransactionModes.with(session.defaultMode(), begin.modes()), false);
        applyAsOf(begin.asOf());
      }
      case IMPLICIT -> {
        // The earlier statements of this message become part of the explicit transaction.
        session.makeExplicit();
        session.changeMode(TransactionModes.with(session.mode(), begin.modes()));
        applyAsOf(begin.asOf());
      }
      case EXPLICIT ->
          session
              .settings()
              .warn(
                  client,
                  SqlState.ACTIVE_SQL_TRANSACTION,
                  "there is already a transaction in progress");
      case FAILED -> session.requireNotAborted();
    }
    client.done("BEGIN");
  }

  private void applyAsOf(@Nullable Expression time) {
    if (time != null) {
      session.changeMode(session.mode().asOf(AsOfSystemTime.timestamp(session, time)));
    }
  }

  private void end(boolean wantsCommit, boolean chain) {
    if (chain) {
      requireExplicitTransaction((wantsCommit ? "COMMIT" : "ROLLBACK") + " AND CHAIN");
    }
    TransactionMode was = session.mode();
    String tag = wantsCommit && session.state() != State.FAILED ? "COMMIT" : "ROLLBACK";
    switch (session.state()) {
      case IDLE ->
          session
              .settings()
              .warn(
                  client,
                  SqlState.NO_ACTIVE_SQL_TRANSACTION,
                  "there is no transaction in progress");
      case IMPLICIT, EXPLICIT -> {
        if (wantsCommit) {
          session.commit();
          session.sendNotices(client);
        } else {
          session.rollback();
        }
      }
      case FAILED -> {
        session.rollback();
      }
    }
    if (chain) {
      session.begin(was, false);
    }
    client.done(tag);
  }

  private void setModes(TransactionStatement.SetModes set) {
    session.requireNotAborted();
    if (set.session()) {
      TransactionModes.setSessionDefaults(session.settings(), set.modes());
    } else {
      beginToSet();
      session.changeMode(TransactionModes.with(session.mode(), set.modes()));
    }
    client.done("SET");
  }

  private void beginToSet() {
    if (session.state() != State.EXPLICIT) {
      session
          .settings()
          .warn(
              client,
              SqlState.NO_ACTIVE_SQL_TRANSACTION,
              "SET TRANSACTION can only be used in transaction blocks");
    }
    // Outside an explicit transaction, the mode applies to the rest of the message.
    session.beginImplicit();
  }

  private void setSnapshot(TransactionStatement.SetSnapshot set) {
    session.requireNotAborted();
    if (set.scope() == SessionStatement.Scope.LOCAL) {
      throw SqlError.unsupported("SET LOCAL TRANSACTION SNAPSHOT", set.at());
    }
    beginToSet();
    if (session.mode().isolation() == TransactionMode.Isolation.READ_COMMITTED) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "a snapshot-importing transaction must have isolation level SERIALIZABLE or REPEATABLE READ");
    }
    session.changeMode(session.mode().asOf(SnapshotName.parse(set.id())));
    client.done("SET");
  }
}
