package io.halcyon.verify.database;

import io.halcyon.client.HalcyonClient;
import io.halcyon.rpc.Endpoints;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Clients that know only the routers' load balancer. The streams of one such client share a
/// connection, so it takes several clients to reach every router. Thread-safe.
final class BalancedClients implements AutoCloseable {
  private final Endpoints loadBalancer;
  private final Duration timeout;
  private final Set<HalcyonClient> connected = ConcurrentHashMap.newKeySet();

  BalancedClients(Endpoints loadBalancer, Duration timeout) {
    this.loadBalancer = loadBalancer;
    this.timeout = timeout;
  }

  HalcyonClient connect() {
    HalcyonClient client = HalcyonClient.builder().routers(loadBalancer).timeout(timeout).build();
    connected.add(client);
    return client;
  }

  void disconnect(HalcyonClient client) {
    if (connected.remove(client)) {
      client.close();
    }
  }

  @Override
  public void close() {
    connected.forEach(this::disconnect);
  }
}
