package io.halcyon.router.pgwire;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.failure.SqlState;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.audit.LoginMethod;
import io.halcyon.router.sql.SqlServices;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.sql.context.Client.ClientGone;
import io.halcyon.sql.context.ClientConnection;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.SessionState;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.settings.Settings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves one connection from startup to close. Owned by its thread, except for {@link
/// #closeWhenIdle} and the methods of {@link OpenSession.Control}.
final class PostgresConnection implements OpenSession.Control {
  private static final Logger log = LoggerFactory.getLogger(PostgresConnection.class);
  private static final int SSL_REQUEST = 80_877_103;
  private static final int GSS_REQUEST = 80_877_104;
  private static final int CANCEL_REQUEST = 80_877_102;

  /// The first byte of a TLS handshake. No startup message is so long that it begins with it.
  private static final int TLS_HANDSHAKE = 0x16;

  private static final String ALPN_NAME = "postgresql";

  private final PostgresServer server;
  private final Socket accepted;
  private final int processId;
  private final int secret;
  private final ClientStallMonitor stallMonitor = new ClientStallMonitor();
  private Socket socket;
  private MessageReader reader;
  private MessageWriter writer;
  private volatile @Nullable SqlSession session;
  private volatile OpenSession.@Nullable TerminationReason terminated;

  @GuardedBy("this")
  private boolean closeRequested;

  /// Whether the connection is between transactions and has responded to every request that the
  /// client has started.
  @GuardedBy("this")
  private boolean idle = true;

  PostgresConnection(PostgresServer server, Socket accepted, int processId, int secret)
      throws IOException {
    this.server = server;
    this.accepted = accepted;
    this.socket = accepted;
    this.processId = processId;
    this.secret = secret;
    this.reader =
        new MessageReader(
            accepted.getInputStream(), stallMonitor, server.config().messageBytesMax());
    this.writer = new MessageWriter(stallMonitor.watch(accepted.getOutputStream()));
  }

  @Override
  public boolean hasSecret(int known) {
    return known == secret;
  }

  @Override
  public void cancel() {
    SqlSession current = session;
    if (current != null) {
      current.cancel();
    }
  }

  @Override
  public void terminate(OpenSession.TerminationReason why) {
    terminated = why;
    cancel();
    stopReading();
  }

  /// Wakes the thread that waits for client input, and leaves the output open.
  private void stopReading() {
    try {
      accepted.shutdownInput();
    } catch (IOException e) {
      log.atDebug().setCause(e).log("closing a connection");
    }
  }

  /// Closes the connection as soon as it is between transactions. Callable from any thread.
  synchronized void closeWhenIdle() {
    closeRequested = true;
    if (idle) {
      stopReading();
    }
  }

  /// Records whether the connection is between transactions, and returns whether it must close now.
  private synchronized boolean updateIdleAndCheckClose(boolean idleNow) {
    boolean over = terminated != null || (closeRequested && (idle || idleNow));
    idle = idleNow;
    return over;
  }

  /// Reports to the client that there are too many connections, and closes the socket.
  void refuse() {
    fatal(PostgresServer.tooMany());
    disconnect();
  }

  @Override
  public void disconnect() {
    close(accepted);
  }

  private static void close(Socket open) {
    try {
      open.close();
    } catch (IOException e) {
      log.atDebug().setCause(e).log("closing a connection");
    }
  }

  void run() {
    Access access = server.services().sql().access();
    var login = new PendingLogin(access, accepted, processId);
    try {
      socket.setTcpNoDelay(true);
      KeepAlive.probe(accepted, server.config().keepAlive());
      socket.setSoTimeout((int) server.config().startupTimeout().toMillis());
      StartupParameters parameters = startup();
      if (parameters != null) {
        var authentication = new Authentication(access, reader, writer);
        LoginMethod method = authentication.method(parameters.user(), socket);
        login.claim(parameters, method);
        login.setAuthenticated(authentication.authenticate(parameters.user(), method, socket));
        socket.setSoTimeout(0);
        serve(parameters, login);
      }
    } catch (ClientGone | IOException e) {
      login.ended(e);
      log.atDebug().setCause(e).log("connection ended");
    } catch (SqlError e) {
      login.refused(e);
      fatal(e);
    } finally {
      // Over TLS, this first sends `close_notify`.
      close(socket);
    }
  }

  private void fatal(SqlError error) {
    try {
      WireClient client =
          new WireClient(
              reader, writer, this::noContext, writer::encoding, server.services().errors());
      client.error("FATAL", error, "");
      client.flush();
    } catch (ClientGone e) {
      log.atDebug().setCause(e).log("connection ended");
    }
  }

  private io.halcyon.sql.context.SessionContext noContext() {
    throw new IllegalStateException("no session");
  }

  /// Returns the client's startup parameters; null if it does not request a session.
  private @Nullable StartupParameters startup() throws IOException {
    if (reader.peek() == TLS_HANDSHAKE && !acceptDirectTls()) {
      return null;
    }
    while (true) {
      Message message = reader.startup();
      int version = message.int32();
      switch (version) {
        case SSL_REQUEST -> negotiateTls();
        case GSS_REQUEST -> writer.sendRawByte('N');
        case CANCEL_REQUEST -> {
          server
              .services()
              .sql()
              .clusterSessions()
              .cancelRequested(message.int32(), message.int32());
          return null;
        }
        default -> {
          requireTls();
          return StartupParameters.read(message, version, writer);
        }
      }
    }
  }

  private void negotiateTls() throws IOException {
    Tls tls = server.services().tls();
    if (tls == null || socket instanceof SSLSocket) {
      writer.sendRawByte('N');
      return;
    }
    if (!reader.isEmpty()) {
      // Such plaintext would be attributed to the client that the handshake authenticates.
      throw new SqlError(
          SqlState.PROTOCOL_VIOLATION, "received unencrypted data after SSL request");
    }
    writer.sendRawByte('S');
    handshake(tls.over(accepted));
  }

  /// Performs a TLS handshake that was not preceded by an SSLRequest (`sslnegotiation=direct`).
  ///
  /// @return false if TLS is not configured; the client could not parse an error message
  private boolean acceptDirectTls() throws IOException {
    Tls tls = server.services().tls();
    if (tls == null) {
      return false;
    }
    SSLSocket secured = tls.over(accepted, reader.drain());
    SSLParameters parameters = secured.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {ALPN_NAME});
    secured.setSSLParameters(parameters);
    handshake(secured);
    if (!ALPN_NAME.equals(secured.getApplicationProtocol())) {
      // Otherwise a client of another protocol, such as a browser, could be redirected here.
      throw new SqlError(
          SqlState.PROTOCOL_VIOLATION,
          "a direct TLS connection must ask for the ALPN protocol \"postgresql\"");
    }
    return true;
  }

  private void handshake(SSLSocket secured) throws IOException {
    secured.startHandshake();
    socket = secured;
    reader =
        new MessageReader(
            secured.getInputStream(), stallMonitor, server.config().messageBytesMax());
    writer = new MessageWriter(stallMonitor.watch(secured.getOutputStream()));
  }

  private void requireTls() {
    if (server.services().tls() != null && !(socket instanceof SSLSocket)) {
      throw new SqlError(
              SqlState.INVALID_AUTHORIZATION, "this server takes only connections with TLS")
          .withHint("Connect with sslmode=require, or better with verify-full and sslrootcert.");
    }
  }

  private void serve(StartupParameters parameters, PendingLogin login) throws IOException {
    SqlServices sql = server.services().sql();
    boolean replicates = parameters.replicates();
    Caller caller = login.caller();
    var connection =
        new ClientConnection(
            (InetSocketAddress) accepted.getRemoteSocketAddress(),
            (InetSocketAddress) accepted.getLocalSocketAddress());
    try (var _ = sql.access().acquireSessionSlot(caller);
        OpenSession open =
            sql.session(
                caller, connection, parameters.database(), parameters.settings(), processId, this);
        var _ = server.admit(open.session())) {
      SqlSession opened = open.session();
      session = opened;
      opened.settings().connectionsMax(server.config().connectionsMax());
      stallMonitor.setSession(open);
      WireClient client =
          new WireClient(
              reader,
              writer,
              opened::context,
              opened.settings()::clientEncoding,
              server.services().errors());
      ReplicationSession replication =
          replicates
              ? new ReplicationSession(
                  server.services().senders(),
                  open,
                  client,
                  () -> new CopyBoth(reader, writer, client, sql.clock(), this::disconnect))
              : null;
      login.succeeded(opened.identity().database());
      sendStartupResponse(client, opened.settings());
      NotificationSender notificationSender =
          new NotificationSender(
              client,
              opened.identity().databaseId(),
              server.config().notificationBytesMax(),
              this::disconnect);
      opened.engine().commitActions().notifications().deliverTo(notificationSender.listener());
      new MessageLoop(opened, open, client, notificationSender, replication).run();
    } finally {
      session = null;
    }
  }

  private void sendStartupResponse(WireClient client, Settings settings) {
    writer.begin('R').int32(0).end();
    client.followEncoding();
    settings.reportChanges(client);
    writer.begin('K').int32(processId).int32(secret).end();
    client.readyForQuery('I');
  }

  /// The state of the message loop after a message.
  private enum LoopState {
    CONTINUE,
    /// Closed by the client.
    CLIENT_CLOSED,
    /// Terminated by the server; the client has not been notified yet.
    TERMINATED
  }

  /// The message loop that follows the startup phase.
  private final class MessageLoop {
    private final SqlSession session;
    private final WireClient client;
    private final ExtendedQuery extended;
    private final OpenSession openSession;
    private final NotificationSender notificationSender;
    private final @Nullable ReplicationSession replication;

    MessageLoop(
        SqlSession session,
        OpenSession openSession,
        WireClient client,
        NotificationSender notificationSender,
        @Nullable ReplicationSession replication) {
      this.replication = replication;
      this.openSession = openSession;
      this.notificationSender = notificationSender;
      this.session = session;
      this.client = client;
      this.extended = new ExtendedQuery(session, client, reader, openSession);
    }

    void run() throws IOException {
      LoopState loopState;
      do {
        // No variable holds a message while the next is awaited, because it may be megabytes long.
        loopState = process(next());
      } while (loopState == LoopState.CONTINUE);
      if (loopState == LoopState.CLIENT_CLOSED) {
        return;
      }
      // No notification may be written concurrently with this error.
      notificationSender.markBusy();
      client.error("FATAL", terminationError(), "");
      client.flush();
    }

    private LoopState process(@Nullable Message message) throws IOException {
      // The order matters: a thread that terminates the session after the check must find a request
      // to cancel.
      session.beginRequest();
      if (updateIdleAndCheckClose(false)) {
        return LoopState.TERMINATED;
      }
      if (message == null || message.type() == 'X' || !handle(message)) {
        return LoopState.CLIENT_CLOSED;
      }
      if (needsReadyForQuery(message) || reader.isEmpty()) {
        session.endRequest();
      }
      boolean between = needsReadyForQuery(message) && session.state() == SessionState.IDLE;
      return updateIdleAndCheckClose(between) ? LoopState.TERMINATED : LoopState.CONTINUE;
    }

    private SqlError terminationError() {
      if (terminated == OpenSession.TerminationReason.EVICTED) {
        return new SqlError(SqlState.OUT_OF_MEMORY, "terminating stalled connection to free memory")
            .withHint("Avoid long pauses in cursors and COPY, or increase the router's heap.");
      }
      return new SqlError(
          SqlState.ADMIN_SHUTDOWN, "terminating connection due to administrator command");
    }

    /// Returns the client's next message; null at the end of the stream.
    private @Nullable Message next() throws IOException {
      AtomicBoolean timedOut = new AtomicBoolean();
      Message message;
      try (var _ =
          session.startIdleTimeout(() -> {
            timedOut.set(true);
            stopReading();
          })) {
        if (replication != null) {
          replication.awaitInput();
        }
        message = reader.next();
      } finally {
        notificationSender.markBusy();
      }
      if (message == null && timedOut.get()) {
        client.error(
            "FATAL",
            new SqlError(
                SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT,
                "terminating connection due to idle-in-transaction timeout"),
            "");
        client.flush();
      }
      return message;
    }

    /// Handles a message, and returns whether the connection stays open.
    private boolean handle(Message message) throws IOException {
      if (client.skipsToSync() && message.type() != 'S') {
        return true;
      }
      String sql = "";
      try {
        switch (message.type()) {
          case 'Q' -> {
            sql = message.text();
            query(sql);
          }
          case 'P' -> extended.parse(message);
          case 'B' -> extended.bind(message);
          case 'D' -> extended.describe(message);
          case 'E' -> extended.execute(message);
          case 'C' -> extended.close(message);
          case 'H' -> client.flush();
          case 'S' -> sync();
          case 'F' ->
              throw SqlError.unsupported("calling a function by the fast path")
                  .withHint("There are no large objects; use bytea.");
          case 'd', 'c', 'f' -> {
            // Leftover messages of a failed COPY.
          }
          default -> {
            client.error(
                "FATAL",
                new SqlError(
                    SqlState.PROTOCOL_VIOLATION,
                    "invalid frontend message type " + (int) message.type()),
                "");
            client.flush();
            return false;
          }
        }
      } catch (SqlError e) {
        if (terminated != null && e.sqlState().equals(SqlState.QUERY_CANCELED)) {
          // The last error that the client gets must be the reason for the termination.
          return true;
        }
        if (e.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN) && !e.isRaised()) {
          reportUnknownOutcome(e);
          return false;
        }
        reportError(message, e, sql);
      } catch (RuntimeException | StackOverflowError | LinkageError | InvariantViolation e) {
        if (e instanceof ClientGone gone) {
          throw gone;
        }
        log.atError().setCause(e).log("a statement broke");
        reportError(message, SqlError.unexpected(e), sql);
      }
      if (needsReadyForQuery(message)) {
        client.followEncoding();
        session.settings().reportChanges(client);
        openSession.markIdle(extended.hasCursors());
        notificationSender.sendReadyForQuery(state());
      }
      return true;
    }

    /// Returns whether a message is answered with ReadyForQuery.
    private static boolean needsReadyForQuery(Message message) {
      return message.type() == 'Q' || message.type() == 'S' || message.type() == 'F';
    }

    private void reportError(Message message, SqlError error, String sql) {
      boolean simple = message.type() == 'Q';
      session.onStatementFailed();
      SqlError sent = server.services().sql().forClient(session, error);
      client.error("ERROR", sent, simple ? sql : extended.text());
      if (needsReadyForQuery(message)) {
        if (session.state() == SessionState.IDLE) {
          extended.onTransactionEnd();
        }
        client.skipToSync(false);
      } else {
        client.skipToSync(true);
        // Flush now, because a Flush that the client sent to receive the error is skipped too.
        client.flush();
      }
    }

    /// Frameworks retry all of class 40. PostgreSQL leaves an outcome unknown only by losing the
    /// connection, so that is what programs are written for.
    private void reportUnknownOutcome(SqlError error) {
      session.onStatementFailed();
      session.statistics().errorSent();
      client.error(
          "FATAL",
          new SqlError(SqlState.TRANSACTION_RESOLUTION_UNKNOWN, error.message())
              .withDetail(error.detail())
              .withHint(
                  Objects.requireNonNullElse(
                      error.hint(), "Check whether it has taken effect before you repeat it.")),
          "");
      client.flush();
    }

    private void query(String sql) {
      extended.onSimpleQuery();
      client.setResultFormats(new int[0], true);
      openSession.run(
          sql,
          "",
          () -> {
            openSession.memory().awaitParsing(sql);
            if (replication == null || !replication.run(sql)) {
              session.query(sql, client);
            }
          });
      if (session.state() == SessionState.IDLE) {
        extended.onTransactionEnd();
      }
    }

    private void sync() {
      extended.onSync();
      client.skipToSync(false);
      if (session.state().isImplicit()) {
        openSession.endImplicit(client);
      }
      if (session.state() == SessionState.IDLE) {
        extended.onTransactionEnd();
      }
    }

    private char state() {
      return switch (session.state()) {
        case IDLE, AUTOCOMMIT, IMPLICIT -> 'I';
        case EXPLICIT -> 'T';
        case FAILED -> 'E';
      };
    }
  }
}
