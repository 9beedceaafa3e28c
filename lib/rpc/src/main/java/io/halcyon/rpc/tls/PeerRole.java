package io.halcyon.rpc.tls;

import java.security.cert.X509Certificate;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/// The peers that a process accepts on a TLS connection. A peer's certificate must be issued by a
/// trusted certificate authority (CA).
///
/// Nodes and routers are identified by their certificate's common name, not by their host name, so
/// their addresses may change. A user's certificate is never accepted as that of a node or router.
public enum PeerRole {
  /// A server whose certificate matches the host name that the client connected to, as in HTTPS.
  NAMED_HOST(Set.of()),
  /// A client, for which a certificate is optional.
  CLIENT(Set.of()),
  NODE(Set.of(PeerRole.NODE_NAME)),
  NODE_OR_ROUTER(Set.of(PeerRole.NODE_NAME, PeerRole.ROUTER_NAME));

  static final String NODE_NAME = "node";
  static final String ROUTER_NAME = "router";

  @SuppressWarnings("ImmutableEnumChecker") // created by Set.of
  private final Set<String> commonNames;

  PeerRole(Set<String> commonNames) {
    this.commonNames = commonNames;
  }

  /// Returns whether the peer is a node or a router.
  boolean isMember() {
    return !commonNames.isEmpty();
  }

  boolean accepts(X509Certificate certificate) {
    return commonNames.isEmpty() || commonNames.contains(commonName(certificate));
  }

  /// Returns whether a common name identifies a node or a router.
  public static boolean isMember(String commonName) {
    return NODE_OR_ROUTER.commonNames.contains(commonName);
  }

  /// Returns the common name of a certificate's subject; empty if it has none.
  public static String commonName(X509Certificate certificate) {
    try {
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        if (part.getType().equalsIgnoreCase("CN")) {
          return String.valueOf(part.getValue());
        }
      }
      return "";
    } catch (InvalidNameException e) {
      throw new IllegalStateException("the JDK prints a name that it cannot read", e);
    }
  }
}
