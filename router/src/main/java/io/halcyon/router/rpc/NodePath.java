package io.halcyon.router.rpc;

import io.grpc.ManagedChannel;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.rpc.ChannelConfig;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.Routes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One way to a node: the direct link, or tunnels through one relaying node.
///
/// A path is suspect from when a ping or a new connection gets no prompt answer, until a new
/// connection gets one. An answer is the first byte from the node itself, because the kernel of a
/// paused process, or a proxy, also accepts connections. A connection costs nothing after its first
/// byte.
///
/// Thread-safe.
final class NodePath implements ChannelFactory<Channel> {
  /// How long a new connection may stay without an answer before its path is suspect.
  static final Duration ANSWER_TIMEOUT = Duration.ofMillis(200);

  /// How long calls in progress may keep using a relay that the router has left.
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

  private record Relay(long node, ManagedChannel channel, long target) {}

  private final EventLoops loops;
  private final @Nullable Relay relay;
  private final Consumer<NodePath> onSuspect;
  private final CompletableFuture<NodePath> answered = new CompletableFuture<>();
  private final Set<Channel> sockets = ConcurrentHashMap.newKeySet();
  private volatile boolean suspect;

  private NodePath(EventLoops loops, @Nullable Relay relay, Consumer<NodePath> onSuspect) {
    this.loops = loops;
    this.relay = relay;
    this.onSuspect = onSuspect;
  }

  /// @param onSuspect runs on an event loop
  static NodePath direct(EventLoops loops, Consumer<NodePath> onSuspect) {
    return new NodePath(loops, null, onSuspect);
  }

  /// Returns a path with a channel of its own to the relay. That channel is always direct, so a
  /// path has one hop.
  static NodePath through(
      NodeRecord relay, long target, EventLoops loops, Consumer<NodePath> onSuspect) {
    ManagedChannel channel =
        Channels.open(
            relay.getRpcAddress(), ChannelConfig.DEFAULT, loops, Routes.over(loops.sockets()));
    return new NodePath(loops, new Relay(relay.getId(), channel, target), onSuspect);
  }

  /// Returns the id of the relaying node; 0 for the direct link.
  long relayNode() {
    return relay == null ? 0 : relay.node();
  }

  boolean isRelayed() {
    return relay != null;
  }

  void suspect() {
    suspect = true;
    onSuspect.accept(this);
  }

  void trust() {
    suspect = false;
  }

  boolean isSuspect() {
    return suspect;
  }

  /// Returns a future that completes with this path at its first answer.
  CompletableFuture<NodePath> answered() {
    return answered;
  }

  /// Starts a connection whose only purpose is to get an answer. The caller shuts it down.
  ManagedChannel probe(String address) {
    ManagedChannel probe = Channels.open(address, ChannelConfig.NARROW, loops, Routes.over(this));
    var _ = probe.getState(true);
    return probe;
  }

  @Override
  public Channel newChannel() {
    Channel socket =
        relay == null
            ? loops.sockets().newChannel()
            : new TunnelSocket(relay.channel(), relay.target());
    socket.pipeline().addLast(new FirstByte());
    return socket;
  }

  /// Breaks all connections, so that their calls fail now and not when a keepalive expires.
  void abort() {
    // From below gRPC, which would wait for the calls to end.
    sockets.forEach(socket ->
        LoopTimer.after(socket.eventLoop(), 0, () -> socket.unsafe().close(socket.voidPromise())));
    close();
  }

  /// Opens no more tunnels, and ends the open ones after a while.
  void drain() {
    if (relay != null) {
      relay.channel().shutdown();
      var _ = LoopTimer.after(loops.next(), DRAIN_TIMEOUT.toNanos(), this::close);
    }
  }

  void close() {
    if (relay != null) {
      relay.channel().shutdownNow();
    }
  }

  /// Waits for the first byte of a connection, and then leaves its pipeline.
  private final class FirstByte extends ChannelInboundHandlerAdapter {
    private boolean settled;

    @Override
    public void channelRegistered(ChannelHandlerContext context) {
      long nanos = SystemClock.INSTANCE.stretch(ANSWER_TIMEOUT.toNanos());
      var _ = LoopTimer.after(context.executor(), nanos, this::onNoAnswer);
      Channel socket = context.channel();
      sockets.add(socket);
      var _ =
          socket
              .closeFuture()
              .addListener(_ -> {
                sockets.remove(socket);
                onNoAnswer();
              });
      context.fireChannelRegistered();
    }

    private void onNoAnswer() {
      if (!settled) {
        settled = true;
        suspect();
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      settled = true;
      trust();
      answered.complete(NodePath.this);
      context.fireChannelRead(bytes);
      context.pipeline().remove(this);
    }
  }
}
