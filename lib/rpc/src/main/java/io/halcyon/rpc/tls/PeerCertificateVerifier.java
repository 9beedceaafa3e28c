package io.halcyon.rpc.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// A trust manager that checks the peer's certificate against the currently loaded CAs and the
/// expected kind of peer. Thread-safe.
final class PeerCertificateVerifier extends X509ExtendedTrustManager {
  private final ReloadingCredentials credentials;
  private final PeerRole peerRole;

  PeerCertificateVerifier(ReloadingCredentials credentials, PeerRole peerRole) {
    this.credentials = credentials;
    this.peerRole = peerRole;
  }

  private void requireRole(X509Certificate[] chain) throws CertificateException {
    if (!peerRole.accepts(chain[0])) {
      throw new CertificateException(
          "a certificate of "
              + PeerRole.commonName(chain[0])
              + " is no certificate of a "
              + (peerRole == PeerRole.NODE ? "node" : "node or router"));
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    credentials.current().trust().checkClientTrusted(chain, authType, engine);
    requireRole(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    if (peerRole.isMember()) {
      // The overload without an engine skips host name verification.
      credentials.current().trust().checkServerTrusted(chain, authType);
      requireRole(chain);
    } else {
      credentials.current().trust().checkServerTrusted(chain, authType, engine);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    credentials.current().trust().checkClientTrusted(chain, authType, socket);
    requireRole(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {
    throw new IllegalStateException("clients use engines");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    credentials.current().trust().checkClientTrusted(chain, authType);
    requireRole(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    credentials.current().trust().checkServerTrusted(chain, authType);
    requireRole(chain);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return credentials.current().trust().getAcceptedIssuers();
  }
}
