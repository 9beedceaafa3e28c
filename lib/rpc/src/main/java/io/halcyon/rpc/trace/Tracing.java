package io.halcyon.rpc.trace;

import java.net.URI;
import java.net.URISyntaxException;

/// Starts the spans of a server's requests. Thread-safe; only `close` blocks, for two seconds at
/// most.
public interface Tracing extends AutoCloseable {
  Tracing OFF = new Tracing() {};

  /// @param endpoint URL of an OTLP/HTTP collector; empty for none
  /// @param sampleRatio the fraction of requests without a parent span that are sampled
  static Tracing open(String endpoint, double sampleRatio, String service, String instance) {
    return endpoint.isEmpty() ? OFF : new OtlpTracing(endpoint, sampleRatio, service, instance);
  }

  /// @throws IllegalArgumentException naming the setting, unless the endpoint is empty or usable
  static void requireEndpoint(String setting, String endpoint) {
    if (!endpoint.isEmpty() && !isUsable(endpoint)) {
      throw new IllegalArgumentException(
          setting + " must be a URL without credentials, such as http://collector:4318/v1/traces");
    }
  }

  private static boolean isUsable(String endpoint) {
    try {
      URI url = new URI(endpoint);
      return endpoint.matches("https?://.*")
          && url.getHost() != null
          && url.getUserInfo() == null
          && url.getPath().length() > 1;
    } catch (URISyntaxException malformed) {
      return false;
    }
  }

  default boolean enabled() {
    return false;
  }

  /// Starts the span of an incoming request, if that is sampled.
  ///
  /// @param traceparent the caller's W3C header; an empty or malformed one starts a new trace
  default TraceSpan request(String name, String traceparent) {
    return TraceSpan.NONE;
  }

  @Override
  default void close() {}
}
