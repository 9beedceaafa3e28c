package io.halcyon.router.audit;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.router.audit.AuditWriter.Priority;
import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// A router's audit trail, which goes to the logger `halcyon.audit` (docs/operate/audit.md).
///
/// A method that may refuse an action blocks until its record is written. The others wait only on a
/// virtual thread, so an event loop may call them. Every wait is bounded. Thread-safe.
public final class AuditTrail implements AutoCloseable {
  public static final String LOGGER = "halcyon.audit";

  /// How often {@link #writeCounts} is to be called.
  public static final Duration COUNT_INTERVAL = Duration.ofMinutes(1);

  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(10);

  /// The errors of a login whose messages quote only names. Others may quote a setting's value.
  private static final Set<String> PLAIN_LOGIN_ERRORS =
      Set.of(
          SqlState.INVALID_AUTHORIZATION,
          SqlState.INVALID_PASSWORD,
          SqlState.INSUFFICIENT_PRIVILEGE,
          SqlState.INVALID_CATALOG_NAME,
          SqlState.TOO_MANY_CONNECTIONS);

  private static final AuditOutcome NOT_WRITTEN = AuditOutcome.ofSqlState(SqlState.IO_ERROR);

  private final String router;
  private final AuditWriter writer;
  private final RefusalCounts refusals = new RefusalCounts();
  private final AccessCounts accesses = new AccessCounts();
  private final AtomicLong lastId = new AtomicLong();
  private final AtomicLong refusedActions = new AtomicLong();

  AuditTrail(Logger logger, long routerId, PhysicalClock clock, Duration timeout) {
    this.router = HexFormat.of().toHexDigits(routerId);
    this.writer = new AuditWriter(logger, router, clock, timeout);
  }

  /// Starts a trail with the record `audit started`.
  ///
  /// @param routerId new with each start of a router, as the numbers of the records are
  public static AuditTrail start(long routerId, String host, PhysicalClock clock) {
    var trail = new AuditTrail(LoggerFactory.getLogger(LOGGER), routerId, clock, WRITE_TIMEOUT);
    trail.write(new AuditRecord(Level.INFO, "audit started").with("host", host), Priority.HIGH);
    return trail;
  }

  /// Records an attempt, which the caller must end.
  ///
  /// @throws SqlError 58030 if the record cannot be written; the action must not run
  public AuditAttempt attempt(Actor actor, AuditEvent event) {
    requireWorking(actor, event);
    var attempt = new Attempt(actor, event, nextId());
    String message = event.auditClass() == AuditClass.ERASURE ? "erasure started" : "attempt";
    if (!writeNow(record(message, attempt.id, actor).of(event, true))) {
      // The record is still queued, and must not look like that of an action that ran.
      attempt.end(NOT_WRITTEN);
      throw refusal();
    }
    return attempt;
  }

  /// Like {@link #attempt}, for an action whose outcome is not recorded.
  public void record(Actor actor, AuditEvent event) {
    requireWorking(actor, event);
    String id = nextId();
    requireWritten(record("statement", id, actor).of(event, true), new Attempt(actor, event, id));
  }

  /// Records a login before its client learns of it.
  ///
  /// @param administrator whether the client gets in even if the record cannot be written, to
  ///   examine the cluster; the record then stays queued
  /// @throws SqlError 58030 if the record cannot be written
  public void login(Actor actor, LoginMethod method, boolean administrator) {
    AuditEvent event = loginBy(method);
    String id = nextId();
    AuditRecord login = record("login", id, actor).of(event, false).ended(AuditOutcome.SUCCEEDED);
    if (administrator) {
      write(login, Priority.HIGH);
    } else {
      requireWorking(actor, event);
      requireWritten(login, new Attempt(actor, event, id));
    }
  }

  public void loginRefused(Actor actor, LoginMethod method, SqlError error) {
    AuditEvent event = loginBy(method);
    refused(
        actor,
        PLAIN_LOGIN_ERRORS.contains(error.sqlState()) ? event.with("why", error.message()) : event,
        AuditOutcome.ofSqlState(error.sqlState()));
  }

  private static AuditEvent loginBy(LoginMethod method) {
    return AuditEvent.of(AuditClass.LOGIN, "LOGIN", "")
        .with("method", AuditRecord.lowerCase(method));
  }

  /// Records an action that was refused before its attempt, or only counts it in a flood.
  public void refused(Actor actor, AuditEvent event, AuditOutcome outcome) {
    if (refusals.admit(actor, event, outcome)) {
      write(
          refusalRecord(event.auditClass() == AuditClass.LOGIN)
              .by(actor)
              .of(event, false)
              .ended(outcome),
          Priority.LOW);
    }
  }

  private static AuditRecord refusalRecord(boolean login) {
    return login
        ? new AuditRecord(Level.WARN, "login refused")
        : new AuditRecord(Level.INFO, "refused");
  }

  /// Counts a privilege check for {@link #writeCounts}. Never blocks.
  public void countAccess(
      String user, String from, String operation, String object, boolean allowed) {
    accesses.count(new AccessCounts.Use(user, from, operation, object, allowed));
  }

  /// Writes the counts of accesses and refusals since the previous call. Blocks.
  public void writeCounts() {
    refusals
        .take()
        .forEach((kind, count) ->
            writeCount(
                refusalRecord(kind.login())
                    .with("user", kind.user())
                    .with("from", kind.from())
                    .with("did", kind.action())
                    .ended(kind.outcome())
                    .with("count", count)));
    accesses
        .take()
        .forEach((use, count) ->
            writeCount(
                new AuditRecord(Level.INFO, "data used")
                    .with("user", use.user())
                    .with("from", use.from())
                    .with("did", use.operation())
                    .with("object", use.object())
                    .with("allowed", use.allowed())
                    .with("count", count)));
  }

  /// Waits for each line, because all of them might not fit in the queue.
  private void writeCount(AuditRecord record) {
    var _ = writer.await(writer.add(record, Priority.LOW));
  }

  private String nextId() {
    return router + "-" + lastId.incrementAndGet();
  }

  private static AuditRecord record(String message, String id, Actor actor) {
    return new AuditRecord(Level.INFO, message).with("id", id).by(actor);
  }

  private void requireWorking(Actor actor, AuditEvent event) {
    if (writer.isFailing()) {
      refused(actor, event, NOT_WRITTEN);
      throw refusal();
    }
  }

  private void requireWritten(AuditRecord record, Attempt correction) {
    if (!writeNow(record)) {
      correction.end(NOT_WRITTEN);
      throw refusal();
    }
  }

  private SqlError refusal() {
    refusedActions.incrementAndGet();
    return new SqlError(
            SqlState.IO_ERROR, "the router cannot write its audit log, so it refuses this request")
        .withHint("Use another router, or have an administrator repair this router's log output.");
  }

  private boolean writeNow(AuditRecord record) {
    return writer.await(writer.add(record, Priority.AWAITED));
  }

  private void write(AuditRecord record, Priority priority) {
    CompletableFuture<Boolean> written = writer.add(record, priority);
    if (Thread.currentThread().isVirtual()) {
      var _ = writer.await(written);
    }
  }

  /// Returns the number of lines that were written.
  public long written() {
    return writer.written();
  }

  /// Returns the number of lines that did not fit in the queue, or whose level is switched off.
  public long lost() {
    return writer.lost();
  }

  /// Returns the number of actions that were refused because their records could not be written.
  public long refusedActions() {
    return refusedActions.get();
  }

  public boolean isFailing() {
    return writer.isFailing();
  }

  /// Writes the counts and the record `audit stopped`, which a killed router's trail lacks. Blocks.
  @Override
  public void close() {
    writeCounts();
    write(new AuditRecord(Level.INFO, "audit stopped"), Priority.HIGH);
    writer.close();
  }

  private final class Attempt implements AuditAttempt {
    private final Actor actor;
    private final AuditEvent event;
    private final String id;
    private final AtomicBoolean ended = new AtomicBoolean();

    Attempt(Actor actor, AuditEvent event, String id) {
      this.actor = actor;
      this.event = event;
      this.id = id;
    }

    @Override
    public void end(AuditOutcome outcome, Map<String, String> details) {
      if (ended.compareAndSet(false, true)) {
        AuditRecord record = record(message(outcome), id, actor).of(event, false);
        details.forEach(record::withWhole);
        write(record.ended(outcome), Priority.HIGH);
      }
    }

    private String message(AuditOutcome outcome) {
      if (event.auditClass() != AuditClass.ERASURE) {
        return "outcome";
      }
      return outcome.equals(AuditOutcome.SUCCEEDED) ? "erasure completed" : "erasure failed";
    }
  }
}
