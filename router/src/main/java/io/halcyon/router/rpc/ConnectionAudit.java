package io.halcyon.router.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.grpc.ServerTransportFilter;
import io.halcyon.router.access.Caller;
import io.halcyon.router.audit.Actor;
import io.halcyon.router.audit.AuditTrail;
import io.halcyon.router.audit.LoginMethod;
import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// What the audit trail already has of one gRPC connection: its logins, and its series of equal
/// calls. Every call is authenticated, but only a user's first leaves a login. Thread-safe.
final class ConnectionAudit {
  private static final Attributes.Key<ConnectionAudit> KEY = Attributes.Key.create("audit");

  /// A proxy may pass the calls of many users over one connection.
  private static final int LOGINS_MAX = 1_000;

  static final int SERIES_MAX = 32;

  private record Login(String user, LoginMethod method) {}

  private record SeriesKey(Actor actor, AuditEvent event) {}

  private final AuditTrail trail;
  private final String name;
  private final Set<Login> logins = ConcurrentHashMap.newKeySet();
  private volatile boolean trusted;

  // Held while a first record is written, so that no call overtakes it. No event loop takes it.
  private final ReentrantLock recording = new ReentrantLock();

  @GuardedBy("this")
  private final SequencedMap<SeriesKey, CallSeries> series = new LinkedHashMap<>();

  @GuardedBy("this")
  private boolean ended;

  ConnectionAudit(AuditTrail trail, String name) {
    this.trail = trail;
    this.name = name;
  }

  /// Returns a filter that gives each connection of a server its state.
  static ServerTransportFilter filter(AuditTrail trail) {
    AtomicLong connections = new AtomicLong();
    return new ServerTransportFilter() {
      @Override
      public Attributes transportReady(Attributes attributes) {
        var audit = new ConnectionAudit(trail, "grpc-" + connections.incrementAndGet());
        return attributes.toBuilder().set(KEY, audit).build();
      }

      @Override
      public void transportTerminated(@Nullable Attributes attributes) {
        ConnectionAudit audit = attributes == null ? null : attributes.get(KEY);
        if (audit != null) {
          audit.end();
        }
      }
    };
  }

  static ConnectionAudit of(ServerCall<?, ?> call) {
    return Objects.requireNonNull(call.getAttributes().get(KEY));
  }

  Actor actor(Caller caller) {
    return caller.actor(name, "");
  }

  /// Returns true for the first call without TLS. Only the connection's event loop calls it.
  boolean isFirstTrustedCall() {
    if (trusted) {
      return false;
    }
    trusted = true;
    return true;
  }

  /// Records a login, unless this connection has that one already. Blocks.
  ///
  /// @throws io.halcyon.sql.error.SqlError 58030 if the record cannot be written
  void login(Caller caller, LoginMethod method, BooleanSupplier administrator) {
    Login login = new Login(caller.name(), method);
    if (logins.contains(login)) {
      return;
    }
    recording.lock();
    try {
      if (!logins.contains(login)) {
        trail.login(actor(caller), method, administrator.getAsBoolean());
        if (logins.size() >= LOGINS_MAX) {
          logins.clear();
        }
        logins.add(login);
      }
    } finally {
      recording.unlock();
    }
  }

  /// Adds a call to its series, whose attempt is recorded for the first call. Blocks.
  ///
  /// @throws io.halcyon.sql.error.SqlError 58030 if the attempt cannot be written
  AuditAttempt join(Actor actor, AuditEvent event) {
    var key = new SeriesKey(actor, event);
    recording.lock();
    try {
      AuditAttempt call = joinExisting(key);
      if (call != null) {
        return call;
      }
      var started = new CallSeries(trail.attempt(actor, event));
      call = started.add();
      CallSeries displaced = put(key, started);
      if (displaced != null) {
        displaced.end();
      }
      return call;
    } finally {
      recording.unlock();
    }
  }

  private synchronized @Nullable AuditAttempt joinExisting(SeriesKey key) {
    CallSeries existing = series.get(key);
    return existing == null ? null : existing.add();
  }

  /// Returns the series that must end, if any.
  private synchronized @Nullable CallSeries put(SeriesKey key, CallSeries started) {
    if (ended) {
      return started;
    }
    series.put(key, started);
    return series.size() > SERIES_MAX ? series.pollFirstEntry().getValue() : null;
  }

  /// Ends the series when the connection has closed. Does not block an event loop.
  void end() {
    List<CallSeries> open;
    synchronized (this) {
      ended = true;
      open = List.copyOf(series.values());
      series.clear();
    }
    open.forEach(CallSeries::end);
  }

  /// Equal calls, such as the batches of a restore. Its outcome is that of the call that ended
  /// last, because clients repeat those that fail.
  private static final class CallSeries {
    private final AuditAttempt attempt;

    @GuardedBy("this")
    private long calls;

    @GuardedBy("this")
    private long running;

    @GuardedBy("this")
    private long unsuccessful;

    @GuardedBy("this")
    private AuditOutcome last = AuditOutcome.UNKNOWN;

    CallSeries(AuditAttempt attempt) {
      this.attempt = attempt;
    }

    /// Counts a call, which must end the result exactly once.
    synchronized AuditAttempt add() {
      calls++;
      running++;
      return (outcome, _) -> count(outcome);
    }

    private synchronized void count(AuditOutcome outcome) {
      running--;
      unsuccessful += outcome.equals(AuditOutcome.SUCCEEDED) ? 0 : 1;
      last = outcome;
    }

    void end() {
      AuditOutcome outcome;
      Map<String, String> details = new LinkedHashMap<>();
      synchronized (this) {
        outcome = running > 0 ? AuditOutcome.UNKNOWN : last;
        details.put("calls", Long.toString(calls));
        details.put("unsuccessful", Long.toString(unsuccessful + running));
      }
      attempt.end(outcome, details);
    }
  }
}
