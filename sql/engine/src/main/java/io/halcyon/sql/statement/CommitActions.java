package io.halcyon.sql.statement;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.notify.SessionNotifications;
import java.util.List;

/// The work that a transaction leaves until its commit: constraint checks and notifications. Owned
/// by one thread.
public interface CommitActions {
  /// Sets whether constraints are checked after each statement or at the commit. Constraints that
  /// become immediate are checked now. A transaction must be in progress.
  ///
  /// @param names of one to three parts; empty for all
  void setConstraints(List<List<String>> names, boolean deferred, SessionContext context);

  /// Returns the session's `NOTIFY` and `LISTEN` state, which its commits put into effect.
  SessionNotifications notifications();
}
