package io.halcyon.rpc;

import io.grpc.ManagedChannel;
import io.halcyon.rpc.tls.Tls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The event loops of a process, shared by its server, its channels and its batching streams. There
/// are deliberately few, because only operations on the same loop can be batched.
///
/// The loops also hold the process's TLS settings, if any, and a server's {@link AddressBook}. All
/// servers and channels on the loops use them.
///
/// Thread-safe. Code that runs on a loop must not block.
public final class EventLoops implements AutoCloseable {
  private static final int CORES_PER_LOOP = 4;
  private static final long QUIET_MILLIS = 0;
  private static final long CLOSE_MILLIS_MAX = 5_000;

  private final MultiThreadIoEventLoopGroup group;
  private final @Nullable Tls tls;
  private final @Nullable SslContext clientContext;
  private final @Nullable AddressBook addresses;
  private final ChannelFactory<NioSocketChannel> sockets;
  private final SilentConnections silent = new SilentConnections();
  private volatile Routes routes;

  private final @Nullable Substitutes substitutes;

  /// What a test cluster puts in the place of real time and of the network.
  public interface Substitutes {
    /// Returns an executor that runs its tasks on `loop`, with delays on the test's clock.
    ScheduledExecutorService timed(ScheduledExecutorService loop);

    ManagedChannel channel(String address);
  }

  private EventLoops(
      int count,
      @Nullable Tls tls,
      @Nullable AddressBook addresses,
      ChannelFactory<NioSocketChannel> sockets,
      @Nullable Substitutes substitutes) {
    this.substitutes = substitutes;
    this.sockets = sockets;
    this.routes = Routes.over(sockets);
    this.addresses = addresses;
    this.tls = tls;
    this.clientContext = tls == null ? null : GrpcSecurity.clientContext(tls);
    this.group =
        new MultiThreadIoEventLoopGroup(
            count, new DefaultThreadFactory("halcyon-loop", true), NioIoHandler.newFactory());
  }

  /// Starts the loops of a node or router: one for every four cores, and at least one.
  ///
  /// @param tls null for plaintext connections
  /// @param sockets creates the sockets of outgoing connections
  public static EventLoops ofServer(
      @Nullable Tls tls, AddressBook addresses, ChannelFactory<NioSocketChannel> sockets) {
    int count = Math.max(1, Runtime.getRuntime().availableProcessors() / CORES_PER_LOOP);
    return new EventLoops(count, tls, addresses, sockets, null);
  }

  /// Starts one loop whose timers and outgoing channels are a test's.
  public static EventLoops with(Substitutes substitutes) {
    return new EventLoops(1, null, null, NioSocketChannel::new, substitutes);
  }

  public static EventLoops start(int count) {
    return start(count, null);
  }

  public static EventLoops start(int count, @Nullable Tls tls) {
    if (count < 1) {
      throw new IllegalArgumentException("event loops must be at least 1: " + count);
    }
    return new EventLoops(count, tls, null, NioSocketChannel::new, null);
  }

  /// Returns the factory for the sockets of all outgoing connections of the process.
  public ChannelFactory<NioSocketChannel> sockets() {
    return sockets;
  }

  /// Returns the new socket of a gRPC connection; see {@link SilentConnections#watch}.
  Channel watched(Channel socket, Runnable onReceived) {
    silent.watch(socket, onReceived);
    return socket;
  }

  /// Sets the routes of the channels that are opened from now on. Until then, all are direct.
  public void routeWith(Routes chosen) {
    routes = chosen;
  }

  Routes routes() {
    return routes;
  }

  @Nullable AddressBook addresses() {
    return addresses;
  }

  @Nullable Substitutes substitutes() {
    return substitutes;
  }

  @Nullable Tls tls() {
    return tls;
  }

  /// Returns the context that all channels on these loops share; null without TLS.
  @Nullable SslContext clientContext() {
    return clientContext;
  }

  /// Returns the next loop in round-robin order. It runs its tasks sequentially. A task that it
  /// submits to itself runs after those already queued, which is how batches form.
  public ScheduledExecutorService next() {
    return substitutes == null ? group.next() : substitutes.timed(group.next());
  }

  /// Returns the loop of the calling thread, so that work can return to it.
  ///
  /// @throws IllegalStateException if the thread is not one of these loops
  public Executor here() {
    EventLoop loop = current();
    if (loop == null) {
      throw new IllegalStateException("not on an event loop");
    }
    return loop;
  }

  /// Returns whether the calling thread is one of these loops.
  public boolean inLoop() {
    return current() != null;
  }

  /// Returns the loop of the calling thread; null on other threads.
  public @Nullable EventLoop current() {
    for (EventExecutor executor : group) {
      if (executor.inEventLoop() && executor instanceof EventLoop loop) {
        return loop;
      }
    }
    return null;
  }

  EventLoopGroup group() {
    return group;
  }

  /// Stops the loops. All their users must be closed first. Waits for termination unless called
  /// from a loop.
  @Override
  public void close() {
    var stopped = group.shutdownGracefully(QUIET_MILLIS, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    if (!inLoop()) {
      stopped.awaitUninterruptibly(CLOSE_MILLIS_MAX);
    }
  }
}
