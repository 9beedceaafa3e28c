package io.halcyon.backup.rpc;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.load.Backoff;
import io.halcyon.proto.v1.BackupGrpc;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.BeginTablesRequest;
import io.halcyon.proto.v1.BeginTablesResponse;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;
import io.halcyon.proto.v1.FinishTablesRequest;
import io.halcyon.proto.v1.FinishTablesResponse;
import io.halcyon.proto.v1.HistoryGrpc;
import io.halcyon.proto.v1.KeepTablesRequest;
import io.halcyon.proto.v1.KeepTablesResponse;
import io.halcyon.proto.v1.LoadRequest;
import io.halcyon.proto.v1.LoadResponse;
import io.halcyon.proto.v1.ProtectHistoryRequest;
import io.halcyon.proto.v1.RecordBackupRequest;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.Endpoints;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/// Calls the Backup service of several routers in round-robin order. All calls are idempotent, so
/// transient failures are retried on the next router until the retry timeout expires.
///
/// Every method blocks and may throw {@link HalcyonException}. Thread-safe.
public final class BackupConnection implements Exports, BackupRegistry, AutoCloseable {
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));

  private final EventLoops loops;
  private final List<ManagedChannel> channels;
  private final Duration timeout;
  private final PhysicalClock clock = SystemClock.INSTANCE;
  private final AtomicInteger next = new AtomicInteger();

  /// @param timeout how long a call is retried before it fails
  /// @throws IllegalArgumentException if an address is not `host:port`
  public BackupConnection(Endpoints routers, Duration timeout) {
    this.timeout = timeout;
    this.loops = EventLoops.start(1, routers.tls());
    this.channels =
        routers.addresses().stream().map(router -> Channels.open(router, loops)).toList();
  }

  @Override
  public BeginExportResponse begin(BeginExportRequest request) {
    return call(stub -> stub.beginExport(request));
  }

  @Override
  public ExportResponse export(ExportRequest request) {
    return call(stub -> stub.export(request));
  }

  public LoadResponse load(LoadRequest request) {
    return call(stub -> stub.load(request));
  }

  public BeginTablesResponse beginTables(BeginTablesRequest request) {
    return call(stub -> stub.beginTables(request));
  }

  public KeepTablesResponse keepTables(KeepTablesRequest request) {
    return call(stub -> stub.keepTables(request));
  }

  public FinishTablesResponse finishTables(FinishTablesRequest request) {
    return call(stub -> stub.finishTables(request));
  }

  @Override
  public void protect(String schedule, long timestamp) {
    var request =
        ProtectHistoryRequest.newBuilder()
            .setName("backup " + schedule)
            .setTimestamp(timestamp)
            .build();
    var _ = call(HistoryGrpc::newBlockingStub, stub -> stub.protectHistory(request));
  }

  @Override
  public void record(String place, long oldest, long newest, boolean continuous) {
    var request =
        RecordBackupRequest.newBuilder()
            .setPlace(place)
            .setOldestTimestamp(oldest)
            .setTimestamp(newest)
            .setContinuous(continuous)
            .build();
    var _ = call(HistoryGrpc::newBlockingStub, stub -> stub.recordBackup(request));
  }

  private <T> T call(Function<BackupGrpc.BackupBlockingStub, T> call) {
    return call(BackupGrpc::newBlockingStub, call);
  }

  private <S extends AbstractStub<S>, T> T call(
      Function<ManagedChannel, S> service, Function<S, T> call) {
    // The retry deadline starts at the first failure, so that a hung router does not use it up.
    Long end = null;
    for (int retry = 0; ; retry++) {
      ManagedChannel channel = channels.get(Math.floorMod(next.getAndIncrement(), channels.size()));
      try {
        return call.apply(
            service
                .apply(channel)
                .withDeadlineAfter(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
      } catch (StatusRuntimeException e) {
        Failure failure = Failures.fromException(e);
        if (end == null) {
          end = clock.monotonicNanos() + timeout.toNanos();
        }
        if (!repeatable(failure) || clock.monotonicNanos() - end > 0) {
          throw new HalcyonException(failure, e);
        }
        pause(
            failure instanceof Failure.Overloaded shed ? shed.retryAfter() : BACKOFF.delay(retry));
      }
    }
  }

  private static boolean repeatable(Failure failure) {
    return switch (failure) {
      case Failure.NotLeader _,
          Failure.NotOwner _,
          Failure.Unavailable _,
          Failure.Blocked _,
          Failure.Overloaded _,
          Failure.DeadlineExceeded _,
          Failure.Ambiguous _,
          Failure.RetryWindowPassed _,
          Failure.Conflicted _,
          Failure.MustRestart _ ->
          true;
      case Failure.Invalid _,
          Failure.Denied _,
          Failure.Unsupported _,
          Failure.WrongValue _,
          Failure.OutOfRange _,
          Failure.ClockSkew _,
          Failure.Corrupted _,
          Failure.Internal _,
          Failure.LockNotAvailable _,
          Failure.TxnEnded _,
          Failure.TxnTooLarge _ ->
          false;
    };
  }

  private static void pause(Duration time) {
    try {
      new CompletableFuture<Void>()
          .completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS)
          .get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"), e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    loops.close();
  }
}
