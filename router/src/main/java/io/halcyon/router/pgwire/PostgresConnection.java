package io.halcyon.router.pgwire;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.router.access.Caller;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.sql.SqlServices;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.sql.context.Client.ClientGone;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.settings.Settings;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves one connection from startup to close. Owned by its thread, except for {@link #end} and
/// the methods of {@link OpenSession.Control}.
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
  private final ClientPace pace = new ClientPace();
  private Socket socket;
  private MessageReader reader;
  private MessageWriter writer;
  private volatile @Nullable SqlSession session;
  private volatile OpenSession.@Nullable Ending terminated;

  @GuardedBy("this")
  private boolean ending;

  /// Whether the connection is between transactions and has responded to every request that the
  /// client has started.
  @GuardedBy("this")
  private boolean resting = true;

  PostgresConnection(PostgresServer server, Socket accepted, int processId, int secret)
      throws IOException {
    this.server = server;
    this.accepted = accepted;
    this.socket = accepted;
    this.processId = processId;
    this.secret = secret;
    this.reader =
        new MessageReader(accepted.getInputStream(), pace, server.config().messageBytesMax());
    this.writer = new MessageWriter(pace.watch(accepted.getOutputStream()));
  }

  @Override
  public boolean hasSecret(int known) {
    return known == secret;
  }

  @Override
  public void cancel() {
    SqlSession now = session;
    if (now != null) {
      now.cancel();
    }
  }

  @Override
  public void terminate(OpenSession.Ending why) {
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
  synchronized void end() {
    ending = true;
    if (resting) {
      stopReading();
    }
  }

  /// Records whether the connection is between transactions, and returns whether it must close now.
  private synchronized boolean ends(boolean restsNow) {
    boolean over = terminated != null || (ending && (resting || restsNow));
    resting = restsNow;
    return over;
  }

  /// Reports to the client that there are too many connections, and closes the socket.
  void refuse() {
    fatal(PostgresServer.tooMany());
    cutOff();
  }

  @Override
  public void cutOff() {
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
    try {
      socket.setTcpNoDelay(true);
      KeepAlive.probe(accepted, server.config().keepAlive());
      socket.setSoTimeout((int) server.config().startupTimeout().toMillis());
      StartupParameters asked = startup();
      if (asked != null) {
        try (var _ = server.admit()) {
          boolean proved =
              new Authentication(server.services().sql().access(), reader, writer)
                  .prove(asked.user(), socket);
          socket.setSoTimeout(0);
          serve(asked, proved);
        }
      }
    } catch (ClientGone | IOException e) {
      log.atDebug().setCause(e).log("connection ended");
    } catch (SqlError e) {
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
    if (reader.peek() == TLS_HANDSHAKE && !secureDirectly()) {
      return null;
    }
    while (true) {
      Message message = reader.startup();
      int version = message.int32();
      switch (version) {
        case SSL_REQUEST -> secure();
        case GSS_REQUEST -> writer.plain('N');
        case CANCEL_REQUEST -> {
          server.services().sql().everywhere().cancelRequested(message.int32(), message.int32());
          return null;
        }
        default -> {
          requireSecurity();
          return StartupParameters.read(message, version, writer);
        }
      }
    }
  }

  private void secure() throws IOException {
    Tls tls = server.services().tls();
    if (tls == null || socket instanceof SSLSocket) {
      writer.plain('N');
      return;
    }
    if (!reader.isEmpty()) {
      // Such plaintext would be attributed to the client that the handshake authenticates.
      throw new SqlError(
          SqlState.PROTOCOL_VIOLATION, "received unencrypted data after SSL request");
    }
    writer.plain('S');
    handshake(tls.over(accepted));
  }

  /// Performs a TLS handshake that was not preceded by an SSLRequest (`sslnegotiation=direct`).
  ///
  /// @return false if TLS is not configured; the client could not parse an error message
  private boolean secureDirectly() throws IOException {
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
    reader = new MessageReader(secured.getInputStream(), pace, server.config().messageBytesMax());
    writer = new MessageWriter(pace.watch(secured.getOutputStream()));
  }

  private void requireSecurity() {
    if (server.services().tls() != null && !(socket instanceof SSLSocket)) {
      throw new SqlError(
              SqlState.INVALID_AUTHORIZATION, "this server takes only connections with TLS")
          .withHint("Connect with sslmode=require, or better with verify-full and sslrootcert.");
    }
  }

  private void serve(StartupParameters asked, boolean proved) throws IOException {
    SqlServices sql = server.services().sql();
    Caller caller = new Caller(asked.user(), proved, accepted.getInetAddress().getHostAddress());
    try (var _ = sql.access().enter(caller);
        OpenSession open =
            sql.session(caller, asked.database(), asked.settings(), processId, this)) {
      SqlSession opened = open.session();
      session = opened;
      opened.settings().connectionsMax(server.config().connectionsMax());
      pace.serves(open);
      WireClient client =
          new WireClient(
              reader,
              writer,
              opened::context,
              opened.settings()::clientEncoding,
              server.services().errors());
      greet(client, opened.settings());
      Deliveries deliveries =
          new Deliveries(
              client,
              opened.identity().databaseId(),
              server.config().notificationBytesMax(),
              this::cutOff);
      opened.engine().notifications().deliverTo(deliveries.listener());
      new Conversation(opened, open, client, deliveries).run();
    } finally {
      session = null;
    }
  }

  private void greet(WireClient client, Settings settings) {
    writer.begin('R').int32(0).end();
    client.followEncoding();
    settings.tell(client);
    writer.begin('K').int32(processId).int32(secret).end();
    client.ready('I');
  }

  /// The state of the message loop after a message.
  private enum Turn {
    GOES_ON,
    /// Closed by the client.
    LEFT,
    /// Terminated by the server; the client has not been notified yet.
    ENDED
  }

  /// The message loop that follows the startup phase.
  private final class Conversation {
    private final SqlSession session;
    private final WireClient client;
    private final ExtendedQuery extended;
    private final OpenSession open;
    private final Deliveries deliveries;

    Conversation(SqlSession session, OpenSession open, WireClient client, Deliveries deliveries) {
      this.open = open;
      this.deliveries = deliveries;
      this.session = session;
      this.client = client;
      this.extended = new ExtendedQuery(session, client, reader, open);
    }

    void run() throws IOException {
      Turn turn;
      do {
        // No variable holds a message while the next is awaited, because it may be megabytes long.
        turn = answer(next());
      } while (turn == Turn.GOES_ON);
      if (turn == Turn.LEFT) {
        return;
      }
      // No notification may be written concurrently with this error.
      deliveries.clientSpeaks();
      client.error("FATAL", whyEnded(), "");
      client.flush();
    }

    private Turn answer(@Nullable Message message) throws IOException {
      // The order matters: a thread that terminates the session after the check must find a request
      // to cancel.
      session.asked();
      if (ends(false)) {
        return Turn.ENDED;
      }
      if (message == null || message.type() == 'X' || !handle(message)) {
        return Turn.LEFT;
      }
      if (isLast(message) || reader.isEmpty()) {
        session.answered();
      }
      boolean between = isLast(message) && session.state() == SqlSession.State.IDLE;
      return ends(between) ? Turn.ENDED : Turn.GOES_ON;
    }

    private SqlError whyEnded() {
      if (terminated == OpenSession.Ending.EVICTED) {
        return new SqlError(SqlState.OUT_OF_MEMORY, "terminating stalled connection to free memory")
            .withHint("Avoid long pauses in cursors and COPY, or increase the router's heap.");
      }
      return new SqlError(
          SqlState.ADMIN_SHUTDOWN, "terminating connection due to administrator command");
    }

    /// Returns the client's next message; null at the end of the stream.
    private @Nullable Message next() throws IOException {
      AtomicBoolean late = new AtomicBoolean();
      Message message;
      try (var _ =
          session.watchIdle(() -> {
            late.set(true);
            stopReading();
          })) {
        message = reader.next();
      } finally {
        deliveries.clientSpeaks();
      }
      if (message == null && late.get()) {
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
        failed(message, e, sql);
      } catch (RuntimeException | StackOverflowError | LinkageError | InvariantViolation e) {
        if (e instanceof ClientGone gone) {
          throw gone;
        }
        log.atError().setCause(e).log("a statement broke");
        failed(message, SqlError.unexpected(e), sql);
      }
      if (isLast(message)) {
        client.followEncoding();
        session.settings().tell(client);
        open.idle(extended.hasCursors());
        deliveries.ready(state());
      }
      return true;
    }

    /// Returns whether a message is answered with ReadyForQuery.
    private static boolean isLast(Message message) {
      return message.type() == 'Q' || message.type() == 'S' || message.type() == 'F';
    }

    private void failed(Message message, SqlError error, String sql) {
      boolean simple = message.type() == 'Q';
      session.failed();
      client.error("ERROR", session.explained(error), simple ? sql : extended.text());
      if (isLast(message)) {
        extended.transactionEnded();
        client.skipToSync(false);
      } else {
        client.skipToSync(true);
        // Flush now, because a Flush that the client sent to receive the error is skipped too.
        client.flush();
      }
    }

    private void query(String sql) {
      extended.simpleQueryBegins();
      client.use(new int[0], true);
      open.run(
          sql,
          "",
          () -> {
            open.room().awaitParsing(sql);
            session.query(sql, client);
          });
      if (session.state() == SqlSession.State.IDLE) {
        extended.transactionEnded();
      }
    }

    private void sync() {
      extended.synced();
      client.skipToSync(false);
      if (session.state() == SqlSession.State.IMPLICIT) {
        open.endImplicit();
      }
      if (session.state() == SqlSession.State.IDLE) {
        extended.transactionEnded();
      }
    }

    private char state() {
      return switch (session.state()) {
        case IDLE, IMPLICIT -> 'I';
        case BLOCK -> 'T';
        case FAILED -> 'E';
      };
    }
  }
}
