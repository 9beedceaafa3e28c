package io.halcyon.router.pgwire;

import io.halcyon.core.failure.SqlState;
import io.halcyon.router.access.Access;
import io.halcyon.router.audit.LoginMethod;
import io.halcyon.rpc.tls.PeerRole;
import io.halcyon.sql.auth.login.ScramExchange;
import io.halcyon.sql.error.SqlError;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// Authenticates a client: by a certificate for its user name, or otherwise by password with
/// SCRAM-SHA-256, with optional channel binding over TLS. Owned by the connection's thread.
final class Authentication {
  private static final String MECHANISM = "SCRAM-SHA-256";
  private static final String BOUND_MECHANISM = "SCRAM-SHA-256-PLUS";
  private static final int SASL = 10;
  private static final int SASL_CONTINUE = 11;
  private static final int SASL_FINAL = 12;

  private final Access access;
  private final MessageReader reader;
  private final MessageWriter writer;

  Authentication(Access access, MessageReader reader, MessageWriter writer) {
    this.access = access;
    this.reader = reader;
    this.writer = writer;
  }

  /// Returns how a client will have to prove that it is a user.
  LoginMethod method(String user, Socket socket) {
    if (access.isOpen()) {
      return LoginMethod.TRUST;
    }
    return Access.certifies(commonName(socket), user)
        ? LoginMethod.CERTIFICATE
        : LoginMethod.PASSWORD;
  }

  /// @return true if the client is authenticated; false if authentication is off
  /// @throws SqlError if authentication fails, or the role may not log in
  boolean authenticate(String user, LoginMethod method, Socket socket) throws IOException {
    if (method == LoginMethod.TRUST) {
      return false;
    }
    if (method != LoginMethod.CERTIFICATE) {
      password(user, socket);
    }
    access.admit(user, socket.getInetAddress().getHostAddress());
    return true;
  }

  private static String commonName(Socket socket) {
    try {
      return socket instanceof SSLSocket secured
              && secured.getSession().getPeerCertificates()[0] instanceof X509Certificate shown
          ? PeerRole.commonName(shown)
          : "";
    } catch (SSLPeerUnverifiedException none) {
      return "";
    }
  }

  private static @Nullable X509Certificate ownCertificate(Socket socket) {
    Certificate[] shown =
        socket instanceof SSLSocket secured ? secured.getSession().getLocalCertificates() : null;
    return shown != null && shown[0] instanceof X509Certificate own ? own : null;
  }

  private void password(String user, Socket socket) throws IOException {
    ScramExchange exchange = new ScramExchange(access.verifier(user), ownCertificate(socket));
    writer.begin('R').int32(SASL);
    if (exchange.offersBinding()) {
      writer.text(BOUND_MECHANISM);
    }
    writer.text(MECHANISM).int8(0).end();
    writer.flush();
    Message first = readSaslResponse();
    String mechanism = first.text();
    boolean bound = exchange.offersBinding() && mechanism.equals(BOUND_MECHANISM);
    if (!bound && !mechanism.equals(MECHANISM)) {
      throw violation("client selected an invalid SASL authentication mechanism");
    }
    byte[] initial = first.value();
    if (initial == null) {
      throw violation("malformed SCRAM message");
    }
    String challenge =
        exchange
            .challenge(new String(initial, StandardCharsets.UTF_8), bound)
            .orElseThrow(() -> violation("malformed SCRAM message"));
    sendSasl(SASL_CONTINUE, challenge);
    writer.flush();
    Optional<String> proof =
        exchange.prove(new String(readSaslResponse().rest(), StandardCharsets.UTF_8));
    sendSasl(SASL_FINAL, proof.orElseThrow(() -> Access.wrongPassword(user)));
  }

  private Message readSaslResponse() throws IOException {
    Message message = reader.nextUnauthenticated();
    if (message == null) {
      throw new EOFException("the client has gone");
    }
    if (message.type() != 'p') {
      throw violation("expected SASL response, got message type " + (int) message.type());
    }
    return message;
  }

  private void sendSasl(int kind, String text) {
    writer.begin('R').int32(kind).bytes(text.getBytes(StandardCharsets.UTF_8)).end();
  }

  private static SqlError violation(String message) {
    return new SqlError(SqlState.PROTOCOL_VIOLATION, message);
  }
}
