package io.halcyon.router.sql;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.proto.v1.SqlErrorDetail;
import io.halcyon.proto.v1.SqlExecuteRequest;
import io.halcyon.proto.v1.SqlExecuteResponse;
import io.halcyon.router.access.Caller;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.activity.RequestMemory;
import io.halcyon.router.txn.sql.TransactionStorage;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.sql.context.ClientConnection;
import io.halcyon.sql.engine.transaction.SqlFailureTranslator;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.SessionState;
import io.halcyon.sql.session.SqlSession;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One unary SQL call. While it runs it is a session like any other: it is listed, counts against
/// the limits on sessions, and can be cancelled or terminated.
///
/// It runs on its own thread. Other threads call the methods of {@link OpenSession.Control}.
public final class SqlCall implements OpenSession.Control {
  private static final Logger log = LoggerFactory.getLogger(SqlCall.class);

  /// How a call has ended.
  public sealed interface Outcome {
    record Succeeded(SqlExecuteResponse response) implements Outcome {}

    /// @param partial whether a part of the statement may have committed, whatever the error
    record Failed(SqlErrorDetail error, boolean partial) implements Outcome {
      Failed(SqlErrorDetail error) {
        this(error, false);
      }
    }
  }

  private final SqlExecuteRequest request;
  private final Caller caller;
  private final ClientConnection connection;
  private final SqlServices services;
  private final CallSessionPool pool;
  private final SessionSlots slots;
  private final TransactionStorage storage;
  private @Nullable Outcome outcome;
  private volatile boolean cancelled;
  private volatile boolean terminated;

  // Set only while the session is this call's, so that a late cancel cannot reach the next call.
  @GuardedBy("this")
  private @Nullable SqlSession running;

  SqlCall(
      SqlExecuteRequest request,
      Caller caller,
      ClientConnection connection,
      SqlServices services,
      CallSessionPool pool,
      SessionSlots slots,
      TransactionStorage storage) {
    this.request = request;
    this.caller = caller;
    this.connection = connection;
    this.services = services;
    this.pool = pool;
    this.slots = slots;
    this.storage = storage;
  }

  @Override
  public boolean hasSecret(int secret) {
    return false;
  }

  @Override
  public synchronized void cancel() {
    cancelled = true;
    if (running != null) {
      running.cancel();
    }
  }

  @Override
  public void terminate(OpenSession.TerminationReason why) {
    terminated = true;
    cancel();
  }

  @Override
  public void disconnect() {
    // A call never waits for its client, so the cancel ends it.
  }

  /// Runs the call. When this returns, the call holds no lock and no session slot.
  Outcome run(String traceparent) {
    try (var _ = services.access().acquireSessionSlot(caller)) {
      TextValidation.require(request.getUser(), request.getDatabase(), request.getSettingsMap());
      CallSession pooled =
          pool.take(
              new CallSession.Key(
                  SqlServices.named(caller, request.getUser()),
                  connection.client(),
                  connection.server(),
                  request.getDatabase(),
                  request.getSettingsMap()));
      try (var slot = slots.tryAcquire(pooled.session())) {
        if (slot == null) {
          pool.put(pooled);
          throw new SqlError(SqlState.TOO_MANY_CONNECTIONS, SqlSessions.tooMany(slots).message());
        }
        return runIn(pooled, traceparent);
      }
    } catch (SqlError e) {
      return failed(e);
    } catch (HalcyonException e) {
      return failed(SqlFailureTranslator.toSqlError(e));
    }
  }

  static Outcome failed(SqlError error) {
    return new Outcome.Failed(Errors.brief(error, ""));
  }

  private Outcome runIn(CallSession pooled, String traceparent) {
    SqlSession session = pooled.session();
    OpenSession open = services.open().open(session, caller.from(), this);
    boolean reusable = false;
    try {
      Outcome ended = execute(pooled, open, traceparent);
      reusable = !terminated && session.state() == SessionState.IDLE && tryReset(session);
      return ended;
    } finally {
      if (reusable) {
        open.unlist();
        pool.put(pooled);
      } else {
        closeKeepingOutcome(open);
      }
    }
  }

  private Outcome execute(CallSession pooled, OpenSession open, String traceparent) {
    SqlSession session = pooled.session();
    var execution =
        new CallExecution(request, traceparent, services, pooled, open, () -> cancelled);
    synchronized (this) {
      session.beginRequest();
      running = session;
    }
    SqlError error;
    try {
      error = pooled.executor().errorOf(() -> outcome = respond(execution, pooled, open));
    } finally {
      synchronized (this) {
        running = null;
        session.endRequest();
      }
    }
    if (error == null) {
      return Objects.requireNonNull(outcome);
    }
    SqlErrorDetail detail =
        terminated && error.sqlState().equals(SqlState.QUERY_CANCELED)
            ? Errors.brief(
                new SqlError(SqlState.ADMIN_SHUTDOWN, "the call's session was terminated"), "")
            : execution.detail(error);
    return new Outcome.Failed(detail, execution.mayHaveCommittedInSteps());
  }

  private Outcome respond(CallExecution execution, CallSession pooled, OpenSession open) {
    if (cancelled) {
      throw SqlError.cancelled();
    }
    // gRPC has delivered the request whole, so it cannot wait for memory.
    int bytes = request.getSerializedSize();
    if (bytes > MessageMemoryPool.SMALL_BYTES
        && !open.memory().reservation().tryReserveUnqueued(bytes)) {
      throw RequestMemory.outOfMemory();
    }
    open.memory().awaitMessage(bytes);
    if (!request.hasRequestId()) {
      return execution.run();
    }
    RequestFingerprint fingerprint = CallRequests.fingerprint(request, pooled.role());
    try (var once = storage.beginRequest(CallRequests.id(request), fingerprint)) {
      return execution.run(once);
    }
  }

  /// The client must learn of a commit even if the cleanup after it fails.
  private static boolean tryReset(SqlSession session) {
    try {
      session.reset();
      return true;
    } catch (SqlError | HalcyonException e) {
      log.atDebug().setCause(e).log("a session could not be reset, and is closed");
      return false;
    }
  }

  private static void closeKeepingOutcome(OpenSession open) {
    try {
      open.close();
    } catch (SqlError | HalcyonException e) {
      log.atWarn().setCause(e).log("a session was not closed cleanly");
    }
  }
}
