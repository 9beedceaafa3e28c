package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// Opens SQL sessions with one set of options, on one router for as long as it accepts them.
/// Thread-safe.
final class SqlConnector {
  private static final int DOUBLINGS_MAX = 5;

  private final Session session;
  private final SqlOptions options;
  private final boolean acceptsNotifications;
  private final AtomicInteger preferred;

  SqlConnector(Session session, SqlOptions options, boolean acceptsNotifications) {
    this.acceptsNotifications = acceptsNotifications;
    this.session = session;
    this.options = options;
    this.preferred = new AtomicInteger(session.health().any());
  }

  SqlOptions options() {
    return options;
  }

  /// Returns whether a later attempt to open a session may succeed.
  static boolean isTransient(Failure failure) {
    return failure instanceof Failure.Unavailable
        || failure instanceof Failure.Overloaded
        || failure instanceof Failure.DeadlineExceeded;
  }

  /// Makes at most as many attempts as there are routers.
  ///
  /// @param round the caller's earlier rounds, each of which doubles the wait for a router
  /// @param until the deadline, in monotonic nanoseconds
  /// @throws HalcyonException if no router has opened a session; `Overloaded` if one of them is at
  ///   a limit
  SqlSession open(int round, long until) {
    int routers = session.health().count();
    long share =
        routers == 1
            ? Long.MAX_VALUE
            : session.attemptTimeout().floorNanos() << Math.min(round, DOUBLINGS_MAX);
    int router = session.health().choose(preferred.get());
    HalcyonException cause = null;
    for (int tried = 0; ; tried++) {
      try {
        SqlSession opened = openAt(router, Math.min(share, until - session.nowNanos()));
        preferred.set(router);
        return opened;
      } catch (HalcyonException e) {
        preferred.compareAndSet(router, (router + 1) % routers);
        session.health().onFailure(router, e.failure());
        if (!isTransient(e.failure())) {
          throw e;
        }
        if (cause == null || !(cause.failure() instanceof Failure.Overloaded)) {
          cause = e;
        }
        if (tried + 1 == routers
            || until - session.nowNanos() <= 0
            || Thread.currentThread().isInterrupted()) {
          throw cause;
        }
        router = session.health().next(router);
      }
    }
  }

  private SqlSession openAt(int router, long nanos) {
    if (session.isClosed()) {
      throw new HalcyonException(Session.CLOSED);
    }
    Duration wait = Duration.ofNanos(Math.max(Session.ATTEMPT_NANOS_MIN, nanos));
    SqlSession opened =
        new SqlSession(
            session.sql().open(router),
            new SqlFailover(session.health(), router),
            options,
            session::traceparent);
    AtomicBoolean late = new AtomicBoolean();
    boolean usable = false;
    try {
      var timer =
          session.later(
              wait,
              () -> {
                late.set(true);
                opened.close();
              });
      try {
        opened.open(acceptsNotifications);
      } finally {
        timer.cancel(false);
      }
      usable = true;
      return opened;
    } catch (HalcyonException e) {
      throw late.get() ? new HalcyonException(silent(router, wait), e) : e;
    } catch (SqlException e) {
      throw e.isRefusal() ? new HalcyonException(new Failure.Unavailable(e.text()), e) : e;
    } finally {
      if (!usable) {
        opened.close();
      }
    }
  }

  private Failure silent(int router, Duration wait) {
    return new Failure.Unavailable(
        "router %s did not open a SQL session within %d ms"
            .formatted(session.sql().address(router), wait.toMillis()));
  }
}
