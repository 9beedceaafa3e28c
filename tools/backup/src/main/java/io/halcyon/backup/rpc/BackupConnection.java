package io.halcyon.backup.rpc;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.AdminGrpc;
import io.halcyon.proto.v1.BackupGrpc;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.BeginTablesRequest;
import io.halcyon.proto.v1.BeginTablesResponse;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;
import io.halcyon.proto.v1.FinishTablesRequest;
import io.halcyon.proto.v1.GetBackupJobRequest;
import io.halcyon.proto.v1.GetBackupJobResponse;
import io.halcyon.proto.v1.GetClusterRequest;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.HistoryGrpc;
import io.halcyon.proto.v1.KeepTablesRequest;
import io.halcyon.proto.v1.ProtectHistoryRequest;
import io.halcyon.proto.v1.RecordBackupRequest;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.StartBackupJobRequest;
import io.halcyon.rpc.Endpoints;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.ServingChannels;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.snakeyaml.engine.v2.api.Load;

/// Calls the Backup service of several routers in round-robin order. All calls are idempotent, so
/// transient failures are retried on the next router until the retry timeout expires.
///
/// Every method blocks and may throw {@link HalcyonException}. Thread-safe.
public final class BackupConnection implements Loads, BackupRegistry, AutoCloseable {
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);

  private final ServingChannels channels;
  private final Duration timeout;

  private final AtomicInteger next = new AtomicInteger();

  /// @param timeout how long a call is retried before it fails
  /// @throws IllegalArgumentException if an address is not `host:port`
  public BackupConnection(Endpoints routers, Duration timeout) {
    this.timeout = timeout;
    this.channels = new ServingChannels(routers);
  }

  @Override
  public BeginExportResponse begin(BeginExportRequest request) {
    BeginExportResponse plan = call(stub -> stub.beginExport(request));
    if (plan.hasRing()) {
      return plan;
    }
    // A router of release 0.4.0 has the ring only in the cluster state.
    RingRecord ring =
        call(
                AdminGrpc::newBlockingStub,
                stub -> stub.getCluster(GetClusterRequest.getDefaultInstance()))
            .getState()
            .getRing();
    return plan.toBuilder().setEpoch(ring.getEpoch()).setRing(ring).build();
  }

  @Override
  public ExportResponse export(ExportRequest request) {
    return call(stub -> stub.export(request));
  }

  @Override
  public Load load(boolean first) {
    return new BatchLoader(request -> call(stub -> stub.load(request)), first);
  }

  @Override
  public BeginTablesResponse beginTables(BeginTablesRequest request) {
    return call(stub -> stub.beginTables(request));
  }

  @Override
  public void keepTables(KeepTablesRequest request) {
    var _ = call(stub -> stub.keepTables(request));
  }

  @Override
  public void finishTables(FinishTablesRequest request) {
    var _ = call(stub -> stub.finishTables(request));
  }

  /// Returns the job's id.
  public int startJob(StartBackupJobRequest request) {
    return call(stub -> stub.startBackupJob(request)).getJob();
  }

  public GetBackupJobResponse job(int id) {
    return call(stub -> stub.getBackupJob(GetBackupJobRequest.newBuilder().setJob(id).build()));
  }

  @Override
  public void protect(String schedule, long timestamp) {
    var request =
        ProtectHistoryRequest.newBuilder()
            .setName(BackupRegistry.protectionOf(schedule))
            .setTimestamp(timestamp)
            .build();
    var _ = call(HistoryGrpc::newBlockingStub, stub -> stub.protectHistory(request));
  }

  @Override
  public void record(RecordBackupRequest request) {
    var _ = call(HistoryGrpc::newBlockingStub, stub -> stub.recordBackup(request));
  }

  @Override
  public boolean wasRestored() {
    GetClusterResponse cluster =
        call(
            AdminGrpc::newBlockingStub,
            stub -> stub.getCluster(GetClusterRequest.getDefaultInstance()));
    return cluster.getState().getHistory().getStartTimestamp() != 0;
  }

  private <T> T call(Function<BackupGrpc.BackupBlockingStub, T> call) {
    return call(BackupGrpc::newBlockingStub, call);
  }

  private <S extends AbstractStub<S>, T> T call(
      Function<ManagedChannel, S> service, Function<S, T> call) {
    return Retries.call(
        timeout,
        () -> {
          List<ManagedChannel> serving = channels.serving();
          ManagedChannel channel =
              serving.get(Math.floorMod(next.getAndIncrement(), serving.size()));
          try {
            return call.apply(
                service
                    .apply(channel)
                    .withDeadlineAfter(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
          } catch (StatusRuntimeException e) {
            channels.onFailure();
            throw new HalcyonException(Failures.fromException(e), e);
          }
        });
  }

  @Override
  public void close() {
    channels.close();
  }
}
