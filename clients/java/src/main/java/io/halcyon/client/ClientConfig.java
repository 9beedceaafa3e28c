package io.halcyon.client;

import io.halcyon.rpc.tls.Tls;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings of a client.
///
/// @param addresses the routers, each as `host:port`. Pipelined key-value calls go to one router at
///   a time, so that they are batched, and fail over to another. Transactions, watches and SQL
///   sessions may use any router
/// @param timeout the timeout of each call, including its retries; 1 ms to 1 hour
/// @param connectionsPerRouter 1 to 64. More than 1 helps only if one router core is the
///   bottleneck, or if more than 2,048 key-value calls must be sent concurrently
/// @param outstandingMax the maximum number of pipelined key-value calls, programs and asynchronous
///   SQL calls that are in flight or queued. Further calls fail with `Overloaded`. After a
///   rejection, the queue is limited to the number of calls that may be in flight, until one second
///   passes without a rejection
/// @param eventLoops the number of event loop threads
/// @param tls the TLS settings, or null for plaintext connections
public record ClientConfig(
    List<String> addresses,
    Duration timeout,
    RetryPolicy retry,
    int connectionsPerRouter,
    int outstandingMax,
    int eventLoops,
    @Nullable Tls tls) {
  private static final Duration TIMEOUT_MAX = Duration.ofHours(1); // before DEFAULT, which needs it

  public static final ClientConfig DEFAULT =
      new ClientConfig(
          List.of("127.0.0.1:7400"),
          Duration.ofSeconds(10),
          RetryPolicy.DEFAULT,
          1,
          50_000,
          1,
          null);

  public ClientConfig {
    addresses = List.copyOf(addresses);
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("a client needs at least one address");
    }
    requireTimeout(timeout);
    if (connectionsPerRouter < 1 || connectionsPerRouter > 64) {
      throw new IllegalArgumentException(
          "connectionsPerRouter must be 1 to 64: " + connectionsPerRouter);
    }
    if (outstandingMax < 1) {
      throw new IllegalArgumentException("outstandingMax must be at least 1: " + outstandingMax);
    }
    if (eventLoops < 1) {
      throw new IllegalArgumentException("eventLoops must be at least 1: " + eventLoops);
    }
  }

  static Duration requireTimeout(Duration timeout) {
    if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException("timeout must be 1 ms to 1 h: " + timeout);
    }
    return timeout;
  }
}
