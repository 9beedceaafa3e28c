package io.halcyon.client;

import io.halcyon.core.failure.HalcyonException;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import org.jspecify.annotations.Nullable;

/// The idle SQL sessions of all views of a client. A session is handed out only after it has been
/// reset, so that no caller sees another's session state. Thread-safe.
final class SqlPool {
  private static final int IDLE_MAX = 64;

  /// Ordered from most to least recently used.
  private final BlockingDeque<SqlSession> idle = new LinkedBlockingDeque<>(IDLE_MAX);

  /// Returns a session that was opened with these options; null if none is idle.
  @Nullable SqlSession take(SqlOptions options, SqlDeadline deadline) {
    for (SqlSession known : idle) {
      if (deadline.leftNanos() > 0 && known.options().equals(options) && idle.remove(known)) {
        if (isUsable(known, deadline)) {
          return known;
        }
        known.close();
      }
    }
    return null;
  }

  /// A session on a connection past its maximum age is replaced, so that new routers receive load.
  private static boolean isUsable(SqlSession known, SqlDeadline deadline) {
    if (known.isClosed() || known.hasAged()) {
      return false;
    }
    try {
      known.awaitReset(deadline);
      return true;
    } catch (SqlException | HalcyonException resetFailed) {
      return false;
    }
  }

  /// Rolls back what the caller has left open, and keeps the session if it can be reset.
  void putBack(SqlSession taken) {
    if (taken.isClosed()) {
      return;
    }
    try {
      taken.beginReset();
    } catch (SqlException | HalcyonException resetFailed) {
      // The call's outcome is settled, and closing the session discards its state as well.
      taken.close();
      return;
    }
    while (!idle.offerFirst(taken)) {
      SqlSession oldest = idle.pollLast();
      if (oldest != null) {
        oldest.close();
      }
    }
  }

  void close() {
    for (SqlSession each = idle.pollFirst(); each != null; each = idle.pollFirst()) {
      each.close();
    }
  }
}
