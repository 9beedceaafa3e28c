package io.halcyon.raftstorage.transport;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.load.BackgroundTimer;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries all messages between this node and its peers, over one pair of connections per peer.
///
/// Every node listens, and dials the peers to which it sends requests. A request and its reply use
/// the requester's connection. Concurrent messages to one peer are batched into one frame ({@link
/// Outbox}). Every frame carries the sender's clock reading, which the receiver passes to its
/// {@link PeerListener} before it processes the content. The clock gossip for rule C2 is therefore
/// free where there is traffic.
///
/// Delivery is at most once, and in order for each peer while a connection lasts. A request
/// completes with exactly one call of its {@link ReplyHandler}. Nothing is retried. Queues are
/// bounded by bytes.
///
/// Thread-safe. Handlers, services and listeners run on event loops.
@SuppressWarnings("FutureReturnValueIgnored") // closing and scheduling on the event loop
public final class PeerTransport implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PeerTransport.class);
  private static final int ACCEPTED_MAX = 1024;
  private static final Duration SWEEP_MAX = Duration.ofMillis(250);
  private static final int SWEEP_SLOWDOWN_MAX = 4;

  private final PeerContext context;
  private final PeerAddresses addresses;
  private final MultiThreadIoEventLoopGroup loops;
  private final Map<NodeId, Peer> peers = new ConcurrentHashMap<>();
  private final Map<Channel, AcceptedConnection> accepted = new ConcurrentHashMap<>();
  private final PeerSlowdowns slowdowns;
  private final Channel listening;
  private volatile boolean closed;

  private PeerTransport(PeerContext context, PeerAddresses addresses, InetSocketAddress bind)
      throws IOException {
    this.context = context;
    this.addresses = addresses;
    var threads = new DefaultThreadFactory("halcyon-peer-" + context.self(), true);
    this.loops =
        new MultiThreadIoEventLoopGroup(
            context.config.eventLoops(), threads, NioIoHandler.newFactory());
    this.slowdowns = new PeerSlowdowns(context.clock);
    context.serve(PeerSlowdowns.SERVICE, slowdowns);
    this.listening = listen(bind);
    long period = Math.min(SWEEP_MAX.toMillis(), context.config.keepAlive().toMillis() / 2);
    for (EventExecutor loop : loops) {
      var _ =
          BackgroundTimer.start(
              loop::schedule,
              Duration.ofMillis(period),
              () -> Math.min(SWEEP_SLOWDOWN_MAX, context.clock.slowdown()),
              () -> sweep(loop));
    }
  }

  /// Starts listening; peers are dialled when they are first used or {@link #open opened}.
  ///
  /// @param bind where to listen; port 0 chooses one
  /// @param hlc reads the node's hybrid clock whenever a frame is finished
  /// @throws IOException if the address cannot be bound
  public static PeerTransport start(
      PeerTransportConfig config,
      PeerIdentity identity,
      InetSocketAddress bind,
      PeerAddresses addresses,
      LongSupplier hlc,
      PeerListener listener,
      PhysicalClock clock)
      throws IOException {
    return start(config, identity, bind, addresses, hlc, listener, clock, NioSocketChannel::new);
  }

  /// Starts a transport whose outgoing connections use the sockets of a given factory.
  public static PeerTransport start(
      PeerTransportConfig config,
      PeerIdentity identity,
      InetSocketAddress bind,
      PeerAddresses addresses,
      LongSupplier hlc,
      PeerListener listener,
      PhysicalClock clock,
      ChannelFactory<NioSocketChannel> sockets)
      throws IOException {
    return new PeerTransport(
        new PeerContext(config, identity, hlc, listener, clock, sockets), addresses, bind);
  }

  public Incarnation self() {
    return context.identity.self();
  }

  /// Returns the address on which this node listens.
  public InetSocketAddress localAddress() {
    return (InetSocketAddress) listening.localAddress();
  }

  /// Registers the service for requests and one-way messages with a number from 0 to 255.
  public void serve(int number, PeerService service) {
    context.serve(number, service);
  }

  /// Undoes {@link #serve}. Does nothing if another service has taken the number.
  public void unserve(int number, PeerService service) {
    context.unserve(number, service);
  }

  /// Registers `watcher` for future connection events.
  public void watch(ConnectionWatcher watcher) {
    context.watchers.add(watcher);
  }

  public void unwatch(ConnectionWatcher watcher) {
    context.watchers.remove(watcher);
  }

  /// Maintains a connection to `peer` from now on.
  public void open(NodeId peer) {
    peer(peer);
  }

  /// Immediately redials the disconnected peers whose addresses have changed.
  public void addressesChanged() {
    for (Peer peer : peers.values()) {
      if (!peer.loop().isShuttingDown()) {
        peer.loop().execute(peer::followIfMoved);
      }
    }
  }

  /// Closes the connection to `peer` and fails its pending requests.
  public void forget(NodeId peer) {
    slowdowns.forget(peer);
    Peer gone = peers.remove(peer);
    if (gone != null) {
      gone.loop().execute(gone::close);
    }
  }

  public Set<NodeId> peers() {
    return Set.copyOf(peers.keySet());
  }

  /// Returns the peer's incarnation while the connection that this node dialled is up.
  public Optional<Incarnation> connected(NodeId peer) {
    Peer known = peers.get(peer);
    return known == null ? Optional.empty() : Optional.ofNullable(known.connected());
  }

  /// Returns whether each of the two nodes has dialled the other, and neither connection has missed
  /// a heartbeat. A connection stays {@link #connected} for seconds after its link has broken, and
  /// says nothing about the peer's own requests.
  public boolean isInContact(NodeId peer) {
    long intervalNanos = context.config.keepAlive().toNanos() * slowdowns.sharedWith(peer);
    long since = context.clock.monotonicNanos() - context.clock.stretch(2 * intervalNanos);
    Peer dialled = peers.get(peer);
    return dialled != null
        && dialled.heardSince(since)
        && accepted.values().stream().anyMatch(connection -> connection.heardSince(peer, since));
  }

  /// Returns the {@link PhysicalClock#slowdown} that both this node and `peer` have. Heartbeats to
  /// that peer may be this many times less frequent.
  public int sharedSlowdown(NodeId peer) {
    return slowdowns.sharedWith(peer);
  }

  /// Returns the slowdown that this node and all its connected peers have.
  public int sharedSlowdown() {
    int shared = context.clock.slowdown();
    for (NodeId peer : peers.keySet()) {
      if (shared > 1 && connected(peer).isPresent()) {
        shared = Math.min(shared, slowdowns.sharedWith(peer));
      }
    }
    return shared;
  }

  /// Returns how many bytes wait to be sent to `peer`: the measure of backpressure.
  public long queuedBytes(NodeId peer) {
    Peer known = peers.get(peer);
    return known == null ? 0 : known.queuedBytes();
  }

  /// Sends a request; while there is no connection it waits for one, up to `timeout`.
  public void request(
      NodeId to, int service, PeerMessage body, Duration timeout, ReplyHandler handler) {

    if (closed) {
      handler.failed(new PeerFailure.NotSent("the transport is closed"));
      return;
    }
    peer(to).request(service, body, timeout.toNanos(), handler);
  }

  /// Sends a request and returns a future, which fails with a {@link PeerFailureException}.
  public CompletableFuture<byte[]> request(
      NodeId to, int service, PeerMessage body, Duration timeout) {
    var result = new CompletableFuture<byte[]>();
    request(
        to,
        service,
        body,
        timeout,
        new ReplyHandler() {
          @Override
          public void received(byte[] reply) {
            result.complete(reply);
          }

          @Override
          public void failed(PeerFailure failure) {
            result.completeExceptionally(new PeerFailureException(failure));
          }
        });
    return result;
  }

  /// Sends a message that has no response.
  ///
  /// @return false if there is no connection or the queue is full; true does not guarantee delivery
  public boolean oneWay(NodeId to, int service, PeerMessage body) {
    return !closed && peer(to).oneWay(service, body);
  }

  /// Returns the clock that this process measures time with.
  public PhysicalClock clock() {
    return context.clock;
  }

  /// Sends a clock reading to `to`, if connected, and requests its reading in return. The request
  /// is piggybacked on other traffic, or sent in a small frame of its own.
  ///
  /// @param atLeast nothing is sent if an earlier request carried at least this reading
  public void requestClock(NodeId to, long atLeast) {
    Peer known = peers.get(to);
    if (known != null) {
      known.requestClock(atLeast);
    }
  }

  /// Returns the event loop of `peer`. Its tasks run serially with that peer's replies.
  public ScheduledExecutorService eventLoop(NodeId peer) {
    return peer(peer).loop();
  }

  public PeerCounters counters() {
    return context.counters;
  }

  /// Cuts links, for tests of faults.
  public void filter(LinkFilter filter) {
    context.filter.set(filter);
  }

  @Override
  public void close() {
    closed = true;
    listening.close().awaitUninterruptibly();
    peers.keySet().forEach(this::forget);
    accepted.keySet().forEach(Channel::close);
    loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
  }

  private Peer peer(NodeId node) {
    Peer known = peers.get(node);
    if (known != null) {
      return known;
    }
    if (node.equals(context.self())) {
      throw new IllegalArgumentException("a node is not its own peer: " + node);
    }
    return peers.computeIfAbsent(
        node, n -> new Peer(context, n, addresses, (SingleThreadIoEventLoop) loops.next()));
  }

  private Channel listen(InetSocketAddress bind) throws IOException {
    var binding =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel);
                  }
                })
            .bind(bind)
            .awaitUninterruptibly();
    @Nullable Throwable cause = binding.cause();
    if (cause != null) {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
      throw new IOException("cannot listen for peers on " + bind, cause);
    }
    return binding.channel();
  }

  private void accept(Channel channel) {
    if (accepted.size() >= ACCEPTED_MAX) {
      channel.close();
      return;
    }
    var loop = (SingleThreadIoEventLoop) channel.eventLoop();
    var connection = new AcceptedConnection(context, channel, loop, this::onInboundConnection);
    accepted.put(channel, connection);
    channel.closeFuture().addListener(_ -> accepted.remove(channel));
    context.initPipeline(channel, false, connection);
  }

  private void onInboundConnection(NodeId node) {
    Peer known = peers.get(node);
    if (known != null) {
      known.onInboundConnection();
    }
  }

  private void sweep(EventExecutor loop) {
    long now = context.clock.monotonicNanos();
    try {
      slowdowns.announceIfDue(this, now);
      for (Peer peer : peers.values()) {
        if (peer.loop().equals(loop)) {
          peer.sweep(now, slowdowns);
        }
      }
      accepted.forEach((channel, connection) -> {
        if (channel.eventLoop().equals(loop)) {
          connection.sweep(now);
        }
      });
    } catch (RuntimeException e) {
      // An exception must not cancel the periodic sweep.
      log.atError().setCause(e).log("sweep of peer connections failed");
    }
  }
}
