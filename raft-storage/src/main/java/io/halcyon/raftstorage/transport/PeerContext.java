package io.halcyon.raftstorage.transport;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The state that all connections of one transport share. Thread-safe.
@SuppressWarnings("FutureReturnValueIgnored") // closing and scheduling on the event loop
final class PeerContext {
  private static final int SERVICES_MAX = 256;
  final PeerTransportConfig config;
  final PeerIdentity identity;
  final LongSupplier hlc;
  final PeerListener listener;
  final PhysicalClock clock;
  final ChannelFactory<NioSocketChannel> sockets;
  final PeerCounters counters = new PeerCounters();
  final AtomicReference<LinkFilter> filter = new AtomicReference<>(LinkFilter.ALL);
  final CopyOnWriteArrayList<ConnectionWatcher> watchers = new CopyOnWriteArrayList<>();
  private final AtomicReferenceArray<@Nullable PeerService> services =
      new AtomicReferenceArray<>(SERVICES_MAX);

  PeerContext(
      PeerTransportConfig config,
      PeerIdentity identity,
      LongSupplier hlc,
      PeerListener listener,
      PhysicalClock clock,
      ChannelFactory<NioSocketChannel> sockets) {
    this.config = config;
    this.identity = identity;
    this.hlc = hlc;
    this.listener = listener;
    this.clock = clock;
    this.sockets = sockets;
    watchers.add(listener);
  }

  NodeId self() {
    return identity.self().node();
  }

  int handshakeMillis() {
    return (int) (clock.stretch(config.handshakeTimeout().toNanos()) / 1_000_000);
  }

  void serve(int number, PeerService service) {
    if (!services.compareAndSet(number, null, service)) {
      throw new IllegalStateException("service " + number + " is already served");
    }
  }

  void unserve(int number, PeerService service) {
    services.compareAndSet(number, service, null);
  }

  @Nullable PeerService service(int number) {
    return services.get(number);
  }

  /// Sets up the pipeline of a new connection, with TLS if this node uses it.
  ///
  /// @param dialling whether this end has opened the connection
  void initPipeline(Channel channel, boolean dialling, FrameSink sink) {
    PeerSecurity security = identity.security();
    if (security != null) {
      var handler = new SslHandler(security.engine(dialling));
      handler.setHandshakeTimeoutMillis(handshakeMillis());
      channel.pipeline().addLast(handler);
    }
    channel.pipeline().addLast(new FrameDecoder(sink, counters));
  }

  boolean passes(NodeId from, NodeId to) {
    return filter.get().passes(from, to);
  }

  /// Passes a clock reading to the listener. A refused reading closes the connection.
  boolean onClock(Channel channel, Incarnation from, long reading) {
    if (listener.onClock(from, reading)) {
      return true;
    }
    counters.clocksRefused.increment();
    channel.close();
    return false;
  }
}
