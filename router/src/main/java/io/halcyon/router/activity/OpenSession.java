package io.halcyon.router.activity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.proto.internal.v1.SessionInfo;
import io.halcyon.rpc.HostPort;
import io.halcyon.rpc.room.Share;
import io.halcyon.rpc.trace.CurrentSpan;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.context.ClusterLocks;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.FanOut;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;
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

/// A session of SQL as others see it, and their hold on it.
///
/// The session's thread tells it what goes on, and closes it; any thread may ask for {@link #info},
/// use its {@link #control} and {@link #terminate} it.
public final class OpenSession implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(OpenSession.class);
  private static final ThreadLocal<@Nullable OpenSession> OF_THREAD =
      StackDepth.sessionLocal(new ThreadLocal<>());

  /// PostgreSQL's `track_activity_query_size`.
  private static final int STATEMENT_CHARS_MAX = 1_024;

  private static final int NAME_CHARS_MAX = 63;

  /// How long the client of a session that is terminated has for listening to that.
  private static final long GRACE_MILLIS = 2_000;

  /// Why a session is ended from outside.
  public enum Ending {
    /// By `pg_terminate_backend()`.
    ORDERED,
    /// Its client has stalled while it held room that others lacked.
    EVICTED
  }

  /// What can be done to a session from outside. Any thread; nothing blocks.
  public interface Control {
    /// Returns whether this is what a cancel request has to know.
    boolean hasSecret(int secret);

    /// Makes the statement under way fail, if there is one.
    void cancel();

    /// Like {@link #cancel}; and then the client is told that the session is over, and why.
    void terminate(Ending why);

    /// Ends what is left of the conversation, without a word to a client that does not listen.
    void cutOff();
  }

  /// What a statement does.
  @FunctionalInterface
  public interface Work<E extends Exception> {
    void run() throws E;
  }

  private final OpenSessions all;
  private final SqlSession session;
  private final Identity who;
  private final String client;
  private final Control control;
  private final long openedMillis;
  private final RequestRoom room;
  private final SessionTraces traces;
  private final TableUses tables = new TableUses();
  private IntConsumer endTransactions = _ -> {};
  private volatile boolean closed;
  private volatile @Nullable Runnable awaited;

  @GuardedBy("this")
  private @Nullable RunningStatement running;

  @GuardedBy("this")
  private SqlSession.State state = SqlSession.State.IDLE;

  @GuardedBy("this")
  private String application = "";

  @GuardedBy("this")
  private String statement = "";

  @GuardedBy("this")
  private long transactionMillis;

  @GuardedBy("this")
  private long statementMillis;

  @GuardedBy("this")
  private long changedMillis;

  OpenSession(OpenSessions all, SqlSession session, String client, Control control) {
    this.all = all;
    this.session = session;
    this.who = session.identity();
    this.traces = new SessionTraces(all.tracing, who);
    this.client = HostPort.canonicalHost(client);
    this.control = control;
    this.openedMillis = all.clock.millis();
    this.room = new RequestRoom(all.room, all.clock);
    idle(false);
    session.whileCancelled(this::remind);
    OF_THREAD.set(this);
  }

  /// Waits for something. If the calling thread serves a session whose request is cancelled,
  /// `reminded` is called once a second meanwhile, by any thread.
  public static <T> T awaiting(Supplier<T> waiting, Runnable reminded) {
    OpenSession open = OF_THREAD.get();
    if (open == null) {
      return waiting.get();
    }
    open.awaited = reminded;
    try {
      return waiting.get();
    } finally {
      open.awaited = null;
    }
  }

  private void remind() {
    Runnable reminded = awaited;
    if (reminded != null) {
      reminded.run();
    }
  }

  /// Returns the number of the session that the calling thread serves; 0 if it serves none.
  public static int ofThread() {
    OpenSession open = OF_THREAD.get();
    return open == null ? 0 : open.who.processId();
  }

  /// As {@link #ofThread}, for a transaction that the calling thread begins.
  ///
  /// @param endAll is given the session's number when it closes, and ends what it has left open
  public static int ownerOfTransaction(IntConsumer endAll) {
    OpenSession open = OF_THREAD.get();
    if (open == null) {
      return 0;
    }
    open.endTransactions = endAll;
    return open.who.processId();
  }

  /// Returns what the session that the calling thread serves has to do with tables.
  public static TableUses tablesOfThread() {
    OpenSession open = OF_THREAD.get();
    return open == null ? new TableUses() : open.tables;
  }

  /// Returns the share of the request that the calling thread serves; null if it serves no session.
  public static @Nullable Share shareOfThread() {
    OpenSession open = OF_THREAD.get();
    return open == null ? null : open.room.share();
  }

  /// Returns what counts the requests of the calling thread's session; null if nothing does.
  public static @Nullable FanOut fanOutOfThread() {
    OpenSession open = OF_THREAD.get();
    return open == null ? null : open.session.statistics().fanOut();
  }

  public RequestRoom room() {
    return room;
  }

  /// A statement runs, until the result is closed.
  public synchronized RunningStatement begin(String sql) {
    RunningStatement begun = all.statements.begin(who, sql);
    running = begun;
    room.share().moved();
    // It is kept while the session is idle, and may be megabytes long.
    statement = cut(sql, STATEMENT_CHARS_MAX);
    statementMillis = all.clock.millis();
    changedMillis = statementMillis;
    if (session.state() == SqlSession.State.IDLE) {
      transactionMillis = statementMillis;
    }
    return begun;
  }

  /// Prepares a statement. Within a transaction that can wait for a table lock, so it is timed.
  public @Nullable Prepared prepare(String sql, Statement parsed, List<SqlType> declared) {
    if (session.state() == SqlSession.State.IDLE) {
      return session.prepare(parsed, declared);
    }
    try (RunningStatement preparing = begin(sql)) {
      preparing.onlyPrepares();
      return session.prepare(parsed, declared);
    }
  }

  /// Runs a statement as {@link #begin} does, in a span if it is sampled.
  ///
  /// @param traceparent that came beside the text; may be empty
  public <E extends Exception> void run(String sql, String traceparent, Work<E> work) throws E {
    try (var _ = begin(sql)) {
      traced(sql, traceparent, work);
    }
  }

  private <E extends Exception> void traced(String sql, String traceparent, Work<E> work) throws E {
    TraceSpan span = traces.begin(sql, traceparent, session.state() != SqlSession.State.IDLE);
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
      span.end();
    }
  }

  /// Commits the implicit transaction, as a statement of its own.
  public void endImplicit() {
    try (var _ = commit()) {
      traced("COMMIT", "", () -> session.statistics().commit(session::endImplicit));
    }
  }

  /// The transaction around the statements so far is committed, until the result is closed. The
  /// last of them stays the session's statement.
  private synchronized RunningStatement commit() {
    RunningStatement begun = all.statements.begin(who, "COMMIT");
    running = begun;
    return begun;
  }

  /// All that the client has asked for is done. To be called before it is told so.
  ///
  /// @param portalsOpen whether the protocol has a portal that is read in parts
  public synchronized void idle(boolean portalsOpen) {
    running = null;
    if (portalsOpen || session.hasCursors()) {
      room.share().stalled(this::evict);
    } else if (session.state() == SqlSession.State.IDLE) {
      room.giveBackAll();
    } else {
      room.giveBack();
    }
    state = session.state();
    application = session.settings().get("application_name");
    changedMillis = all.clock.millis();
    if (state == SqlSession.State.IDLE) {
      transactionMillis = 0;
    }
  }

  public SessionInfo info() {
    SessionInfo.Builder info =
        SessionInfo.newBuilder()
            .setProcessId(who.processId())
            .setUser(cut(who.user(), NAME_CHARS_MAX))
            .setDatabase(cut(who.database(), NAME_CHARS_MAX))
            .setDatabaseId(who.databaseId())
            .setClientHost(client)
            .setRouter(all.router.get())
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
    synchronized (this) {
      sql = statement;
      info.setApplication(cut(application, NAME_CHARS_MAX))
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
    return info.setStatement(Redaction.of(sql)).build();
  }

  private static String idleState(SqlSession.State state) {
    return switch (state) {
      case IDLE -> "idle";
      case IMPLICIT, BLOCK -> "idle in transaction";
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

  private static String cut(String text, int chars) {
    return text.length() > chars ? text.substring(0, chars) : text;
  }

  public SqlSession session() {
    return session;
  }

  public Control control() {
    return control;
  }

  /// Ends a session whose client has stalled while it holds room that others lack.
  public void evict() {
    log.atWarn()
        .addKeyValue("session", who.processId())
        .log("a session is ended: its client has stalled, and others need the memory");
    end(Ending.EVICTED);
  }

  /// Ends the session soon; what it has not committed is rolled back.
  public void terminate() {
    end(Ending.ORDERED);
  }

  private void end(Ending why) {
    control.terminate(why);
    Timeouts.Watch _ = all.timeouts.watch(GRACE_MILLIS, this::cutOffIfOpen);
  }

  private void cutOffIfOpen() {
    if (!closed) {
      control.cutOff();
      // It may be waiting for room for what the client has announced.
      room.share().close();
    }
  }

  /// Closes the session. It is shown until it has let go of all that it holds: somebody may be
  /// waiting for that.
  @Override
  public void close() {
    try {
      session.close();
    } finally {
      closed = true;
      room.share().close();
      OF_THREAD.remove();
      try {
        endTransactions.accept(who.processId());
      } finally {
        all.closed(who.processId());
      }
    }
  }
}
