package io.halcyon.router.audit;

/// How a client proves its identity.
public enum LoginMethod {
  PASSWORD,
  CERTIFICATE,
  /// The router has no TLS, and believes every client.
  TRUST,
  /// The client has offered no proof.
  NONE
}
