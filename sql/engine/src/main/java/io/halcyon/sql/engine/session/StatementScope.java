package io.halcyon.sql.engine.session;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.services.DistributedSessionServices;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import java.util.function.Supplier;

/// The surroundings in which a session's statement starts, and in which its rows are read after
/// other statements have run. Owned by the session's thread.
public final class StatementScope {
  private final CurrentTransaction current;
  private final DistributedSessionServices services;
  private final FailureHandler failures;
  private int unitDepth;

  StatementScope(
      CurrentTransaction current, DistributedSessionServices services, FailureHandler failures) {
    this.current = current;
    this.services = services;
    this.failures = failures;
  }

  /// Returns a session's context with the engine's services, attached to a transaction.
  public SessionContext withServices(SessionContext sessionContext, EngineTransaction transaction) {
    return services.attachTo(sessionContext, transaction, current::markUsed);
  }

  /// Restores a statement's context and privileges when it resumes after other statements have run.
  void restoreContext(SessionContext sessionContext) {
    EngineTransaction transaction = current.attempt();
    if (transaction != null && !services.isAttachedTo(sessionContext)) {
      var _ = withServices(sessionContext, transaction);
    }
  }

  /// Runs work in this scope: as a unit, and with its failures passed to {@link FailureHandler}.
  ///
  /// @throws SqlError the error for the client, in place of any storage failure
  public <T> T call(Supplier<T> work) {
    try {
      return runAsUnit(work);
    } catch (HalcyonException e) {
      throw failures.onStorageFailure(e);
    } catch (SqlError e) {
      services.audit().onError(e);
      throw failures.onError(e);
    }
  }

  /// Like {@link #call}, for work without a result.
  public void run(Runnable work) {
    var _ =
        call(() -> {
          work.run();
          return true;
        });
  }

  /// Runs work during which the session does not wait for its client. The sequence values that it
  /// has reserved and not used are given up when the outermost unit ends, and its pending inserts
  /// are flushed.
  <T> T runAsUnit(Supplier<T> work) {
    unitDepth++;
    try {
      return unitDepth == 1 ? runAndFlush(work) : work.get();
    } finally {
      if (--unitDepth == 0 && current.isCancelled()) {
        services.reservations().discard();
      } else if (unitDepth == 0) {
        services.reservations().returnUnused();
      }
    }
  }

  private <T> T runAndFlush(Supplier<T> work) {
    try {
      T result = work.get();
      flushInserts();
      return result;
    } catch (SqlError e) {
      throw earliest(e);
    } finally {
      EngineTransaction transaction = current.attempt();
      if (transaction != null) {
        transaction.pendingInserts().discard();
      }
    }
  }

  /// Returns the error of a pending insert, which precedes the given one, or else the given one.
  private SqlError earliest(SqlError error) {
    if (current.isCancelled() || (isConflict(error) && !error.isRaised())) {
      return error;
    }
    try {
      flushInserts();
      return error;
    } catch (SqlError e) {
      // Any other failure may only follow from the given one.
      return e.isOfValue() || isConflict(e) ? e : error;
    }
  }

  private static boolean isConflict(SqlError error) {
    return error.sqlState().startsWith("40");
  }

  /// See {@link io.halcyon.sql.statement.StatementExecutor#flushInserts}.
  void flushInserts() {
    EngineTransaction transaction = current.attempt();
    if (transaction != null && !transaction.pendingInserts().isEmpty()) {
      run(transaction.pendingInserts()::flush);
    }
  }
}
