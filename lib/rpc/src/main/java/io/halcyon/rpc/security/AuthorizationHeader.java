package io.halcyon.rpc.security;

import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/// Writes and reads the `authorization` header of a gRPC call.
public final class AuthorizationHeader {
  private static final Metadata.Key<String> KEY =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private AuthorizationHeader() {}

  /// Returns new headers that contain only this one.
  public static Metadata headers(String value) {
    Metadata headers = new Metadata();
    headers.put(KEY, value);
    return headers;
  }

  /// Returns its value in the headers of a call; null if it is absent.
  public static @Nullable String valueIn(Metadata headers) {
    return headers.get(KEY);
  }
}
