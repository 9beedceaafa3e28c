package io.halcyon.router.sql;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.tenant.FairShare;
import io.halcyon.proto.v1.SqlExecuteRequest;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.txn.sql.TransactionStorage;
import io.halcyon.rpc.CallGuard;
import io.halcyon.sql.context.ClientConnection;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.SqlSession;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/// Starts SQL sessions and unary calls over gRPC, limits their number, and closes them.
/// Thread-safe.
public final class SqlSessions {
  private static final Duration RETRY_AFTER = Duration.ofMillis(500);

  /// More than the share of an administrator at the default limit.
  private static final int BEYOND_LIMIT_MAX = 64;

  private final SqlConfig config;
  private final int notificationBytesMax;
  private final SqlServices services;
  private final Consumer<String> errors;
  private final Set<GrpcSqlSession> open = ConcurrentHashMap.newKeySet();
  private final Set<SqlCall> calls = ConcurrentHashMap.newKeySet();
  private final TransactionStorage storage;
  private final CallSessionPool pool;
  private final SessionSlots slots;
  // By user, the sessions that began when the limit had been reached.
  private final Map<String, Integer> beyondLimit = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timers;
  private volatile boolean closed;

  /// @param notificationBytesMax the maximum size of the notifications queued for one client
  /// @param isLeased tells without a request that a version of the catalog is current
  /// @param errors receives the SQLSTATE of each error that is sent to a client
  public SqlSessions(
      SqlConfig config,
      int notificationBytesMax,
      SqlServices services,
      TransactionStorage storage,
      LongPredicate isLeased,
      ScheduledExecutorService timers,
      Consumer<String> errors) {
    this.storage = storage;
    this.timers = timers;
    this.slots = new SessionSlots(config.sessionsMax());
    this.pool = new CallSessionPool(services, isLeased, config.sessionsMax());
    this.notificationBytesMax = notificationBytesMax;
    this.errors = errors;
    this.config = config;
    this.services = services;
  }

  /// Starts a session on its own virtual thread.
  ///
  /// @throws HalcyonException `Overloaded` if there are too many sessions, `Unavailable` during
  ///   shutdown
  public GrpcSqlSession open(SqlResponseSink sink, Caller caller, ClientConnection connection) {
    SessionSlots.Slot room = requireRoom(caller.name());
    Access access = services.access();
    int number = services.processIds().getAsInt();
    GrpcSqlSession grpcSession =
        new GrpcSqlSession(
            sink,
            services,
            number,
            caller,
            connection,
            config.sessionsMax(),
            this::requireSlot,
            notificationBytesMax,
            errors);
    open.add(grpcSession);
    if (closed) {
      // `close` began after the check above, and may have missed this session.
      grpcSession.closeWhenIdle();
    }
    CallGuard.startThread(
        "halcyon-sql-" + number,
        () -> {
          try (var _ = access.acquireSessionSlot(caller)) {
            grpcSession.run();
          } catch (SqlError tooMany) {
            errors.accept(tooMany.sqlState());
            sink.fail(new Failure.Overloaded(String.valueOf(tooMany.getMessage()), RETRY_AFTER));
          } catch (HalcyonException e) {
            sink.fail(e.failure());
          } finally {
            open.remove(grpcSession);
            room.close();
          }
        });
    return grpcSession;
  }

  /// Starts a unary call on its own virtual thread.
  ///
  /// @param done receives the outcome, on any thread
  /// @return a task that cancels the call
  public Runnable call(
      SqlExecuteRequest request,
      Caller caller,
      ClientConnection connection,
      String traceparent,
      Consumer<SqlCall.Outcome> done) {
    SessionSlots.Slot room;
    try {
      room = requireRoom(caller.name());
    } catch (HalcyonException e) {
      String state = closed ? SqlState.CANNOT_CONNECT_NOW : SqlState.TOO_MANY_CONNECTIONS;
      done.accept(SqlCall.failed(new SqlError(state, e.failure().message())));
      return () -> {};
    }
    SqlCall call = new SqlCall(request, caller, connection, services, pool, slots, storage);
    calls.add(call);
    CallGuard.startThread(
        "halcyon-sql-call",
        () -> {
          SqlCall.Outcome outcome;
          try {
            outcome = call.run(traceparent);
          } finally {
            calls.remove(call);
            room.close();
          }
          if (outcome instanceof SqlCall.Outcome.Failed(var error, _)) {
            errors.accept(error.getCode());
          }
          done.accept(outcome);
        });
    return call::cancel;
  }

  /// Lets a session start to log in, and returns what must be closed when it ends. Beyond the limit
  /// each user has a bound of its own, so that none can keep another from logging in.
  private SessionSlots.Slot requireRoom(String user) {
    if (closed) {
      throw new HalcyonException(new Failure.Unavailable("the router is shutting down"));
    }
    if (count() < config.sessionsMax()) {
      return () -> {};
    }
    // Names that need no login are the client's choice, so they share one bound.
    String name = services.access().isOpen() ? "" : user;
    SessionSlots.Slot counted =
        () -> beyondLimit.computeIfPresent(name, (_, count) -> count == 1 ? null : count - 1);
    if (beyondLimit.merge(name, 1, Integer::sum) > BEYOND_LIMIT_MAX) {
      counted.close();
      throw refusal();
    }
    return counted;
  }

  private SessionSlots.Slot requireSlot(SqlSession session) {
    SessionSlots.Slot slot = slots.tryAcquire(session);
    if (slot == null) {
      throw refusal();
    }
    return slot;
  }

  private HalcyonException refusal() {
    errors.accept(SqlState.TOO_MANY_CONNECTIONS);
    return new HalcyonException(tooMany(slots));
  }

  static Failure tooMany(SessionSlots slots) {
    return new Failure.Overloaded(
        "%d sessions of SQL are open already (router.sql.sessions-max). %s"
            .formatted(slots.count(), FairShare.RESERVE_NOTE),
        RETRY_AFTER);
  }

  /// Returns the event loop for the timers of sessions.
  public ScheduledExecutorService timers() {
    return timers;
  }

  /// Returns the number of open sessions and running calls.
  public int count() {
    return open.size() + calls.size();
  }

  /// Closes all sessions: idle ones at once, others when their transaction ends, and any that
  /// remain after the grace period. Blocks.
  public void close(Duration grace) {
    closed = true;
    open.forEach(GrpcSqlSession::closeWhenIdle);
    PhysicalClock clock = services.clock();
    long until = clock.monotonicNanos() + grace.toNanos();
    while (count() > 0 && clock.monotonicNanos() - until < 0) {
      LockSupport.parkNanos(5_000_000);
    }
    open.forEach(GrpcSqlSession::onDisconnect);
    calls.forEach(call -> call.terminate(OpenSession.TerminationReason.ORDERED));
  }
}
