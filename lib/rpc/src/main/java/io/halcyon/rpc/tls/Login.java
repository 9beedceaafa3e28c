package io.halcyon.rpc.tls;

import io.grpc.Metadata;
import io.halcyon.rpc.security.AuthorizationHeader;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A user name and password for HTTP Basic authentication (RFC 7617). Sent only over TLS.
public record Login(String user, String password) {
  private static final String SCHEME = "Basic ";

  public Login {
    if (user.isEmpty() || user.indexOf(':') >= 0) {
      throw new IllegalArgumentException("a user's name must have a character, and no colon");
    }
  }

  /// Returns the value of an `Authorization` header.
  public String header() {
    byte[] both = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    return SCHEME + Base64.getEncoder().encodeToString(both);
  }

  /// Returns gRPC metadata that carries this login. Requires `io.halcyon:rpc` on the class path.
  public Metadata headers() {
    return AuthorizationHeader.headers(header());
  }

  /// Parses the login in gRPC metadata; empty if it is absent or malformed.
  public static Optional<Login> of(Metadata headers) {
    return ofHeader(AuthorizationHeader.valueIn(headers));
  }

  /// Parses the value of an `Authorization` header; empty if it is null or malformed.
  public static Optional<Login> ofHeader(@Nullable String value) {
    if (value == null || !value.startsWith(SCHEME)) {
      return Optional.empty();
    }
    try {
      byte[] both = Base64.getDecoder().decode(value.substring(SCHEME.length()));
      String text = new String(both, StandardCharsets.UTF_8);
      int colon = text.indexOf(':');
      return colon < 1
          ? Optional.empty()
          : Optional.of(new Login(text.substring(0, colon), text.substring(colon + 1)));
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
  }

  /// Hides the password.
  @Override
  public String toString() {
    return "login of " + user;
  }
}
