package io.halcyon.router.rpc;

import io.grpc.ManagedChannel;
import io.halcyon.rpc.ChannelConfig;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/// The gRPC channels for traffic outside the batching streams: cluster state, watches and
/// administration. There is one per address and flow-control window in use, so the number of nodes
/// bounds them. Thread-safe.
final class NodeChannels implements AutoCloseable {
  private static final int WINDOW_BYTES_MIN = 16 << 10;

  /// Each window is this many times the next smaller one, so that there are few of them.
  private static final int WINDOW_STEP = 4;

  private record Target(String address, int windowBytes) {}

  private final EventLoops loops;
  private final ConcurrentMap<Target, ManagedChannel> byTarget = new ConcurrentHashMap<>();

  NodeChannels(EventLoops loops) {
    this.loops = loops;
  }

  /// Returns the channel to an address; connects at its first call.
  ///
  /// @throws IllegalArgumentException if the address is malformed
  ManagedChannel to(String address) {
    return to(address, ChannelConfig.NARROW.windowBytes());
  }

  /// Like {@link #to(String)}, for a stream that should buffer at most `unreadBytesMax` before it
  /// is read. gRPC has one window size for all streams of a channel.
  ManagedChannel to(String address, int unreadBytesMax) {
    int window = ChannelConfig.NARROW.windowBytes();
    while (window > Math.max(unreadBytesMax, WINDOW_BYTES_MIN)) {
      window /= WINDOW_STEP;
    }
    return byTarget.computeIfAbsent(new Target(address, window), this::open);
  }

  private ManagedChannel open(Target target) {
    ChannelConfig narrow = ChannelConfig.NARROW;
    ChannelConfig config =
        new ChannelConfig(
            narrow.messageBytesMax(),
            narrow.keepAlive(),
            narrow.keepAliveTimeout(),
            target.windowBytes());
    return Channels.open(target.address(), config, loops);
  }

  /// Closes the channels to all other addresses once their calls have ended.
  void retain(Collection<String> addresses) {
    byTarget.forEach((target, channel) -> {
      if (!addresses.contains(target.address()) && byTarget.remove(target, channel)) {
        channel.shutdown();
      }
    });
  }

  @Override
  public void close() {
    byTarget.values().forEach(ManagedChannel::shutdownNow);
    byTarget.clear();
  }
}
