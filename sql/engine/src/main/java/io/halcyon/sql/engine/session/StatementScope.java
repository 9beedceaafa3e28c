package io.halcyon.sql.engine.session;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import java.util.function.Supplier;

/// What a statement needs of its session when it starts, and when its rows are read after other
/// statements have run. Owned by the session's thread.
interface StatementScope {
  /// Returns a session's context with the engine's services, attached to a transaction.
  SessionContext withServices(SessionContext sessionContext, EngineTransaction transaction);

  /// Restores a statement's context and privileges when it resumes after other statements have run.
  void restoreContext(SessionContext sessionContext);

  /// Runs `work`, and translates storage failures to SQL errors.
  <T> T translatingErrors(Supplier<T> work);
}
