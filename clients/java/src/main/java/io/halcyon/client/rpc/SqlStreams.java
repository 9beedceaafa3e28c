package io.halcyon.client.rpc;

import io.grpc.ManagedChannel;
import io.halcyon.proto.v1.SqlGrpc;

/// Opens SQL sessions. Thread-safe.
public final class SqlStreams {
  private final RouterChannels channels;

  public SqlStreams(RouterChannels channels) {
    this.channels = channels;
  }

  public int routers() {
    return channels.count();
  }

  public String address(int router) {
    return channels.address(router);
  }

  /// Opens a stream to a router; returns at once.
  public SqlStream open(int router) {
    int generation = channels.generation(router);
    SqlStream stream = new SqlStream(() -> channels.generation(router) != generation);
    ManagedChannel channel = channels.channel(router);
    channel.resetConnectBackoff(); // the caller applies its own backoff
    SqlGrpc.newStub(channel).session(stream.observer());
    return stream;
  }
}
