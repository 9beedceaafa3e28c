package io.halcyon.router.activity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.proto.internal.v1.SessionInfo;
import io.halcyon.rpc.HostPort;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.rpc.trace.CurrentSpan;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.ClusterLocks;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.FanOut;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.SessionState;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.statement.CurrentTenant;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.StackDepth;
import io.halcyon.sql.storage.TableUses;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The handle through which other threads monitor, cancel and terminate an SQL session.
///
/// The session's thread reports its activity here and closes it. Any thread may call {@link #info},
/// {@link #control} and {@link #terminate}.
public final class OpenSession implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(OpenSession.class);
  private static final ThreadLocal<@Nullable OpenSession> OF_THREAD =
      StackDepth.sessionLocal(new ThreadLocal<>());

  /// PostgreSQL's `track_activity_query_size`.
  private static final int STATEMENT_CHARS_MAX = 1_024;

  static final int NAME_CHARS_MAX = 63;

  /// How long the client of a terminated session has to read the termination error.
  private static final long GRACE_MILLIS = 2_000;

  /// The reason why a session is terminated.
  public enum TerminationReason {
    /// By `pg_terminate_backend()`.
    ORDERED,
    /// The client stalled while the session held memory that other requests needed.
    EVICTED
  }

  /// The operations that other threads can apply to a session. Thread-safe; none blocks.
  public interface Control {
    /// Returns whether `secret` is the session's cancel key.
    boolean hasSecret(int secret);

    /// Cancels the running statement, if any.
    void cancel();

    /// Like {@link #cancel}, and then reports the termination and its reason to the client.
    void terminate(TerminationReason why);

    /// Closes the connection without sending anything more, for a client that is not reading.
    void disconnect();
  }

  /// The body of a statement.
  @FunctionalInterface
  public interface Work<E extends Exception> {
    void run() throws E;
  }

  private final OpenSessions registry;
  private final SqlSession session;
  private final Identity identity;
  private final String client;
  private final Control control;
  private final long openedMillis;
  private final RequestMemory memory;
  private final SessionTraces traces;
  private final CurrentTenant.Scope charged;
  private final TableUses tables = new TableUses();
  private IntConsumer endTransactions = _ -> {};
  private volatile boolean closed;
  private volatile @Nullable Runnable cancelCallback;

  @GuardedBy("this")
  private @Nullable RunningStatement running;

  @GuardedBy("this")
  private SessionState state = SessionState.IDLE;

  @GuardedBy("this")
  private QueryTags tags = QueryTags.NONE;

  @GuardedBy("this")
  private String statement = "";

  @GuardedBy("this")
  private long transactionMillis;

  @GuardedBy("this")
  private long statementMillis;

  @GuardedBy("this")
  private long changedMillis;

  OpenSession(OpenSessions registry, SqlSession session, String client, Control control) {
    this.registry = registry;
    this.session = session;
    this.identity = session.identity();
    this.traces = new SessionTraces(registry.tracing, identity);
    this.client = HostPort.canonicalHost(client);
    this.control = control;
    this.openedMillis = registry.clock.millis();
    this.charged = CurrentTenant.enter(identity.tenant());
    this.memory = new RequestMemory(registry.pool, registry.clock);
    markIdle(false);
    session.setCancelCallback(this::notifyCancelled);
    OF_THREAD.set(this);
  }

  /// Runs a blocking wait. If the calling thread serves a session whose request has been cancelled,
  /// `onCancelled` is called once a second during the wait, from any thread.
  public static <T> T awaitCancellable(Supplier<T> waiting, Runnable onCancelled) {
    OpenSession open = OF_THREAD.get();
    if (open == null) {
      return waiting.get();
    }
    open.cancelCallback = onCancelled;
    try {
      return waiting.get();
    } finally {
      open.cancelCallback = null;
    }
  }

  private void notifyCancelled() {
    Runnable onCancelled = cancelCallback;
    if (onCancelled != null) {
      onCancelled.run();
    }
  }

  /// Returns the process id of the calling thread's session; 0 if it has none.
  public static int processIdOfThread() {
    OpenSession open = OF_THREAD.get();
    return open == null ? 0 : open.identity.processId();
  }

  /// Like {@link #processIdOfThread}, for a transaction that the calling thread is beginning.
  ///
  /// @param endAll called with the process id when the session closes, to end the transactions left
  ///   open
  public static int ownerOfTransaction(IntConsumer endAll) {
    OpenSession open = OF_THREAD.get();
    if (open == null) {
      return 0;
    }
    open.endTransactions = endAll;
    return open.identity.processId();
  }

  /// Returns the table locks that the calling thread's session holds or awaits.
  public static TableUses tablesOfThread() {
    OpenSession open = OF_THREAD.get();
    return open == null ? new TableUses() : open.tables;
  }

  /// Returns the memory reservation of the calling thread's request; null if the thread has no
  /// session.
  public static @Nullable MessageReservation reservationOfThread() {
    OpenSession open = OF_THREAD.get();
    return open == null ? null : open.memory.reservation();
  }

  /// Returns the counter of shard requests of the calling thread's session; null if there is none.
  public static @Nullable FanOut fanOutOfThread() {
    OpenSession open = OF_THREAD.get();
    return open == null ? null : open.session.statistics().fanOut();
  }

  public RequestMemory memory() {
    return memory;
  }

  /// Marks a statement as running until the result is closed.
  private synchronized RunningStatement begin(String sql, QueryTags sent) {
    // Drivers put no comment on COMMIT, which is where a transaction's writes are sent.
    if (!sent.isAbsent() || session.state() == SessionState.IDLE) {
      tags = sent;
    }
    RunningStatement begun = markRunning(sql);
    memory.reservation().markProgress();
    // The text is retained while the session is idle, and may be megabytes long.
    statement = truncate(sql, STATEMENT_CHARS_MAX);
    statementMillis = registry.clock.millis();
    changedMillis = statementMillis;
    if (session.state() == SessionState.IDLE) {
      transactionMillis = statementMillis;
    }
    return begun;
  }

  /// Prepares a statement. Inside a transaction this can wait for a table lock, so it is timed.
  public @Nullable Prepared prepare(String sql, Statement parsed, List<SqlType> declared) {
    if (session.state() == SessionState.IDLE) {
      return session.prepare(parsed, declared);
    }
    try (RunningStatement preparing = begin(sql, QueryTags.of(sql))) {
      preparing.markPrepareOnly();
      return session.prepare(parsed, declared);
    }
  }

  /// Runs a statement as {@link #begin} does, in a trace span if it is sampled.
  ///
  /// @param traceparent the parent sent separately from the SQL text; may be empty
  public <E extends Exception> void run(String sql, String traceparent, Work<E> work) throws E {
    QueryTags sent = QueryTags.of(sql);
    try (RunningStatement begun = begin(sql, sent)) {
      traced(begun, traces.begin(sent, traceparent, session.state() != SessionState.IDLE), work);
    }
  }

  private <E extends Exception> void traced(RunningStatement begun, TraceSpan span, Work<E> work)
      throws E {
    if (!span.sampled()) {
      work.run();
      return;
    }
    CurrentSpan.set(span);
    try {
      work.run();
    } catch (SqlError e) {
      span.fail(e.sqlState());
      throw e;
    } finally {
      CurrentSpan.set(TraceSpan.NONE);
      traces.end(span, begun.report());
    }
  }

  /// Commits the implicit transaction, timed as a separate statement.
  public void endImplicit(Client client) {
    try (RunningStatement begun = markRunning("COMMIT")) {
      TraceSpan span = traces.begin(QueryTags.NONE, "", session.state() != SessionState.IDLE);
      traced(begun, span, () -> session.statistics().commit(() -> session.commitImplicit(client)));
    }
  }

  /// Marks work as running until the result is closed, without changing the text that the session
  /// shows.
  private synchronized RunningStatement markRunning(String sql) {
    RunningStatement begun =
        registry.statements.begin(identity, sql, tags, session.statistics().stopwatch());
    running = begun;
    return begun;
  }

  /// Marks the session as idle. Must be called before the client is notified that its request is
  /// complete.
  ///
  /// @param portalsOpen whether the protocol has a suspended portal
  public synchronized void markIdle(boolean portalsOpen) {
    running = null;
    if (portalsOpen || session.hasCursors()) {
      memory.reservation().markStalled(this::evict);
    } else if (session.state() == SessionState.IDLE) {
      memory.releaseAll();
    } else {
      memory.release();
    }
    state = session.state();
    identity.connection().setApplication(session.settings().get("application_name"));
    changedMillis = registry.clock.millis();
    if (state == SessionState.IDLE) {
      transactionMillis = 0;
    }
  }

  public SessionInfo info() {
    SessionInfo.Builder info =
        SessionInfo.newBuilder()
            .setProcessId(identity.processId())
            .setUser(truncate(identity.user(), NAME_CHARS_MAX))
            .setDatabase(truncate(identity.database(), NAME_CHARS_MAX))
            .setDatabaseId(identity.databaseId())
            .setClientHost(client)
            .setRouter(registry.router.get())
            .setOpenedMillis(openedMillis)
            .addAllUses(tables.tables(TableUses.Kind.USES))
            .addAllAwaitsUse(tables.tables(TableUses.Kind.AWAITS_USE))
            .addAllChanges(tables.tables(TableUses.Kind.CHANGES))
            .addAllAwaitsChange(tables.tables(TableUses.Kind.AWAITS_CHANGE))
            .addAllUsesWriting(tables.writing(TableUses.Kind.USES))
            .addAllAwaitsUseWriting(tables.writing(TableUses.Kind.AWAITS_USE))
            .addAllChangesWriting(tables.writing(TableUses.Kind.CHANGES))
            .addAllAwaitsChangeWriting(tables.writing(TableUses.Kind.AWAITS_CHANGE));
    String sql;
    QueryTags shown;
    synchronized (this) {
      sql = statement;
      shown = tags;
      info.setApplication(truncate(identity.connection().application(), NAME_CHARS_MAX))
          .setState(running == null ? idleState(state) : "active")
          .setWaitsFor(running == null ? "client" : waitsFor(running.phase()))
          .setTransactionMillis(transactionMillis)
          .setStatementMillis(statementMillis)
          .setChangedMillis(changedMillis);
      RunningStatement.Wait wait = running == null ? null : running.lockWait();
      if (wait != null) {
        describe(wait, info);
      }
    }
    if (info.getAwaitsUseCount() + info.getAwaitsChangeCount() > 0) {
      info.setWaitsFor("table");
    }
    return info.setStatement(Redaction.of(sql)).putAllTags(shown.read()).build();
  }

  private static String idleState(SessionState state) {
    return switch (state) {
      case IDLE -> "idle";
      case AUTOCOMMIT, IMPLICIT, EXPLICIT -> "idle in transaction";
      case FAILED -> "idle in transaction (aborted)";
    };
  }

  private static String waitsFor(Phase phase) {
    return phase == Phase.ROUTER ? "" : phase.label();
  }

  private static void describe(RunningStatement.Wait wait, SessionInfo.Builder info) {
    info.setWaitMillis(wait.sinceMillis())
        .setWaitsFor(
            switch (wait.kind()) {
              case ROW -> "lock";
              case INTENT -> "intent";
              case TABLE -> "table";
              case ADVISORY -> "advisory";
            });
    ClusterLocks.AdvisoryWait advisory = wait.advisory();
    if (advisory != null) {
      info.setAdvisoryWait(
          SessionInfo.AdvisoryWait.newBuilder()
              .setSpace(advisory.space())
              .setNumber(advisory.number())
              .setShared(advisory.shared())
              .addAllHolders(advisory.holders()));
    }
  }

  private static String truncate(String text, int chars) {
    return text.length() > chars ? text.substring(0, chars) : text;
  }

  public SqlSession session() {
    return session;
  }

  public Control control() {
    return control;
  }

  /// Terminates a session whose client has stalled while it holds memory that other requests need.
  public void evict() {
    log.atWarn()
        .addKeyValue("session", identity.processId())
        .log("a session is ended: its client has stalled, and others need the memory");
    end(TerminationReason.EVICTED);
  }

  /// Terminates the session asynchronously. Its open transaction is rolled back.
  public void terminate() {
    end(TerminationReason.ORDERED);
  }

  private void end(TerminationReason why) {
    control.terminate(why);
    Timeouts.Watch _ = registry.timeouts.watch(GRACE_MILLIS, this::disconnectIfOpen);
  }

  private void disconnectIfOpen() {
    if (!closed) {
      control.disconnect();
      // The session may be waiting for memory for a message whose length the client has sent.
      memory.reservation().close();
    }
  }

  /// Closes the session. It stays listed until it has released everything that it holds, because
  /// another session may be waiting for that.
  @Override
  public void close() {
    try {
      session.close();
    } finally {
      unlist();
    }
  }

  /// Ends this handle, but leaves its session open for another. The session must hold nothing.
  public void unlist() {
    // The callback would retain the control, and with it the last request.
    session.setCancelCallback(() -> {});
    closed = true;
    memory.reservation().close();
    OF_THREAD.remove();
    charged.close();
    try {
      endTransactions.accept(identity.processId());
    } finally {
      registry.closed(identity.processId());
    }
  }
}
