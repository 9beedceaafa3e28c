package io.halcyon.chaos.launcher;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/// Reads a server's readiness and metrics from its HTTP port. Its methods block, and throw
/// [IOException] if the server does not answer.
///
/// @param address `host:port`
/// @param timeout for connecting, and again for each read
public record HttpProbe(String address, Duration timeout) {
  private static final int REASON_BYTES_MAX = 500;

  /// Returns why the server is not ready; empty if it is.
  public Optional<String> unready() throws IOException {
    HttpURLConnection connection = connect("/readyz");
    if (connection.getResponseCode() == HttpURLConnection.HTTP_OK) {
      return Optional.empty();
    }
    try (var body = connection.getErrorStream()) {
      return Optional.of(
          body == null
              ? "not ready"
              : new String(body.readNBytes(REASON_BYTES_MAX), StandardCharsets.UTF_8).strip());
    }
  }

  /// Returns the server's metrics in Prometheus' text format.
  public String metrics() throws IOException {
    try (var body = connect("/metrics").getInputStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private HttpURLConnection connect(String path) throws IOException {
    var connection =
        (HttpURLConnection) URI.create("http://" + address + path).toURL().openConnection();
    connection.setConnectTimeout(Math.toIntExact(timeout.toMillis()));
    connection.setReadTimeout(Math.toIntExact(timeout.toMillis()));
    return connection;
  }
}
