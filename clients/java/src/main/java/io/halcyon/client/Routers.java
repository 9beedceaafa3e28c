package io.halcyon.client;

import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.FrameConfig;
import io.halcyon.rpc.FrameConnection;
import io.halcyon.rpc.HlcExchange;
import io.halcyon.rpc.PipelineService;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// The client's routers, and the one currently in use.
///
/// All pipelined operations go to one router, so that they share frames. The first operation that
/// sees the router fail triggers the failover for all. Thread-safe and lock-free.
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
  private final AtomicInteger current;

  /// @param first the index of the initial router, which varies to spread clients across routers
  Routers(ClientConfig config, EventLoops loops, int first, HlcExchange hlc) {
    List<String> addresses = config.addresses();
    this.links =
        IntStream.range(0, addresses.size())
            .mapToObj(i -> new Link(i, connect(addresses.get(i), config, loops, hlc)))
            .toList();
    this.current = new AtomicInteger(first);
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
    return links.get(current.get());
  }

  /// Fails over to the next connected router, or to the next router if none is connected.
  ///
  /// @return whether the current router now differs from `failed` and is connected
  boolean moveOn(Link failed) {
    if (current.get() == failed.index) {
      int next = (failed.index + 1) % links.size();
      for (int i = 1; i < links.size(); i++) {
        int candidate = (failed.index + i) % links.size();
        if (links.get(candidate).connected()) {
          next = candidate;
          break;
        }
      }
      current.compareAndSet(failed.index, next);
    }
    Link now = current();
    return now.index != failed.index && now.connected();
  }

  @Override
  public void close() {
    links.forEach(link -> link.connections.forEach(FrameConnection::close));
  }
}
