package io.halcyon.client;

import io.halcyon.rpc.Endpoints;
import io.halcyon.rpc.tls.Tls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects a client's settings, beginning with {@link ClientConfig#DEFAULT}; not thread-safe.
public final class ClientBuilder {
  private final List<String> addresses = new ArrayList<>();
  private @Nullable Duration timeout;
  private RetryPolicy retry = ClientConfig.DEFAULT.retry();
  private int connectionsPerRouter = ClientConfig.DEFAULT.connectionsPerRouter();
  private int outstandingMax = ClientConfig.DEFAULT.outstandingMax();
  private int eventLoops = ClientConfig.DEFAULT.eventLoops();
  private @Nullable Tls tls;
  private Supplier<String> traceparent = () -> "";

  ClientBuilder() {}

  /// Adds routers, `host:port` each; without any it is {@link ClientConfig#DEFAULT}'s.
  public ClientBuilder addresses(String... more) {
    addresses.addAll(Arrays.asList(more));
    return this;
  }

  /// Adds routers and takes their protection.
  public ClientBuilder routers(Endpoints routers) {
    addresses.addAll(routers.addresses());
    tls = routers.tls();
    return this;
  }

  /// Protects connections, for instance with `Tls.client(PemFiles.trusting(Path.of("ca.crt")))`.
  public ClientBuilder tls(Tls protection) {
    tls = protection;
    return this;
  }

  /// Sets the timeout of each call, retries included. Unlike the default, it also ends SQL
  /// statements.
  public ClientBuilder timeout(Duration perCall) {
    timeout = perCall;
    return this;
  }

  public ClientBuilder retry(RetryPolicy policy) {
    retry = policy;
    return this;
  }

  public ClientBuilder connectionsPerRouter(int connections) {
    connectionsPerRouter = connections;
    return this;
  }

  /// Sets how many calls may be under way at a time.
  public ClientBuilder outstandingMax(int calls) {
    outstandingMax = calls;
    return this;
  }

  public ClientBuilder eventLoops(int threads) {
    eventLoops = threads;
    return this;
  }

  /// Makes the cluster's spans part of the application's traces.
  ///
  /// @param current returns the W3C `traceparent` of the calling thread, or an empty text; asked at
  ///   each call, and must not block
  public ClientBuilder traceparent(Supplier<String> current) {
    traceparent = current;
    return this;
  }

  /// Connects in the background.
  ///
  /// @throws IllegalArgumentException if a setting is out of its range
  public HalcyonClient build() {
    return HalcyonClient.connect(
        new ClientConfig(
            addresses.isEmpty() ? ClientConfig.DEFAULT.addresses() : addresses,
            timeout == null ? ClientConfig.DEFAULT.timeout() : timeout,
            retry,
            connectionsPerRouter,
            outstandingMax,
            eventLoops,
            tls),
        timeout != null,
        traceparent);
  }
}
