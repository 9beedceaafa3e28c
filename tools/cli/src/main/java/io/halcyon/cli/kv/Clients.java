package io.halcyon.cli.kv;

import io.halcyon.client.HalcyonClient;
import io.halcyon.rpc.Endpoints;
import java.time.Duration;
import java.util.function.Supplier;

/// Supplies commands with a client: a new one for each command, or the shell's.
public interface Clients {
  /// A client for the duration of one command.
  ///
  /// @param owned whether it is closed with the command
  record Lease(HalcyonClient client, boolean owned) implements AutoCloseable {
    @Override
    public void close() {
      if (owned) {
        client.close();
      }
    }
  }

  /// @throws IllegalArgumentException if an address is not `host:port`
  Lease lease(Supplier<Endpoints> routers, Duration timeout);

  /// Opens a new connection for each command.
  static Clients connecting() {
    return (routers, timeout) ->
        new Lease(HalcyonClient.builder().routers(routers.get()).timeout(timeout).build(), true);
  }

  /// Lends the same client to all commands.
  static Clients shared(HalcyonClient client) {
    return (_, timeout) -> new Lease(client.withTimeout(timeout), false);
  }
}
