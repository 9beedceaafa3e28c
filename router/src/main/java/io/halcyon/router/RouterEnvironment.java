package io.halcyon.router;

import io.halcyon.router.dispatch.NodeLinks;
import io.halcyon.rpc.AddressBook;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.HlcExchange;
import io.halcyon.rpc.tls.Tls;
import java.net.ServerSocket;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What a router takes from its process, besides the clock. The defaults are those of production; a
/// test cluster replaces them to run the same router in memory.
@FunctionalInterface
public interface RouterEnvironment {
  /// Starts the event loops, which the router closes.
  EventLoops startLoops(@Nullable Tls tls, AddressBook addresses);

  /// Returns links to use instead of the batching streams to the nodes.
  default Optional<NodeLinks> links(HlcExchange hlc) {
    return Optional.empty();
  }

  /// Returns a source of PostgreSQL connections to use instead of the configured port.
  default Optional<ServerSocket> postgresListener() {
    return Optional.empty();
  }

  default boolean servesGrpc() {
    return true;
  }

  default boolean servesHttp() {
    return true;
  }

  /// Starts the periodic work that no request has asked for: now, later or never.
  default void startBackgroundWork(Runnable start) {
    start.run();
  }
}
