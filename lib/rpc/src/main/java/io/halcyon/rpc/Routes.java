package io.halcyon.rpc;

import io.grpc.ManagedChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import java.util.function.Function;

/// Chooses what carries the connections of a gRPC channel: a TCP socket, or a tunnel. Thread-safe.
@FunctionalInterface
public interface Routes {
  /// Opens a gRPC channel.
  ///
  /// @param address the server's `host:port`
  /// @param build builds the channel on the given source of connections
  ManagedChannel open(
      String address, Function<ChannelFactory<? extends Channel>, ManagedChannel> build);

  /// Reports that a server has left a ping unanswered. Must not block.
  default void onUnansweredPing(String address) {}

  /// Returns routes that take all connections from one source.
  static Routes over(ChannelFactory<? extends Channel> sockets) {
    return (address, build) -> build.apply(sockets);
  }
}
