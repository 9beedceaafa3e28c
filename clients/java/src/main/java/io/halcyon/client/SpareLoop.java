package io.halcyon.client;

import io.halcyon.client.rpc.RouterChannels;
import io.halcyon.client.rpc.WatchStreams;
import io.halcyon.rpc.EventLoops;
import org.jspecify.annotations.Nullable;

/// A second event loop, started on demand, for streams that are opened in a callback on the
/// client's own loop. That loop cannot receive the first message while it waits for it.
/// Thread-safe.
final class SpareLoop implements AutoCloseable {
  private record Started(EventLoops loops, RouterChannels channels) {}

  private final ClientConfig config;

  // Guarded by this.
  private @Nullable Started started;
  private boolean closed;

  SpareLoop(ClientConfig config) {
    this.config = config;
  }

  /// Returns null after [#close].
  synchronized @Nullable WatchStreams watches() {
    if (closed) {
      return null;
    }
    if (started == null) {
      EventLoops loops = EventLoops.start(1, config.tls());
      started = new Started(loops, new RouterChannels(config.addresses(), loops));
    }
    return new WatchStreams(started.channels());
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (started != null) {
      started.channels().close();
      started.loops().close();
    }
  }
}
