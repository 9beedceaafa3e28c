package io.halcyon.rpc;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.halcyon.rpc.tls.Tls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Opens channels on the process's event loops. Callbacks of their calls run on the loops and must
/// not block (blocking stubs are fine: they wait on the caller's thread).
public final class Channels {
  /// TCP repeats its first packet after a second, and then ever more rarely. A new attempt notices
  /// the end of a partition sooner. The handshakes of TLS and HTTP/2 do not count.
  private static final int CONNECT_MILLIS_MAX = 2_000;

  private static final Executor REDIAL =
      CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS);

  /// A name may resolve to many routers, and by default gRPC would always use the first address.
  private static final Map<String, ?> ANY_ADDRESS =
      Map.of(
          "loadBalancingConfig", List.of(Map.of("pick_first", Map.of("shuffleAddressList", true))));

  private Channels() {}

  /// Opens a channel, with TLS if the loops have TLS settings. It connects at the first call.
  ///
  /// @param address `host:port`
  public static ManagedChannel open(String address, EventLoops loops) {
    return open(address, ChannelConfig.DEFAULT, loops);
  }

  /// @param address `host:port`
  /// @throws IllegalArgumentException if the address is malformed
  public static ManagedChannel open(String address, ChannelConfig config, EventLoops loops) {
    return open(address, config, loops, loops.routes());
  }

  /// Opens a channel with other routes than those of the loops.
  public static ManagedChannel open(
      String address, ChannelConfig config, EventLoops loops, Routes routes) {
    EventLoops.Substitutes substitutes = loops.substitutes();
    if (substitutes != null) {
      return substitutes.channel(address);
    }
    UnansweredCalls unanswered = new UnansweredCalls();
    NettyChannelBuilder builder =
        configured(address, config, loops.group(), loops).intercept(unanswered);
    if (loops.addresses() == null) {
      // This is a client. Without a retry policy, gRPC retries only calls that no server has seen,
      // such as a call on a connection that just reached its maximum age.
      builder.enableRetry();
    }
    ManagedChannel channel =
        routes.open(address, sockets -> build(builder, sockets, loops, unanswered::onReceived));
    unanswered.attach(channel);
    keepDialling(channel);
    return channel;
  }

  /// Resets gRPC's reconnect backoff, which grows up to two minutes while all calls fail. Otherwise
  /// a server would stay unreachable after it returns from a long outage.
  private static void keepDialling(ManagedChannel channel) {
    ConnectivityState state = channel.getState(false);
    if (state == ConnectivityState.TRANSIENT_FAILURE) {
      REDIAL.execute(() -> {
        channel.resetConnectBackoff();
        keepDialling(channel);
      });
    } else if (state != ConnectivityState.SHUTDOWN) {
      channel.notifyWhenStateChanged(state, () -> keepDialling(channel));
    }
  }

  /// Opens a channel whose connections all live on one loop, for a stream that has its own {@link
  /// KeepAliveMonitor}. gRPC's keepalive has a fixed timeout, and must not end the stream first.
  static ManagedChannel openOn(EventLoop loop, EventLoops loops, String address) {
    NettyChannelBuilder builder =
        configured(address, ChannelConfig.DEFAULT, loop, loops)
            .keepAliveTimeout(1, TimeUnit.MINUTES);
    return loops.routes().open(address, sockets -> build(builder, sockets, loops, () -> {}));
  }

  private static ManagedChannel build(
      NettyChannelBuilder builder,
      ChannelFactory<? extends Channel> sockets,
      EventLoops loops,
      Runnable onReceived) {
    return builder
        .channelFactory(
            () -> loops.watched(sockets.newChannel(), onReceived), InetSocketAddress.class)
        .build();
  }

  private static NettyChannelBuilder configured(
      String address, ChannelConfig config, EventLoopGroup group, EventLoops loops) {
    NettyChannelBuilder builder = builder(address, loops.addresses());
    Tls tls = loops.tls();
    if (tls == null) {
      builder.usePlaintext();
    } else {
      builder.sslContext(loops.clientContext());
      if (tls.hasLogin()) {
        builder.intercept(new LoginCredentials(tls));
      }
    }
    return builder
        .eventLoopGroup(group)
        .withOption(ChannelOption.TCP_NODELAY, true)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
        .directExecutor()
        .disableRetry()
        .flowControlWindow(config.windowBytes())
        .maxInboundMessageSize(config.messageBytesMax())
        .keepAliveTime(config.keepAlive().toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveTimeout(config.keepAliveTimeout().toMillis(), TimeUnit.MILLISECONDS);
  }

  private static NettyChannelBuilder builder(String address, @Nullable AddressBook book) {
    HostPort server = HostPort.parse(address);
    if (book != null) {
      return AddressBookResolver.channel(server, book);
    }
    // The address is the path of a URI, where brackets and a zone's percent sign need escaping.
    String path = server.toString().replace("%", "%25").replace("[", "%5B").replace("]", "%5D");
    return NettyChannelBuilder.forTarget("dns:///" + path).defaultServiceConfig(ANY_ADDRESS);
  }
}
