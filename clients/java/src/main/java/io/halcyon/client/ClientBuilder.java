package io.halcyon.client;

import io.halcyon.rpc.Endpoints;
import io.halcyon.rpc.tls.Tls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Builds a client, starting from the settings of {@link ClientConfig#DEFAULT}. Not thread-safe.
public final class ClientBuilder {
  private final List<String> addresses = new ArrayList<>();
  private @Nullable Duration timeout;
  private RetryPolicy retry = ClientConfig.DEFAULT.retry();
  private int connectionsPerRouter = ClientConfig.DEFAULT.connectionsPerRouter();
  private int outstandingMax = ClientConfig.DEFAULT.outstandingMax();
  private int eventLoops = ClientConfig.DEFAULT.eventLoops();
  private SqlPoolConfig sqlPool = SqlPoolConfig.DEFAULT;
  private @Nullable Tls tls;
  private Supplier<String> traceparent = () -> "";

  ClientBuilder() {}

  /// Adds router addresses, each as `host:port`. If none is added, the client uses the address of
  /// {@link ClientConfig#DEFAULT}.
  public ClientBuilder addresses(String... more) {
    addresses.addAll(Arrays.asList(more));
    return this;
  }

  /// Adds the addresses of `routers`, and replaces the TLS setting with theirs.
  public ClientBuilder routers(Endpoints routers) {
    addresses.addAll(routers.addresses());
    tls = routers.tls();
    return this;
  }

  /// Enables TLS, for example with `Tls.client(PemFiles.trusting(Path.of("ca.crt")))`.
  public ClientBuilder tls(Tls protection) {
    tls = protection;
    return this;
  }

  /// Sets the timeout of each call, including its retries: 1 ms to 1 hour. Unlike the default
  /// timeout, an explicit one also applies to SQL statements.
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

  /// Sets the maximum number of calls in flight; see {@link ClientConfig}.
  public ClientBuilder outstandingMax(int calls) {
    outstandingMax = calls;
    return this;
  }

  public ClientBuilder eventLoops(int threads) {
    eventLoops = threads;
    return this;
  }

  /// Sets the size and idle timeout of the pool of SQL sessions.
  public ClientBuilder sqlPool(SqlPoolConfig settings) {
    sqlPool = settings;
    return this;
  }

  /// Propagates the application's trace context, so that the cluster's spans join its traces.
  ///
  /// @param current returns the W3C `traceparent` of the calling thread, or an empty string. The
  ///   client invokes it for each call, so it must not block
  public ClientBuilder traceparent(Supplier<String> current) {
    traceparent = current;
    return this;
  }

  /// Creates the client, which connects in the background.
  ///
  /// @throws IllegalArgumentException if a setting is out of range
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
        sqlPool,
        traceparent);
  }
}
