package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.FrameConfig;
import io.halcyon.rpc.FrameConnection;
import io.halcyon.rpc.HlcExchange;
import io.halcyon.rpc.PipelineService;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// The pipelines to the client's routers, and the one currently in use.
///
/// All pipelined operations go to one router, so that they share frames. They move on together when
/// [RouterHealth] avoids it. Thread-safe.
final class Routers implements AutoCloseable {

  /// A router and its connections, which are used round-robin.
  static final class Link {
    private final int index;
    private final List<FrameConnection> connections;
    private final AtomicInteger turn = new AtomicInteger();

    Link(int index, List<FrameConnection> connections) {
      this.index = index;
      this.connections = connections;
    }

    FrameConnection connection() {
      return connections.size() == 1
          ? connections.get(0)
          : connections.get(Math.floorMod(turn.getAndIncrement(), connections.size()));
    }

    boolean connected() {
      return connections.stream().anyMatch(FrameConnection::connected);
    }
  }

  private final List<Link> links;
  private final RouterHealth health;
  private final AtomicInteger current;

  Routers(ClientConfig config, EventLoops loops, RouterHealth health, HlcExchange hlc) {
    this.health = health;
    List<String> addresses = config.addresses();
    this.links =
        IntStream.range(0, addresses.size())
            .mapToObj(i -> new Link(i, connect(addresses.get(i), config, loops, hlc)))
            .toList();
    this.current = new AtomicInteger(health.any());
  }

  private static List<FrameConnection> connect(
      String address, ClientConfig config, EventLoops loops, HlcExchange hlc) {
    return IntStream.range(0, config.connectionsPerRouter())
        .mapToObj(ignored ->
            FrameConnection.open(address, PipelineService.KV, FrameConfig.DEFAULT, loops, hlc))
        .toList();
  }

  int count() {
    return links.size();
  }

  Link current() {
    int index = current.get();
    if (health.isAvoided(index)) {
      moveOn(index);
    }
    return links.get(current.get());
  }

  /// Fails over after a failure that [blames the router][RetryRules#blamesRouter].
  ///
  /// @return whether the current router now differs from `failed` and is connected
  boolean failOver(Link failed, Failure failure) {
    health.onFailure(failed.index, failure);
    moveOn(failed.index);
    Link now = current();
    return now.index != failed.index && now.connected();
  }

  private void moveOn(int from) {
    current.compareAndSet(
        from, health.choose((from + 1) % count(), router -> links.get(router).connected()));
  }

  @Override
  public void close() {
    links.forEach(link -> link.connections.forEach(FrameConnection::close));
  }
}
