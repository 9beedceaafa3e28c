package io.halcyon.rpc;

import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.tls.Tls;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A gRPC server on the process's event loops, with the health and reflection services enabled. It
/// uses TLS if the loops have TLS settings.
///
/// Calls run directly on the loops unless their service was added with {@link Builder#blocking};
/// pipelines always run on the loops. Every call has a {@link CallGuard}. Thread-safe.
public final class RpcServer implements AutoCloseable {
  private static final int FLOW_CONTROL_WINDOW_BYTES = 4 * 1024 * 1024;
  private static final int METADATA_BYTES_MAX = 64 * 1024;

  private final Server server;
  private final int port;
  private final HealthStatusManager health;
  private final List<String> serviceNames;
  private final List<FrameServer> frameServers;
  private final @Nullable ExecutorService blockingExecutor;
  private final Duration closeGrace;
  private final AtomicBoolean closed = new AtomicBoolean();

  private RpcServer(Server server, HealthStatusManager health, Builder builder) {
    this.server = server;
    this.port = server.getPort();
    this.health = health;
    this.serviceNames =
        server.getServices().stream().map(each -> each.getServiceDescriptor().getName()).toList();
    this.frameServers = List.copyOf(builder.frameServers);
    this.blockingExecutor = builder.blockingExecutor;
    this.closeGrace = builder.config.closeGrace();
  }

  public static Builder builder(RpcServerConfig config, EventLoops loops) {
    return new Builder(config, loops);
  }

  /// Returns the port it listens on.
  public int port() {
    return port;
  }

  /// Sets the status that the health service reports, for the server and for each of its services
  /// by name. The initial status is serving.
  public synchronized void serving(boolean serving) {
    ServingStatus status = serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    serviceNames.forEach(name -> health.setStatus(name, status));
    health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status);
  }

  /// Shuts down gracefully. The health service reports not serving, streams are drained, and calls
  /// in progress get the configured grace period before they are cancelled. Blocks for at most
  /// twice the grace period, and must not be called from an event loop.
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    health.enterTerminalState();
    frameServers.forEach(FrameServer::drain);
    server.shutdown();
    try {
      if (!server.awaitTermination(closeGrace.toMillis(), TimeUnit.MILLISECONDS)) {
        server.shutdownNow();
        server.awaitTermination(closeGrace.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    }
    if (blockingExecutor != null) {
      blockingExecutor.shutdownNow();
    }
  }

  /// Collects the services; not thread-safe.
  public static final class Builder {
    private final RpcServerConfig config;
    private final EventLoops loops;
    private final List<ServerServiceDefinition> services = new ArrayList<>();
    private final List<ServerInterceptor> interceptors = new ArrayList<>();
    private final List<ServerTransportFilter> filters = new ArrayList<>();
    private final List<FrameServer> frameServers = new ArrayList<>();
    private @Nullable ExecutorService blockingExecutor;
    private @Nullable BoundedCalls bounded;
    private Duration connectionAgeMax = Duration.ZERO;

    private Builder(RpcServerConfig config, EventLoops loops) {
      this.config = config;
      this.loops = loops;
    }

    /// Adds a service whose methods run on the event loop: none of them may block.
    public Builder service(ServerServiceDefinition service) {
      services.add(service);
      return this;
    }

    /// Adds a service whose methods may block: each call runs on a virtual thread of its own,
    /// except pipelines.
    public Builder blocking(ServerServiceDefinition service) {
      if (blockingExecutor == null) {
        blockingExecutor = Threads.perTask("halcyon-rpc-");
      }
      services.add(BlockingService.on(blockingExecutor, service));
      return this;
    }

    /// Adds an interceptor for all calls.
    public Builder intercept(ServerInterceptor interceptor) {
      interceptors.add(interceptor);
      return this;
    }

    /// Adds a filter that sees each connection open and close.
    public Builder filter(ServerTransportFilter filter) {
      filters.add(filter);
      return this;
    }

    /// Limits the memory for the messages of some methods; see {@link BoundedCall}.
    ///
    /// @param outgoing the pool for buffered outgoing messages
    /// @param incoming the pool for partially received messages, and for decoded elements
    /// @param methods selects methods by their full names
    public Builder bounded(
        MessageMemoryPool outgoing, MessageMemoryPool incoming, Predicate<String> methods) {
      bounded = new BoundedCalls(loops, outgoing, incoming, methods);
      return this;
    }

    /// Sets the connection age at which a client is asked to use a new connection for further
    /// calls. gRPC adds up to 10 % of jitter either way. Calls in progress may run to completion.
    ///
    /// @param age zero for no limit
    public Builder connectionAgeMax(Duration age) {
      connectionAgeMax = age;
      return this;
    }

    /// Registers a frame server that has bound some of the services, so that it is drained on
    /// close.
    public Builder frames(FrameServer frameServer) {
      frameServers.add(frameServer);
      return this;
    }

    /// Binds and starts the server.
    ///
    /// @throws IOException if the address cannot be bound, or the TLS settings have no certificate
    public RpcServer start() throws IOException {
      HealthStatusManager health = new HealthStatusManager();
      NettyServerBuilder builder =
          NettyServerBuilder.forAddress(bindAddress())
              .channelType(NioServerSocketChannel.class)
              .bossEventLoopGroup(loops.group())
              .workerEventLoopGroup(loops.group())
              .withChildOption(ChannelOption.TCP_NODELAY, true)
              .directExecutor()
              .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
              .maxInboundMessageSize(config.messageBytesMax())
              .maxInboundMetadataSize(METADATA_BYTES_MAX)
              .maxConcurrentCallsPerConnection(config.callsPerConnectionMax())
              .keepAliveTime(config.keepAlive().toMillis(), TimeUnit.MILLISECONDS)
              .keepAliveTimeout(config.keepAlive().toMillis(), TimeUnit.MILLISECONDS)
              .permitKeepAliveTime(1, TimeUnit.SECONDS)
              .permitKeepAliveWithoutCalls(true)
              .addService(BoundedMarshaller.in(health.getHealthService().bindService()))
              .addService(
                  BoundedMarshaller.in(ProtoReflectionServiceV1.newInstance().bindService()));
      if (connectionAgeMax.compareTo(Duration.ZERO) > 0) {
        builder.maxConnectionAge(connectionAgeMax.toNanos(), TimeUnit.NANOSECONDS);
      }
      services.forEach(service -> builder.addService(BoundedMarshaller.in(service)));
      filters.forEach(builder::addTransportFilter);
      interceptors.forEach(builder::intercept);
      // The interceptor that is added last runs first.
      builder.intercept(GuardedCall::start);
      if (bounded != null) {
        builder.addStreamTracerFactory(bounded).intercept(bounded);
      }
      Tls tls = loops.tls();
      if (tls != null) {
        builder.sslContext(GrpcSecurity.serverContext(tls));
      }
      RpcServer started = new RpcServer(builder.build().start(), health, this);
      started.serving(true);
      return started;
    }

    private InetSocketAddress bindAddress() throws IOException {
      InetSocketAddress address = config.address();
      if (address.isUnresolved()) {
        address = new InetSocketAddress(address.getHostString(), address.getPort());
      }
      if (address.isUnresolved()) {
        throw new IOException("cannot resolve the address to bind: " + config.address());
      }
      return address;
    }
  }
}
