package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Tenants;
import io.halcyon.sql.context.ClientConnection;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.Counters;
import io.halcyon.sql.monitor.DatabaseCounters;
import io.halcyon.sql.monitor.FanOut;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.monitor.StatementText;
import io.halcyon.sql.monitor.TenantUsage;
import io.halcyon.sql.monitor.TenantUsage.Stopwatch;
import io.halcyon.sql.settings.Settings;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Counts a session's top-level statements, transactions and time, and tells its connection which
/// statement is running. Owned by its thread.
public final class SessionStatistics {
  private static final StatementText COMMIT = StatementText.of("COMMIT");

  private final Identity identity;
  private final Settings settings;
  private final SessionTransaction transaction;
  private final NamedStatements named;
  private final FanOut fanOut = new FanOut();
  private @Nullable Target target;
  private @Nullable Execution current;
  private long accountedNanos;
  private boolean failureCounted;

  private record Target(
      LocalStatistics router,
      Supplier<CatalogSnapshot> catalog,
      Counters database,
      TenantUsage usage,
      Stopwatch stopwatch) {}

  private enum Stage {
    PAUSED,
    RUNNING,
    ENDED
  }

  SessionStatistics(
      Identity identity, Settings settings, SessionTransaction transaction, NamedStatements named) {
    this.identity = identity;
    this.settings = settings;
    this.transaction = transaction;
    this.named = named;
  }

  /// Starts counting. The router's own sessions are not counted.
  ///
  /// @param catalog supplies a recent catalog, without blocking
  public void countIn(LocalStatistics router, Supplier<CatalogSnapshot> catalog) {
    DatabaseCounters database = router.database(identity.databaseId());
    if (database != null) {
      Stopwatch stopwatch = router.usage().openSession(identity.tenant());
      target =
          new Target(
              router, catalog, database.own(), router.usage().of(identity.tenant()), stopwatch);
      accountedNanos = router.clock().monotonicNanos();
      count(Counter.SESSIONS);
    }
  }

  ClientConnection connection() {
    return identity.connection();
  }

  /// Returns null if the session is not counted.
  public @Nullable FanOut fanOut() {
    return target == null ? null : fanOut;
  }

  /// Returns the stopwatch for the tenant's time; null if the session is not counted.
  public @Nullable Stopwatch stopwatch() {
    return target == null ? null : target.stopwatch;
  }

  /// Called for each error that the client gets. Counts a statement that failed before its
  /// execution began, as with a syntax error.
  public void errorSent() {
    if (target != null && !failureCounted) {
      target.usage.statementBegan();
      target.usage.statementFailed();
    }
    failureCounted = false;
  }

  /// Returns a paused execution. As in PostgreSQL, `EXECUTE` counts for its `PREPARE`.
  public Execution begin(Statement statement, @Nullable StatementText text) {
    if (target != null) {
      target.usage.statementBegan();
    }
    return new Execution(
        switch (statement) {
          case SessionStatement.Execute execute -> named.textOf(execute);
          case SessionStatement.Prepare _ -> null;
          default -> text;
        },
        text == null ? null : text.source());
  }

  /// Counts the commit at the end of a pipeline, which belongs to none of its statements.
  public void commit(Runnable work) {
    new Execution(COMMIT, null).run(work);
  }

  /// Takes the current statement's row count from its command tag, and returns the tag.
  public String completed(String tag) {
    if (current != null) {
      boolean counts = !tag.isEmpty() && Character.isDigit(tag.charAt(tag.length() - 1));
      current.rows = counts ? Long.parseLong(tag, tag.lastIndexOf(' ') + 1, tag.length(), 10) : 0;
    }
    return tag;
  }

  void retried(SqlError cause) {
    countDeadlock(cause);
    if (current != null) {
      current.retries++;
    }
  }

  /// Counts a replay of the transaction, also as a retry of the statement that has caused it.
  void replayed(SqlError cause) {
    retried(cause);
    count(Counter.REPLAYS);
  }

  /// Forgets the row count that a replayed statement has given to the current one.
  void discardRowCount() {
    if (current != null) {
      current.rows = 0;
    }
  }

  private void countDeadlock(SqlError error) {
    if (error.sqlState().equals(SqlState.DEADLOCK_DETECTED)) {
      count(Counter.DEADLOCKS);
    }
  }

  void transactionEnded(boolean committed) {
    count(committed ? Counter.COMMITS : Counter.ROLLBACKS);
  }

  void sessionEnded() {
    accountIdleTime();
    if (transaction.state() != SessionState.IDLE) {
      transactionEnded(false);
    }
    if (target != null) {
      target.stopwatch.close();
    }
    target = null;
  }

  void count(Counter counter) {
    if (target != null) {
      target.database.add(counter, 1);
    }
  }

  private void accountIdleTime() {
    var _ =
        account(
            transaction.state() == SessionState.IDLE
                ? Counter.IDLE_MICROS
                : Counter.IDLE_IN_TRANSACTION_MICROS);
  }

  /// Adds the time since the last call to a counter, and returns it in nanoseconds.
  private long account(Counter micros) {
    if (target == null) {
      return 0;
    }
    long nanos = target.router.clock().monotonicNanos() - accountedNanos;
    accountedNanos += nanos;
    target.database.add(micros, TimeUnit.NANOSECONDS.toMicros(nanos));
    return nanos;
  }

  /// One execution of a statement, in several steps if its portal is suspended. A failed execution
  /// is not recorded, so the text of a misquoted password is never stored.
  public final class Execution {
    private final @Nullable StatementText text;
    private final @Nullable String query;
    private final String user = settings.parsed().securityContext().user();
    private Stage stage = Stage.PAUSED;
    private long nanos;
    private long rows;
    private long retries;
    private int shards;
    private long requests;

    private Execution(@Nullable StatementText text, @Nullable String query) {
      this.query = query;
      this.text = text;
    }

    void run(Runnable work) {
      resume();
      try {
        work.run();
      } catch (SqlError e) {
        failed(e);
        throw e;
      }
      pause();
      finish();
    }

    public void resume() {
      identity.connection().setQuery(query);
      identity.connection().setApplication(settings.get("application_name"));
      failureCounted = false;
      if (target != null && stage == Stage.PAUSED) {
        stage = Stage.RUNNING;
        current = this;
        accountIdleTime();
        var _ = fanOut.take();
      }
    }

    public void pause() {
      identity.connection().setQuery(null);
      if (stage == Stage.RUNNING) {
        stage = Stage.PAUSED;
        current = null;
        nanos += Math.max(1, account(Counter.ACTIVE_MICROS));
        FanOut.Sent sent = fanOut.take();
        shards = Math.max(shards, sent.shards());
        requests += sent.requests();
      }
    }

    public void failed(SqlError error) {
      pause();
      if (target != null && stage != Stage.ENDED) {
        target.usage.statementFailed();
        failureCounted = true;
      }
      stage = Stage.ENDED;
      countDeadlock(error);
    }

    /// Records the execution once, if it is paused.
    public void finish() {
      if (target == null || text == null || stage != Stage.PAUSED) {
        return;
      }
      stage = Stage.ENDED;
      int role =
          user.equals(identity.user()) && identity.loginRole() != 0
              ? identity.loginRole()
              : Tenants.of(target.catalog.get(), identity.databaseId(), user).role();
      Counters counters = target.router.statement(user, role, identity.databaseId(), text);
      counters.add(Counter.NANOS, nanos);
      counters.add(Counter.NANOS_MIN, nanos);
      counters.add(Counter.NANOS_MAX, nanos);
      counters.add(Counter.NANOS_SQUARED, Double.doubleToRawLongBits((double) nanos * nanos));
      counters.add(Counter.ROWS, rows);
      counters.add(Counter.RETRIES, retries);
      counters.add(Counter.SHARDS, shards);
      counters.add(Counter.SHARD_REQUESTS, requests);
      counters.add(Counter.CALLS, 1);
    }
  }
}
