package io.halcyon.bench.halcyon;

import io.halcyon.bench.load.KvTarget;
import io.halcyon.client.AsyncClient;
import io.halcyon.client.ClientConfig;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Scan;
import io.halcyon.rpc.tls.Tls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// A load target that uses a Halcyon cluster through the Java client. Clients are spread evenly
/// over the routers, and fail over to the others when their router fails.
public final class HalcyonTarget implements KvTarget {
  private static final byte[] FIRST_PAGE = new byte[0];

  private final List<HalcyonClient> connections = new ArrayList<>();
  private final List<AsyncClient> clients;

  /// @param routers `host:port` each
  /// @param connectionCount how many in all; at least one for each router is opened
  public HalcyonTarget(List<String> routers, int connectionCount, @Nullable Tls tls) {
    int perRouter = Math.max(1, connectionCount / routers.size());
    // One client per connection, so that they share the cluster as the clients of separate
    // processes would.
    for (int i = 0; i < perRouter * routers.size(); i++) {
      List<String> ownFirst = new ArrayList<>(routers);
      Collections.rotate(ownFirst, -i);
      ClientConfig defaults = ClientConfig.DEFAULT;
      connections.add(
          HalcyonClient.connect(
              new ClientConfig(
                  ownFirst,
                  defaults.timeout(),
                  defaults.retry(),
                  1,
                  defaults.outstandingMax() / perRouter,
                  defaults.eventLoops(),
                  tls)));
    }
    clients = connections.stream().map(HalcyonClient::async).toList();
  }

  @Override
  public String name() {
    return "halcyon";
  }

  @Override
  public void put(int client, byte[] key, byte[] value, Completion completion) {
    tell(of(client).put(key, value), _ -> 0, completion);
  }

  @Override
  public void get(int client, byte[] key, Completion completion) {
    tell(of(client).get(key), entry -> entry.isPresent() ? 1 : 0, completion);
  }

  @Override
  public void scan(int client, byte[] start, int limit, Completion completion) {
    Scan page = Scan.range(start, null).limit(limit).pageSize(limit);
    tell(of(client).scanPage(page, FIRST_PAGE), found -> found.entries().size(), completion);
  }

  /// Uses `handle`, because `whenComplete` would wrap each failure in another exception with a
  /// stack trace.
  private static <T> void tell(
      CompletableFuture<T> call, ToIntFunction<T> items, Completion completion) {
    var _ =
        call.handle((result, failure) -> {
          if (failure == null) {
            completion.succeeded(items.applyAsInt(result));
          } else {
            completion.failed(failure);
          }
          return true;
        });
  }

  private AsyncClient of(int client) {
    return clients.get(client % clients.size());
  }

  @Override
  public void close() {
    connections.forEach(HalcyonClient::close);
  }
}
