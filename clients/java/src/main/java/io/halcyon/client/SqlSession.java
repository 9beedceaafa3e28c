package io.halcyon.client;

import io.halcyon.client.rpc.SqlStream;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.v1.SqlDescribe;
import io.halcyon.proto.v1.SqlDescription;
import io.halcyon.proto.v1.SqlEnd;
import io.halcyon.proto.v1.SqlErrorDetail;
import io.halcyon.proto.v1.SqlExecute;
import io.halcyon.proto.v1.SqlNotification;
import io.halcyon.proto.v1.SqlOpen;
import io.halcyon.proto.v1.SqlParameterRow;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.proto.v1.SqlSetting;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A SQL session on one router. It runs one statement at a time, and the caller controls
/// transactions with `BEGIN`, `COMMIT` and so on. Settings and cursors belong to the session.
///
/// A failed statement throws {@link SqlException}. If the connection to the router breaks, the call
/// throws {@link HalcyonException} and the session is closed. Only one thread at a time may use a
/// session, but any thread may call {@link #cancel} and {@link #close}.
///
/// A timeout that was set explicitly on the client is the deadline of each call, as [SqlClient]
/// describes. For a [SqlResult], it applies to each wait for more rows.
public final class SqlSession implements AutoCloseable {
  /// The transaction status of a session.
  public enum Transaction {
    /// No transaction is open. Each SQL string runs in autocommit mode.
    NONE,
    OPEN,
    /// A statement has failed. The caller must roll back the transaction, or roll back to a
    /// savepoint.
    FAILED
  }

  private final SqlStream stream;
  private final SqlFailover failover;
  private final SqlOptions options;
  private final Supplier<String> traceparent;
  private final Map<String, String> settings;

  /// The notifications that arrived before the end of a request.
  private final Deque<SqlNotification> notifications = new ArrayDeque<>(0);

  private Transaction transaction = Transaction.NONE;
  private Consumer<SqlNotice> notices = ignored -> {};
  private volatile @Nullable SqlAnswer current;
  private long lastId;
  private long commits;
  private SqlDeadline deadline = SqlDeadline.NONE;
  private boolean resetAfterNext;
  private boolean routerSupportsBegin;

  /// Whether the stream has passed to another object; see [#handBack].
  private volatile boolean returned;

  /// Whether the status is `OPEN`, but the router has not confirmed the `BEGIN` yet.
  private boolean beginPending;

  /// Whether the session is known to be in the state in which it was opened.
  private boolean clean;

  /// The error that failed the transaction; null unless the status is `FAILED`.
  private @Nullable SqlErrorDetail failure;

  SqlSession(
      SqlStream stream, SqlFailover failover, SqlOptions options, Supplier<String> traceparent) {
    this(stream, failover, options, traceparent, new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
  }

  private SqlSession(
      SqlStream stream,
      SqlFailover failover,
      SqlOptions options,
      Supplier<String> traceparent,
      Map<String, String> settings) {
    this.settings = settings;
    this.traceparent = traceparent;
    this.stream = stream;
    this.failover = failover;
    this.options = options;
  }

  /// Returns whether the session's connection no longer accepts new sessions.
  boolean hasAged() {
    return stream.hasAged();
  }

  SqlFailover failover() {
    return failover;
  }

  /// Sets the deadline of subsequent calls.
  void deadline(SqlDeadline ofCalls) {
    deadline = ofCalls;
  }

  /// Asks the router to reset the session after the next request, which saves a round trip.
  void resetAfterNext() {
    resetAfterNext = true;
  }

  /// Begins a transaction. If the router can, it does so with the first statement, which saves a
  /// round trip.
  void begin(SqlDeadline within) {
    if (routerSupportsBegin) {
      beginPending = true;
      transaction = Transaction.OPEN;
    } else {
      control("BEGIN", within);
    }
  }

  /// Ends the use of this object, which the application may have kept, and returns one that
  /// continues the session for the pool. Cancels what is still running.
  SqlSession handBack() {
    notices = ignored -> {};
    abandonAnswer();
    SqlSession next = new SqlSession(stream, failover, options, traceparent, settings);
    failover.repeatableIf(() -> true); // the pool can do without a rollback or reset
    next.transaction = transaction;
    next.failure = failure;
    next.lastId = lastId;
    next.deadline = deadline;
    next.routerSupportsBegin = routerSupportsBegin;
    next.beginPending = beginPending;
    next.clean = clean;
    returned = true;
    return next;
  }

  /// Rolls back an open transaction, and starts a reset unless the router has confirmed one.
  void beginReset() {
    deadline = deadline.forCleanup();
    if (transaction != Transaction.NONE) {
      resetAfterNext();
      update("ROLLBACK");
    }
    if (!clean) {
      resetAfterNext();
      ask(request("DISCARD ALL"), false, SqlDeadline.NONE);
    }
    resetAfterNext = false;
  }

  /// Waits for the reset that [#beginReset] has started, if any.
  void awaitReset(SqlDeadline within) {
    SqlAnswer reset = current;
    if (reset != null) {
      reset.deadline(within);
      new SqlResult(reset).finish();
      clean = true;
    }
  }

  SqlOptions options() {
    return options;
  }

  /// Opens the session. Must be called exactly once.
  void open(boolean acceptsNotifications) {
    options.requireValidText();
    SqlAnswer answer =
        ask(
            SqlRequest.newBuilder()
                .setOpen(
                    SqlOpen.newBuilder()
                        .setUser(options.user())
                        .setDatabase(options.database())
                        .setNotifications(acceptsNotifications)
                        .putAllSettings(options.settings())
                        .setPackResponses(true)),
            false,
            SqlDeadline.NONE);
    if (answer.next() != null) {
      throw new IllegalStateException("the router answers the opening of a session with rows");
    }
    clean = true;
  }

  /// Runs a SQL string, after closing the previous result if it is still open. Without parameters,
  /// the string may contain several statements (see {@link SqlResult#nextStatement}). They run in
  /// one implicit transaction unless they include transaction control statements.
  ///
  /// @param parameters the values of `$1`, `$2` and so on: null, `Short`, `Integer`, `Long`,
  ///   `Float`, `Double`, `BigInteger`, `BigDecimal`, `Boolean`, `String` or `Character` (whose SQL
  ///   type is inferred from the context), `byte[]`, `UUID`, `LocalDate`, `LocalTime`,
  ///   `LocalDateTime`, `OffsetDateTime`, `ZonedDateTime`, `Instant`, `Duration`, an enum (see
  ///   [SqlEnum]), or a collection or Java array of these for an array. Cast an array of objects to
  ///   `Object` if it is the only parameter; Java otherwise passes its elements as the parameters
  /// @throws IllegalArgumentException if a parameter has any other type
  /// @throws SqlException 25P02 for the `COMMIT` of a failed transaction, which is rolled back
  public SqlResult execute(String sql, @Nullable Object... parameters) {
    return streamed(run(sql, false, deadline, parameters));
  }

  /// Like {@link #execute}, but returns all values in PostgreSQL's text format.
  public SqlResult executeAsText(String sql, @Nullable Object... parameters) {
    return streamed(run(sql, true, deadline, parameters));
  }

  private static SqlResult streamed(SqlAnswer answer) {
    answer.handToApplication();
    return new SqlResult(answer);
  }

  private SqlAnswer run(
      String sql, boolean asText, SqlDeadline within, @Nullable Object[] parameters) {
    SqlRequest.Builder request = request(sql);
    SqlExecute.Builder execute = request.getExecuteBuilder().setAsText(asText);
    for (Object parameter : parameters) {
      execute.addParameters(SqlParameters.of(parameter));
    }
    closeAnswer();
    refuseFailedCommit(sql, within);
    boolean mayChange = mayChange(sql);
    // Only the router knows whether a function in the query writes.
    execute.setAskBeforeWriting(!mayChange && transaction == Transaction.NONE);
    return ask(request, mayChange, within);
  }

  /// The router would answer the `COMMIT` of a failed transaction with a rollback and no error.
  private void refuseFailedCommit(String sql, SqlDeadline within) {
    SqlErrorDetail cause = failure;
    String rollback = cause == null ? null : SqlText.rollbackInsteadOfCommit(sql);
    if (cause != null && rollback != null) {
      control(rollback, within);
      SqlException undone =
          SqlException.of(
              SqlState.IN_FAILED_SQL_TRANSACTION,
              "the transaction was rolled back, because a statement had failed");
      undone.initCause(new SqlException(cause));
      throw undone;
    }
  }

  /// Runs a query, and returns all its rows.
  public List<SqlRow> query(String sql, @Nullable Object... parameters) {
    try (SqlResult result = new SqlResult(run(sql, false, deadline.started(), parameters))) {
      List<SqlRow> rows = result.toList();
      result.finish();
      return rows;
    }
  }

  /// Runs a query, and returns all its rows as records; see [SqlRow#as].
  public <T extends Record> List<T> query(
      Class<T> type, String sql, @Nullable Object... parameters) {
    return RecordMapper.of(type).mapAll(query(sql, parameters));
  }

  /// Runs all statements in `sql`.
  ///
  /// @return the row count of the first statement
  public long update(String sql, @Nullable Object... parameters) {
    try (SqlResult result = new SqlResult(run(sql, false, deadline.started(), parameters))) {
      long count = result.rowCount();
      result.finish();
      return count;
    }
  }

  /// Runs one statement once for each list of parameters, in order, with far fewer round trips than
  /// separate calls. The batch joins the open transaction. Without one it runs in a transaction of
  /// its own, which is not retried. Rows that the statement returns are discarded.
  ///
  /// @param parameters for each execution, the values that [#execute] takes
  /// @return the row count of each execution
  /// @throws SqlException for the first execution that fails; see [SqlException#batchIndex]
  public long[] batch(String sql, List<? extends List<?>> parameters) {
    return batch(sql, new SqlBatch(parameters));
  }

  long[] batch(String sql, SqlBatch batch) {
    closeAnswer();
    SqlDeadline within = deadline.started();
    if (transaction != Transaction.NONE || batch.isEmpty()) {
      return batch.run(rows -> runEach(sql, rows, within));
    }
    begin(within);
    try {
      long[] counts = batch.run(rows -> runEach(sql, rows, within));
      control("COMMIT", within);
      return counts;
    } catch (RuntimeException e) {
      rollBackAfter(e);
      throw e;
    }
  }

  private SqlResult runEach(String sql, List<SqlParameterRow> rows, SqlDeadline within) {
    SqlRequest.Builder request = request(sql);
    request
        .getExecuteBuilder()
        .addAllParameters(rows.get(0).getParametersList())
        .addAllMoreExecutions(rows.subList(1, rows.size()));
    return new SqlResult(ask(request, mayChange(sql), within));
  }

  private void control(String sql, SqlDeadline within) {
    new SqlResult(ask(request(sql), mayChange(sql), within)).finish();
  }

  private void rollBackAfter(RuntimeException cause) {
    try {
      abandonAnswer();
      if (transaction != Transaction.NONE && !isClosed()) {
        control("ROLLBACK", deadline.forCleanup());
      }
    } catch (SqlException | HalcyonException e) {
      cause.addSuppressed(e);
      abort(); // the router then rolls back
    }
  }

  /// Returns a statement's parameter types and result columns, without running it.
  public SqlStatementInfo describe(String sql) {
    SqlAnswer answer =
        ask(
            SqlRequest.newBuilder()
                .setDescribe(SqlDescribe.newBuilder().setSql(Text.forSql(sql, "the statement"))),
            false,
            deadline.started());
    SqlDescription description = SqlDescription.getDefaultInstance();
    for (SqlResponse each = answer.next(); each != null; each = answer.next()) {
      description = each.getDescription();
    }
    return SqlStatementInfo.of(description);
  }

  /// Runs a `COPY ... FROM STDIN`.
  ///
  /// @param data the input, in the format that the statement specifies; this method does not close
  ///   it
  /// @return the number of rows copied
  /// @throws IOException if reading `data` fails, in which case no rows are copied
  public long copyIn(String sql, InputStream data) throws IOException {
    return new SqlCopy(ask(request(sql), true, deadline.started()), stream).in(data);
  }

  /// Runs a `COPY ... TO STDOUT`.
  ///
  /// @param sink receives the output; this method does not close it
  /// @return the number of rows copied
  /// @throws IOException if writing to `sink` fails
  public long copyOut(String sql, OutputStream sink) throws IOException {
    return new SqlCopy(ask(request(sql), true, deadline.started()), stream).out(sink);
  }

  private SqlRequest.Builder request(String sql) {
    SqlRequest.Builder request = SqlRequest.newBuilder();
    request
        .getExecuteBuilder()
        .setSql(Text.forSql(sql, "the statement"))
        .setResetSession(resetAfterNext);
    resetAfterNext = false;
    return request;
  }

  /// Runs `LISTEN` statements, whose loss is not ambiguous.
  void listen(String statements) {
    new SqlResult(ask(request(statements), false, deadline.started())).finish();
  }

  void notified(SqlNotification notification) {
    notifications.add(notification);
  }

  /// Waits for a notification while no request is running.
  ///
  /// @throws HalcyonException when the session has ended
  ListenEvent.Notification nextNotification() {
    SqlNotification next = notifications.isEmpty() ? awaitNotification() : notifications.remove();
    return new ListenEvent.Notification(next.getChannel(), next.getPayload(), next.getProcessId());
  }

  private SqlNotification awaitNotification() {
    Failure why;
    try {
      SqlStream.Item item = stream.next(Long.MAX_VALUE);
      if (item instanceof SqlStream.Item.Message message && message.response().hasNotification()) {
        return message.response().getNotification();
      }
      why =
          item instanceof SqlStream.Item.Ended ended
              ? ended.failure()
              : new Failure.Internal("the router sent a response without a request");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      why = new Failure.Unavailable("interrupted while waiting for a notification");
    }
    close();
    throw new HalcyonException(why);
  }

  /// Requests cancellation of the running statement, which then fails with 57014. Does nothing if
  /// no statement is running. Any thread may call this method.
  public void cancel() {
    SqlAnswer answer = current;
    if (answer != null) {
      answer.cancel();
    }
  }

  /// Sets the listener for subsequent notices and warnings. It runs on the session's thread.
  public void onNotice(Consumer<SqlNotice> listener) {
    notices = listener;
  }

  public Transaction transaction() {
    return transaction;
  }

  /// Returns the settings that the router reports to clients, for example `server_version`.
  public Map<String, String> settings() {
    return Map.copyOf(settings);
  }

  /// Returns whether the session was closed or its connection broke.
  public boolean isClosed() {
    return returned || stream.hasEnded();
  }

  /// Closes the session, and the router rolls back uncommitted work. A result that this thread has
  /// left open is first [closed][SqlResult#close]. A statement of another thread is canceled.
  @Override
  public void close() {
    try {
      SqlAnswer answer = current;
      if (answer != null && answer.isLeftUnreadHere()) {
        answer.close();
      }
    } finally {
      abort();
    }
  }

  /// Closes the session without waiting. The router cancels the running statement.
  void abort() {
    if (!returned) {
      stream.close();
    }
  }

  /// Closes an idle session, and waits until the router has ended it, for at most the timeout.
  void closeAndAwait(long timeoutNanos) {
    stream.closeAndAwait(timeoutNanos);
  }

  /// Commits and resets the session. If the transaction has failed, throws its error, because
  /// `COMMIT` would silently roll back.
  void commitAndReset() {
    closeAnswer();
    if (failure != null) {
      throw new SqlException(failure);
    }
    resetAfterNext();
    update("COMMIT");
  }

  private void closeAnswer() {
    if (returned) {
      throw new IllegalStateException("the session was used after its transact had ended");
    }
    SqlAnswer before = current;
    if (before != null) {
      before.close();
    }
  }

  private void abandonAnswer() {
    SqlAnswer before = current;
    if (before != null) {
      before.abandon();
    }
  }

  private SqlAnswer ask(SqlRequest.Builder request, boolean mayChange, SqlDeadline within) {
    closeAnswer();
    within.requireTimeLeft();
    if (beginPending && request.hasExecute()) {
      request.getExecuteBuilder().setBegin(true);
    } else if (beginPending) {
      control("", within); // an empty statement carries the BEGIN
    }
    String sql = request.getExecute().getSql();
    SqlAnswer answer = new SqlAnswer(this, stream, ++lastId, sql, mayChange, within);
    SqlRequest message = request.setId(lastId).setTraceparent(traceparent.get()).build();
    SqlParameters.requireSendable(message);
    clean = false;
    failover.onRequest();
    stream.send(message);
    current = answer;
    return answer;
  }

  /// Returns whether sending `sql` may commit a change. In an open transaction, only a string that
  /// ends the transaction can.
  private boolean mayChange(String sql) {
    if (transaction != Transaction.NONE) {
      return SqlText.mayCommit(sql);
    }
    String text = sql.stripLeading().toUpperCase(Locale.ROOT);
    boolean asks =
        text.startsWith("SELECT")
            || text.startsWith("SHOW")
            || text.startsWith("VALUES")
            || text.startsWith("TABLE")
            || text.startsWith("BEGIN");
    return !asks || Stream.of(";", "INTO", "PG_NOTIFY").anyMatch(text::contains);
  }

  /// Returns a counter that increases with each `COMMIT`, and with each successful request that
  /// leaves no transaction open.
  long commits() {
    return commits;
  }

  /// Records a command tag. Returns false for that of the pending `BEGIN`, which the application
  /// has not sent.
  boolean completed(String tag) {
    if (beginPending) {
      beginPending = false;
      return false;
    }
    if (tag.equals("COMMIT")) {
      commits++;
    }
    return true;
  }

  void set(SqlSetting setting) {
    settings.put(setting.getName(), setting.getValue());
  }

  void notice(io.halcyon.proto.v1.SqlNotice notice) {
    notices.accept(
        new SqlNotice(
            notice.getSeverity(), notice.getMessage().getCode(), notice.getMessage().getMessage()));
  }

  /// Updates the session's state at the end of a request.
  void ended(SqlEnd end) {
    current = null;
    clean = end.getSessionReset();
    routerSupportsBegin |= end.getSupportsBegin();
    if (beginPending) {
      // The request failed before its BEGIN, so no failed transaction stops later statements.
      abort();
    }
    transaction =
        switch (end.getTransaction()) {
          case TRANSACTION_UNSPECIFIED, UNRECOGNIZED -> Transaction.NONE;
          case OPEN -> Transaction.OPEN;
          case FAILED -> Transaction.FAILED;
        };
    if (transaction == Transaction.NONE && !end.hasError()) {
      commits++;
    }
    failure =
        transaction == Transaction.FAILED
            ? Objects.requireNonNullElse(failure, end.getError())
            : null;
  }
}
