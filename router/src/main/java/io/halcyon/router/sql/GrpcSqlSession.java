package io.halcyon.router.sql;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.v1.SqlCancel;
import io.halcyon.proto.v1.SqlDescribe;
import io.halcyon.proto.v1.SqlDescription;
import io.halcyon.proto.v1.SqlEnd;
import io.halcyon.proto.v1.SqlExecute;
import io.halcyon.proto.v1.SqlOpen;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.router.access.Caller;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client.ClientGone;
import io.halcyon.sql.context.ClientConnection;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.parser.Script;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.session.SessionState;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.statement.CpuYield;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.type.SqlType;
import java.io.EOFException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One SQL session over gRPC. It processes requests sequentially on its own thread. Other threads
/// call {@link #onRequest}, {@link #onHalfClose}, {@link #onDisconnect}, {@link #closeWhenIdle} and
/// the methods of {@link OpenSession.Control}.
public final class GrpcSqlSession implements OpenSession.Control {
  /// The maximum number of requests that a client may pipeline behind the running one.
  public static final int PIPELINED_MAX = 32;

  private static final Logger log = LoggerFactory.getLogger(GrpcSqlSession.class);

  /// Wakes an idle session to send notifications. Compared by identity; no request has this id.
  private static final SqlRequest NOTIFIED = cancelOf(0);

  private final SqlResponseSink sink;
  private final SqlServices services;
  private final Consumer<String> errors;
  private final int processId;
  private final int sessionsMax;
  private final Function<SqlSession, SessionSlots.Slot> slots;
  private final Caller caller;
  private final ClientConnection connection;
  // Bounded by the call's flow control. An empty element marks the end of the stream.
  private final BlockingQueue<Optional<SqlRequest>> requests = new LinkedBlockingQueue<>();
  private final LargeRequests large;
  private final Set<Long> cancelled = ConcurrentHashMap.newKeySet();
  private final StreamNotifications notifications;
  private final UnreadResults unread = new UnreadResults(this::cancel);
  private final Object lock = new Object();

  @GuardedBy("lock")
  private @Nullable SqlSession running;

  @GuardedBy("lock")
  private long current;

  /// The id of the last statement received. It may have left the queue without running yet.
  private volatile long newest;

  private volatile boolean disconnected;
  private volatile boolean closeRequested;

  /// The reason why the session was terminated; null while it is active.
  private volatile @Nullable String terminationReason;

  private long lastId;

  /// @param slots returns a session's slot, or throws a `HalcyonException`
  GrpcSqlSession(
      SqlResponseSink sink,
      SqlServices services,
      int processId,
      Caller caller,
      ClientConnection connection,
      int sessionsMax,
      Function<SqlSession, SessionSlots.Slot> slots,
      int notificationBytesMax,
      Consumer<String> errors) {
    this.sessionsMax = sessionsMax;
    this.slots = slots;
    this.errors = errors;
    this.caller = caller;
    this.connection = connection;
    this.sink = sink;
    this.large = new LargeRequests(services.open().pool());
    this.services = services;
    this.processId = processId;
    this.notifications =
        new StreamNotifications(
            sink,
            notificationBytesMax,
            () -> requests.add(Optional.of(NOTIFIED)),
            this::terminateWith);
  }

  /// Queues a client request, or applies a cancel request at once.
  public void onRequest(SqlRequest request) {
    if (request.getKindCase() == SqlRequest.KindCase.CANCEL) {
      SqlCancel cancel = request.getCancel();
      if (cancel.getUnread() == 0) {
        cancel(cancel.getOf());
      } else {
        unread.markUnread(cancel.getUnread());
      }
      sink.requestNext();
    } else {
      if (request.hasExecute() || request.hasDescribe()) {
        newest = request.getId();
      }
      requests.add(Optional.of(large.admit(request)));
    }
  }

  private void cancel(long id) {
    synchronized (lock) {
      if (running != null && current == id) {
        cancel();
      } else if ((id == newest && id > current)
          || requests.stream().flatMap(Optional::stream).anyMatch(each -> each.getId() == id)) {
        cancelled.add(id);
      }
    }
  }

  /// Signals that the client will send no more requests.
  public void onHalfClose() {
    requests.add(Optional.empty());
  }

  /// Signals that the client has disconnected, and cancels the running statement.
  public void onDisconnect() {
    disconnected = true;
    cancel();
    requests.add(Optional.empty());
  }

  @Override
  public boolean hasSecret(int secret) {
    return false;
  }

  @Override
  public void cancel() {
    synchronized (lock) {
      SqlSession session = running;
      if (session != null) {
        session.cancel();
        // Wakes the session if it is waiting for COPY data.
        requests.add(Optional.of(cancelOf(current)));
      }
    }
  }

  @Override
  public void terminate(OpenSession.TerminationReason why) {
    terminateWith(
        switch (why) {
          case ORDERED -> "the session was ended by pg_terminate_backend()";
          case EVICTED -> "the stalled session was terminated to free memory";
        });
    cancel();
  }

  @Override
  public void disconnect() {
    sink.abandon();
  }

  private static SqlRequest cancelOf(long id) {
    return SqlRequest.newBuilder().setCancel(SqlCancel.newBuilder().setOf(id)).build();
  }

  private void terminateWith(String why) {
    terminationReason = why;
    requests.add(Optional.empty());
  }

  /// Ends the session as soon as it is between transactions.
  void closeWhenIdle() {
    closeRequested = true;
    requests.add(Optional.of(cancelOf(0))); // wakes the session; no request has this id
  }

  void run() {
    try {
      serve();
      String why = terminationReason;
      if (why == null) {
        // Normal completion tells the client that requests without a response were not started.
        sink.complete();
      } else {
        sink.fail(new Failure.Unavailable(why));
      }
    } catch (ClientGone e) {
      log.atDebug().setCause(e).log("a session of SQL ended");
      String why = closeRequested ? "the router is shutting down" : "the session was broken off";
      sink.fail(new Failure.Unavailable(Objects.requireNonNullElse(terminationReason, why)));
    } catch (MessageClient.OutOfOrder e) {
      sink.fail(new Failure.Invalid(String.valueOf(e.getMessage())));
    } finally {
      large.close();
    }
  }

  private void serve() {
    SqlRequest first = next();
    if (first == null || closeRequested) {
      return;
    }
    if (first.getKindCase() != SqlRequest.KindCase.OPEN) {
      throw new MessageClient.OutOfOrder("the first request of a session must open it");
    }
    requireNewer(first);
    SqlOpen open = first.getOpen();
    Caller named = SqlServices.named(caller, open.getUser());
    OpenSession openSession;
    try {
      TextValidation.require(open.getUser(), open.getDatabase(), open.getSettingsMap());
      openSession =
          services.session(
              named, connection, open.getDatabase(), open.getSettingsMap(), processId, this);
    } catch (SqlError e) {
      send(first.getId(), SqlEnd.newBuilder().setError(Errors.detail(e, "")).build());
      return;
    }
    try (openSession;
        var _ = slots.apply(openSession.session())) {
      SqlSession session = openSession.session();
      session.settings().connectionsMax(sessionsMax);
      if (open.getNotifications()) {
        notifications.enable(session);
      }
      MessageClient client =
          new MessageClient(sink::send, this::nextWithinStatement, session::context, unread);
      client.respondTo(first);
      session.settings().reportChanges(client);
      send(first.getId(), SqlEnd.newBuilder().setSupportsBegin(true).build());
      serveRequests(session, openSession, client);
    }
  }

  /// Waits for the client's next request; null at the end of the session.
  private @Nullable SqlRequest next() {
    CpuYield.beforeWait();
    try {
      SqlRequest request = requests.take().orElse(null);
      if (disconnected) {
        throw new ClientGone(new EOFException("the call was cancelled"));
      }
      if (terminationReason != null) {
        return null;
      }
      if (request != null && !request.hasCancel()) {
        sink.requestNext();
      }
      return request;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ClientGone(e);
    }
  }

  @SuppressWarnings("ReferenceEquality") // the marker equals other wake-ups
  private @Nullable SqlRequest nextWhileIdle(SqlSession session) {
    SqlRequest request = next();
    while (request == NOTIFIED) {
      notifications.sendPending(session);
      request = next();
    }
    return request;
  }

  private SqlRequest nextWithinStatement() {
    SqlRequest request = next();
    while (request != null && request.hasCancel()) {
      if (request.getCancel().getOf() == lastId) {
        throw SqlError.cancelled();
      }
      request = next();
    }
    if (request == null) {
      throw new ClientGone(new EOFException("the session ended within a statement"));
    }
    return request;
  }

  private void requireNewer(SqlRequest request) {
    if (request.getId() <= lastId) {
      throw new MessageClient.OutOfOrder(
          "request ids must increase: %d came after %d".formatted(request.getId(), lastId));
    }
    lastId = request.getId();
  }

  private void serveRequests(SqlSession session, OpenSession openSession, MessageClient client) {
    RequestExecutor executor = new RequestExecutor(services, session);
    while (!closeRequested || session.state() != SessionState.IDLE) {
      SqlRequest request;
      try (var _ =
          session.startIdleTimeout(() ->
              terminateWith("the session was ended by idle_in_transaction_session_timeout"))) {
        request = nextWhileIdle(session);
      }
      if (request == null) {
        return;
      }
      switch (request.getKindCase()) {
        case EXECUTE, DESCRIBE -> {
          requireNewer(request);
          serveRequest(request, executor, openSession, client);
        }
        case COPY_DATA, COPY_END, MAY_WRITE, CANCEL -> {
          // Leftovers of a failed statement, or a cancel request that has already taken effect.
        }
        case OPEN -> throw new MessageClient.OutOfOrder("the session is open already");
        case KIND_NOT_SET ->
            throw new MessageClient.OutOfOrder(
                "request %d is of a kind that this router does not support"
                    .formatted(request.getId()));
      }
    }
  }

  private void serveRequest(
      SqlRequest request, RequestExecutor executor, OpenSession openSession, MessageClient client) {
    SqlSession session = openSession.session();
    long id = request.getId();
    SqlExecute execute = request.getExecute();
    client.respondTo(request);
    String sql = request.hasExecute() ? execute.getSql() : request.getDescribe().getSql();
    SqlEnd.Builder end = SqlEnd.newBuilder();
    synchronized (lock) {
      session.beginRequest();
      running = session;
      current = id;
    }
    try {
      SqlError error = executor.errorOf(() -> run(request, sql, executor, openSession, client));
      if (error != null) {
        end.setError(Errors.detail(error, sql)).setOnlyRowsLost(unread.isCancellable(id));
      }
    } finally {
      synchronized (lock) {
        running = null;
        session.endRequest();
      }
    }
    if (execute.getResetSession() && session.state() == SessionState.IDLE) {
      session.reset();
      end.setSessionReset(true);
    }
    session.settings().reportChanges(client);
    openSession.markIdle(false);
    notifications.sendPending(session);
    send(id, end.setTransaction(transaction(session)).build());
  }

  private void run(
      SqlRequest request,
      String sql,
      RequestExecutor executor,
      OpenSession openSession,
      MessageClient client) {
    large.begin(request, openSession.memory());
    // A cancel that arrived after the request was dequeued found no running statement.
    if (cancelled.remove(request.getId()) || disconnected || terminationReason != null) {
      throw SqlError.cancelled();
    }
    TextValidation.require(sql, "The statement");
    openSession.memory().awaitParsing(sql);
    if (request.hasExecute()) {
      openSession.run(
          sql, request.getTraceparent(), () -> executor.execute(request.getExecute(), client));
    } else {
      SqlDescription description = describe(request.getDescribe(), openSession.session());
      client.send(SqlResponse.newBuilder().setDescription(description));
    }
  }

  private static SqlDescription describe(SqlDescribe describe, SqlSession session) {
    Script script = Scripts.parse(describe.getSql());
    if (script.parts().size() != 1) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "exactly one statement can be described");
    }
    var statement = script.statements().getFirst();
    Prepared prepared = session.prepare(statement, List.of());
    List<SqlType> types =
        prepared == null
            ? session.utilityStatements().parameters(statement, List.of())
            : prepared.parameters();
    List<OutputColumn> columns =
        prepared == null
            ? session.utilityStatements().columns(statement, types)
            : prepared.columns();
    SqlDescription.Builder description =
        SqlDescription.newBuilder()
            .addAllColumns(RowMessages.describe(columns).getColumnsList())
            .setReturnsRows(prepared == null ? !columns.isEmpty() : prepared.returnsRows());
    types.forEach(type -> description.addParameters(RowMessages.describe(type)));
    return description.build();
  }

  private static SqlEnd.Transaction transaction(SqlSession session) {
    return switch (session.state()) {
      case IDLE, AUTOCOMMIT, IMPLICIT -> SqlEnd.Transaction.TRANSACTION_UNSPECIFIED;
      case EXPLICIT -> SqlEnd.Transaction.OPEN;
      case FAILED -> SqlEnd.Transaction.FAILED;
    };
  }

  private void send(long id, SqlEnd end) {
    if (end.hasError()) {
      errors.accept(end.getError().getCode());
    }
    sink.send(SqlResponse.newBuilder().setId(id).setEnd(end).build());
  }
}
