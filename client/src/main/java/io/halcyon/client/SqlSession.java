package io.halcyon.client;

import com.google.protobuf.ByteString;
import io.halcyon.client.rpc.SqlStream;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.SqlCopyData;
import io.halcyon.proto.v1.SqlCopyEnd;
import io.halcyon.proto.v1.SqlDescribe;
import io.halcyon.proto.v1.SqlDescription;
import io.halcyon.proto.v1.SqlEnd;
import io.halcyon.proto.v1.SqlErrorDetail;
import io.halcyon.proto.v1.SqlExecute;
import io.halcyon.proto.v1.SqlOpen;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.proto.v1.SqlSetting;
import io.halcyon.rpc.FrameMethods;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A session of SQL on one router: statements one after another, in transactions as they say
/// (`BEGIN`, `COMMIT`, ...); settings and cursors live as long as it does.
///
/// A statement that fails throws {@link SqlException}; when the router is lost, {@link
/// HalcyonException}, and the session is over. A session is for one thread at a time; {@link
/// #cancel} and {@link #close} are for any.
///
/// A timeout that was set on the client is the deadline of each call, as [SqlClient] describes. For
/// a [SqlResult] it bounds each wait for more rows.
public final class SqlSession implements AutoCloseable {
  private static final int COPY_BYTES = 64 << 10;

  /// How the session's transaction stands.
  public enum Transaction {
    /// None: each text is one by itself.
    NONE,
    OPEN,
    /// A statement has failed: it is to be rolled back, to a savepoint at least.
    FAILED
  }

  private final SqlStream stream;
  private final SqlOptions options;
  private final Supplier<String> traceparent;
  private final Map<String, String> settings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private Transaction transaction = Transaction.NONE;
  private Consumer<SqlNotice> notices = ignored -> {};
  private volatile @Nullable SqlAnswer current;
  private long lastId;
  private long commits;
  private SqlDeadline deadline = SqlDeadline.NONE;
  private boolean resetAfterNext;

  /// Whether the session is known to be in the state in which it was opened.
  private boolean clean;

  /// Why the transaction has failed; null unless it has.
  private @Nullable SqlErrorDetail failure;

  SqlSession(SqlStream stream, SqlOptions options, Supplier<String> traceparent) {
    this.traceparent = traceparent;
    this.stream = stream;
    this.options = options;
  }

  /// Returns whether its connection takes no new sessions.
  boolean hasAged() {
    return stream.hasAged();
  }

  /// Sets the deadline of the calls from here on.
  void deadline(SqlDeadline ofCalls) {
    deadline = ofCalls;
  }

  /// Has the router reset the session after the next text, which saves a request for that.
  void resetAfterNext() {
    resetAfterNext = true;
  }

  /// Rolls back an open transaction, and starts a reset unless the router has confirmed one.
  /// Routers before 0.3.0 confirm none, and do not tell whether a text has changed the session's
  /// state.
  void beginReset() {
    notices = ignored -> {};
    deadline = deadline.forCleanup();
    abandonAnswer();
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

  /// Opens the session; to be called once.
  void open() {
    options
        .settings()
        .forEach((name, value) ->
            Text.forSql(value, "setting " + Text.forSql(name, "a setting's name")));
    SqlAnswer answer =
        ask(
            SqlRequest.newBuilder()
                .setOpen(
                    SqlOpen.newBuilder()
                        .setUser(Text.forSql(options.user(), "the user name"))
                        .setDatabase(Text.forSql(options.database(), "the database name"))
                        .putAllSettings(options.settings())),
            false,
            SqlDeadline.NONE);
    if (answer.next() != null) {
      throw new IllegalStateException("the router answers the opening of a session with rows");
    }
    clean = true;
  }

  /// Runs a text. Without parameters it may have several statements (see {@link
  /// SqlResult#nextStatement}), which are one transaction unless they say otherwise. A result that
  /// is still open is closed.
  ///
  /// @param parameters `$1` first: null, numbers, `Boolean`, `String` (of the type that is wanted
  ///   where it stands), `byte[]`, `UUID`, the types of `java.time`, and lists for arrays
  public SqlResult execute(String sql, @Nullable Object... parameters) {
    return run(sql, false, deadline, parameters);
  }

  /// Runs a text; all values come as PostgreSQL writes them.
  public SqlResult executeAsText(String sql, @Nullable Object... parameters) {
    return run(sql, true, deadline, parameters);
  }

  private SqlResult run(
      String sql, boolean asText, SqlDeadline within, @Nullable Object[] parameters) {
    SqlRequest.Builder request = request(sql);
    SqlExecute.Builder execute = request.getExecuteBuilder().setAsText(asText);
    for (Object parameter : parameters) {
      execute.addParameters(SqlParameters.of(parameter));
    }
    abandonAnswer();
    boolean mayChange = mayChange(sql);
    // Only the router knows what the functions of a query do.
    execute.setAskBeforeWriting(!mayChange && transaction == Transaction.NONE);
    return new SqlResult(ask(request, mayChange, within));
  }

  /// Runs a query, and returns all its rows.
  public List<SqlRow> query(String sql, @Nullable Object... parameters) {
    try (SqlResult result = run(sql, false, deadline.started(), parameters)) {
      List<SqlRow> rows = result.toList();
      result.finish();
      return rows;
    }
  }

  /// Runs a text to its end.
  ///
  /// @return how many rows its first statement has changed
  public long update(String sql, @Nullable Object... parameters) {
    try (SqlResult result = run(sql, false, deadline.started(), parameters)) {
      long count = result.rowCount();
      result.finish();
      return count;
    }
  }

  /// Returns what a statement takes and returns, without running it.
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
  /// @param data in the format that the statement names; not closed
  /// @return how many rows were copied
  /// @throws IOException if the data cannot be read: then nothing was copied
  public long copyIn(String sql, InputStream data) throws IOException {
    SqlAnswer answer = ask(request(sql), true, deadline.started());
    String tag = "";
    for (SqlResponse each = answer.next(); each != null; each = answer.next()) {
      switch (each.getKindCase()) {
        case COPY_IN -> feed(answer, data);
        case DONE -> tag = each.getDone().getTag();
        default -> throw notACopy(answer);
      }
    }
    return count(tag);
  }

  private void feed(SqlAnswer answer, InputStream data) throws IOException {
    byte[] buffer = new byte[COPY_BYTES];
    boolean whole = false;
    try {
      for (int read = data.read(buffer); read >= 0; read = data.read(buffer)) {
        // A failure that has come ends the copy early.
        if (stream.hasNext() || stream.hasEnded() || !answer.awaitCapacity()) {
          return;
        }
        ByteString bytes = ByteString.copyFrom(buffer, 0, read);
        answer.send(SqlRequest.newBuilder().setCopyData(SqlCopyData.newBuilder().setData(bytes)));
      }
      whole = true;
    } finally {
      if (!stream.hasEnded()) {
        String failure = whole ? "" : "the client has given up";
        answer.send(
            SqlRequest.newBuilder().setCopyEnd(SqlCopyEnd.newBuilder().setFailure(failure)));
      }
    }
  }

  /// Runs a `COPY ... TO STDOUT`.
  ///
  /// @param sink takes the data; not closed
  /// @return how many rows were copied
  /// @throws IOException if the data cannot be written
  public long copyOut(String sql, OutputStream sink) throws IOException {
    SqlAnswer answer = ask(request(sql), true, deadline.started());
    String tag = "";
    try {
      for (SqlResponse each = answer.next(); each != null; each = answer.next()) {
        switch (each.getKindCase()) {
          case COPY_OUT -> each.getCopyOut().getData().writeTo(sink);
          case DONE -> tag = each.getDone().getTag();
          default -> throw notACopy(answer);
        }
      }
    } finally {
      answer.abandon();
    }
    return count(tag);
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

  private static IllegalStateException notACopy(SqlAnswer answer) {
    answer.abandon();
    return new IllegalStateException("the statement is not a COPY in this direction");
  }

  private static long count(String tag) {
    return tag.startsWith("COPY ") ? Long.parseLong(tag.substring("COPY ".length())) : 0;
  }

  /// Makes the text under way fail with 57014, soon; without effect if there is none. Any thread.
  public void cancel() {
    SqlAnswer answer = current;
    if (answer != null) {
      answer.cancel();
    }
  }

  /// Tells a listener of notices and warnings from here on, on the session's thread.
  public void onNotice(Consumer<SqlNotice> listener) {
    notices = listener;
  }

  public Transaction transaction() {
    return transaction;
  }

  /// Returns the settings that the router tells clients of, for instance `server_version`.
  public Map<String, String> settings() {
    return Map.copyOf(settings);
  }

  /// Returns whether the session is over.
  public boolean isClosed() {
    return stream.hasEnded();
  }

  /// Ends the session: what is under way is cancelled, and what was not committed rolled back.
  @Override
  public void close() {
    stream.close();
  }

  /// Commits; throws what the transaction has failed with, where `COMMIT` would just roll back.
  void commitAndReset() {
    abandonAnswer();
    if (failure != null) {
      throw new SqlException(failure);
    }
    resetAfterNext();
    update("COMMIT");
  }

  private void abandonAnswer() {
    SqlAnswer before = current;
    if (before != null) {
      before.abandon();
    }
  }

  private SqlAnswer ask(SqlRequest.Builder request, boolean mayChange, SqlDeadline within) {
    abandonAnswer();
    within.requireTimeLeft();
    String sql = request.getExecute().getSql();
    SqlAnswer answer = new SqlAnswer(this, stream, ++lastId, sql, mayChange, within);
    SqlRequest message = request.setId(lastId).setTraceparent(traceparent.get()).build();
    if (message.getSerializedSize() > FrameMethods.FRAME_BYTES_MAX) {
      throw SqlException.of(
          "54000",
          "a statement of %d bytes with its parameters exceeds the gRPC limit of %d bytes; use COPY or the PostgreSQL protocol"
              .formatted(message.getSerializedSize(), FrameMethods.FRAME_BYTES_MAX));
    }
    clean = false;
    stream.send(message);
    current = answer;
    return answer;
  }

  /// Returns whether a text may have changed something once it was sent: in an open transaction
  /// only if it ends it.
  private boolean mayChange(String sql) {
    String text = sql.stripLeading().toUpperCase(Locale.ROOT);
    if (transaction != Transaction.NONE) {
      return text.contains("COMMIT") || text.contains("END");
    }
    boolean asks =
        text.startsWith("SELECT")
            || text.startsWith("SHOW")
            || text.startsWith("VALUES")
            || text.startsWith("TABLE")
            || text.startsWith("BEGIN");
    return !asks || Stream.of(";", "INTO", "PG_NOTIFY").anyMatch(text::contains);
  }

  /// Returns a count that grows with each `COMMIT`, and each text that succeeds and leaves no
  /// transaction open.
  long commits() {
    return commits;
  }

  void completed(String tag) {
    if (tag.equals("COMMIT")) {
      commits++;
    }
  }

  void set(SqlSetting setting) {
    settings.put(setting.getName(), setting.getValue());
  }

  void notice(io.halcyon.proto.v1.SqlNotice notice) {
    notices.accept(
        new SqlNotice(
            notice.getSeverity(), notice.getMessage().getCode(), notice.getMessage().getMessage()));
  }

  /// A request is answered.
  void ended(SqlEnd end) {
    current = null;
    clean = end.getSessionReset();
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
