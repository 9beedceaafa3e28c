package io.halcyon.client.rpc;

import io.grpc.ManagedChannel;
import io.halcyon.proto.v1.FeedsGrpc;
import io.halcyon.proto.v1.FollowRequest;
import io.halcyon.proto.v1.FollowResponse;
import io.halcyon.proto.v1.KvGrpc;
import io.halcyon.proto.v1.LockHolder;
import io.halcyon.proto.v1.LocksGrpc;
import io.halcyon.proto.v1.ObserveRequest;
import io.halcyon.proto.v1.WatchRangeRequest;
import io.halcyon.proto.v1.WatchRequest;
import io.halcyon.proto.v1.WatchResponse;

/// Opens streams of watches and change feeds. Thread-safe.
public final class WatchStreams {
  private final RouterChannels channels;

  public WatchStreams(RouterChannels channels) {
    this.channels = channels;
  }

  /// Opens a watch at a router; returns at once.
  public ResponseStream<WatchRequest, WatchResponse> open(int router, WatchRequest request) {
    ResponseStream<WatchRequest, WatchResponse> stream = new ResponseStream<>();
    KvGrpc.newStub(channel(router)).watch(request, stream.observer());
    return stream;
  }

  /// Opens a watch of a range at a router; returns at once.
  public ResponseStream<WatchRangeRequest, WatchResponse> open(
      int router, WatchRangeRequest request) {
    ResponseStream<WatchRangeRequest, WatchResponse> stream = new ResponseStream<>();
    KvGrpc.newStub(channel(router)).watchRange(request, stream.observer());
    return stream;
  }

  /// Opens the observation of a lock at a router; returns at once.
  public ResponseStream<ObserveRequest, LockHolder> open(int router, ObserveRequest request) {
    ResponseStream<ObserveRequest, LockHolder> stream = new ResponseStream<>();
    LocksGrpc.newStub(channel(router)).observe(request, stream.observer());
    return stream;
  }

  /// Opens a change feed at a router; returns at once.
  public ResponseStream<FollowRequest, FollowResponse> open(int router, FollowRequest request) {
    ResponseStream<FollowRequest, FollowResponse> stream = new ResponseStream<>();
    FeedsGrpc.newStub(channel(router)).follow(request, stream.observer());
    return stream;
  }

  /// Makes later streams use a new connection, after one that began at `openedNanos` has failed.
  public void reconnect(int router, long openedNanos) {
    channels.reconnect(router, openedNanos);
  }

  private ManagedChannel channel(int router) {
    ManagedChannel channel = channels.channel(router);
    channel.resetConnectBackoff(); // the caller applies its own backoff
    return channel;
  }
}
