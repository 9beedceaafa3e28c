package io.halcyon.router.rpc;

import io.grpc.ServerInterceptors;
import io.halcyon.router.access.Access;
import io.halcyon.router.activity.KeyNames;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.router.backup.BackupJobs;
import io.halcyon.router.backup.Exporter;
import io.halcyon.router.backup.Loader;
import io.halcyon.router.backup.TableRestores;
import io.halcyon.router.erasure.Erasure;
import io.halcyon.router.feed.Feeds;
import io.halcyon.router.kv.KvRequestHandler;
import io.halcyon.router.lease.KeyOperations;
import io.halcyon.router.lease.Leases;
import io.halcyon.router.lease.Locks;
import io.halcyon.router.peers.ClusterTransactions;
import io.halcyon.router.sql.SqlSessions;
import io.halcyon.router.txn.admin.TransactionAdmin;
import io.halcyon.router.txn.kv.KvTransactions;
import io.halcyon.router.txn.kv.ProgramExecutor;
import io.halcyon.router.txn.kv.TransactionSessions;
import io.halcyon.router.watch.Watches;
import io.halcyon.rpc.ClientAddress;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.FrameServer;
import io.halcyon.rpc.FrameServerConfig;
import io.halcyon.rpc.HlcExchange;
import io.halcyon.rpc.PipelineService;
import io.halcyon.rpc.RpcServer;
import io.halcyon.rpc.RpcServerConfig;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.trace.Tracing;
import java.io.IOException;
import java.time.Duration;

/// The router's gRPC server: Kv on the event loops, Admin on virtual threads, health, reflection.
public final class RouterServer implements AutoCloseable {
  /// The maximum delay for batching responses: longer than a round trip within a data centre, and
  /// short compared with a write.
  private static final Duration RESPONSE_BATCH_DELAY_MAX = Duration.ofMillis(1);

  /// The components behind the gRPC services.
  ///
  /// @param pool the memory pool for large outgoing messages
  /// @param incoming the memory pool for partly received messages
  public record Services(
      KvRequestHandler kvHandler,
      TransactionSessions txnSessions,
      ProgramExecutor programExecutor,
      KvTransactions blocking,
      Locks locks,
      TransactionAdmin transactionAdmin,
      ClusterTransactions clusterTransactions,
      Watches watches,
      Feeds feeds,
      ClusterAdmin admin,
      KeyNames keyNames,
      SqlSessions sql,
      Exporter exporter,
      Loader loader,
      TableRestores tables,
      BackupJobs backupJobs,
      Erasure.Services erasures,
      HlcExchange hlc,
      Tracing tracing,
      Access access,
      MessageMemoryPool pool,
      MessageMemoryPool incoming) {}

  private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(30);

  private final RpcServer server;

  private RouterServer(RpcServer server) {
    this.server = server;
  }

  /// Binds the port and starts. The health service reports "not serving" until {@link #serving} is
  /// called.
  ///
  /// @throws IOException if the address cannot be bound
  public static RouterServer start(
      RpcServerConfig config, Duration connectionAgeMax, EventLoops loops, Services services)
      throws IOException {
    FrameServer frames =
        new FrameServer(
            FrameServerConfig.DEFAULT.withConvoyMax(RESPONSE_BATCH_DELAY_MAX),
            services.pool(),
            loops);
    Access access = services.access();
    BlockingCalls blocking = new BlockingCalls(services.blocking(), access);
    KeyOperations operations = new KeyOperations(services.blocking());
    KvService kv =
        new KvService(services.kvHandler(), services.watches(), access, blocking, operations);
    RpcServer server =
        RpcServer.builder(config, loops)
            .connectionAgeMax(connectionAgeMax)
            .filter(ConnectionAudit.filter(access.trail()))
            .intercept(new TracedCalls(services.tracing()))
            .intercept(new AuthInterceptor(access, loops))
            .service(
                frames.bind(
                    kv.bindService(),
                    PipelineService.KV,
                    () ->
                        new PipelineHandler(
                            services.kvHandler(),
                            access.guard(AuthInterceptor.caller()),
                            services.hlc(),
                            services.tracing())))
            .service(
                ServerInterceptors.intercept(
                    new TransactionsService(
                        services.txnSessions(),
                        services.programExecutor(),
                        services.transactionAdmin(),
                        services.clusterTransactions(),
                        access,
                        blocking,
                        operations),
                    new ClientAddress()))
            .service(new LeasesService(blocking, new Leases(services.blocking())).bindService())
            .service(new LocksService(blocking, services.locks()).bindService())
            .service(
                ServerInterceptors.intercept(new SqlService(services.sql()), new ClientAddress()))
            .service(
                new FeedsService(services.feeds(), services.admin(), ADMIN_TIMEOUT).bindService())
            .blocking(
                new AdminService(services.admin(), services.keyNames(), ADMIN_TIMEOUT)
                    .bindService())
            .blocking(
                new BackupService(
                        services.exporter(),
                        services.loader(),
                        services.tables(),
                        services.backupJobs())
                    .bindService())
            .service(new HistoryService(services.erasures(), ADMIN_TIMEOUT).bindService())
            .frames(frames)
            .bounded(services.pool(), services.incoming(), _ -> true)
            .start();
    server.serving(false);
    return new RouterServer(server);
  }

  public int port() {
    return server.port();
  }

  /// Sets the status that the health service reports.
  public void serving(boolean serving) {
    server.serving(serving);
  }

  /// Stops accepting calls, lets in-flight calls finish within the grace period, then cancels the
  /// rest. Blocks.
  @Override
  public void close() {
    server.close();
  }
}
