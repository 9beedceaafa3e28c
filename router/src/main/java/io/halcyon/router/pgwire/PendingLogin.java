package io.halcyon.router.pgwire;

import io.halcyon.core.failure.SqlState;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.router.audit.Actor;
import io.halcyon.router.audit.LoginMethod;
import io.halcyon.router.audit.Protocol;
import io.halcyon.sql.error.SqlError;
import java.net.Socket;
import java.security.cert.CertificateException;

/// What is known of a client while it logs in, until the audit trail has the result. Owned by the
/// connection's thread.
final class PendingLogin {
  private final Access access;
  private final String from;
  private final int processId;
  private String user = "";
  private String database = "";
  private LoginMethod method = LoginMethod.NONE;
  private boolean authenticated;
  private boolean recorded;

  PendingLogin(Access access, Socket socket, int processId) {
    this.access = access;
    this.from = socket.getInetAddress().getHostAddress();
    this.processId = processId;
  }

  void claim(StartupParameters parameters, LoginMethod proof) {
    user = parameters.user();
    database = parameters.database();
    method = proof;
  }

  void setAuthenticated(boolean authenticated) {
    this.authenticated = authenticated;
  }

  Caller caller() {
    return new Caller(user, authenticated, from, Protocol.POSTGRES);
  }

  /// @throws SqlError 58030 if the record cannot be written
  void succeeded(String connectedTo) {
    recorded = true;
    database = connectedTo;
    access.trail().login(actor(), method, access.isAdministrator(caller()));
  }

  /// Records the error that ends a connection, unless its client has logged in.
  void refused(SqlError error) {
    if (!recorded) {
      access.trail().loginRefused(actor(), method, error);
    }
  }

  /// Records a certificate that the TLS handshake has rejected. A client that leaves, as `psql`
  /// does to ask for a password, was not refused.
  void ended(Exception cause) {
    if (cause.getCause() instanceof CertificateException) {
      method = LoginMethod.CERTIFICATE;
      refused(new SqlError(SqlState.INVALID_AUTHORIZATION, "the certificate is not trusted"));
    }
  }

  private Actor actor() {
    return caller().actor(Integer.toString(processId), database);
  }
}
