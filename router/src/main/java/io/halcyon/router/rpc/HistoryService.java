package io.halcyon.router.rpc;

import io.grpc.stub.StreamObserver;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.ForgetBackupRequest;
import io.halcyon.proto.v1.ForgetBackupResponse;
import io.halcyon.proto.v1.GetHistoryRequest;
import io.halcyon.proto.v1.HistoryGrpc;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.proto.v1.HistoryState;
import io.halcyon.proto.v1.ProtectHistoryRequest;
import io.halcyon.proto.v1.ProtectHistoryResponse;
import io.halcyon.proto.v1.RecordBackupRequest;
import io.halcyon.proto.v1.RecordBackupResponse;
import io.halcyon.proto.v1.ReleaseHistoryRequest;
import io.halcyon.proto.v1.ReleaseHistoryResponse;
import io.halcyon.router.admin.ClusterAdmin;
import java.time.Duration;
import java.util.function.Function;

/// The public History service. Blocks: each call on a virtual thread of its own.
final class HistoryService extends HistoryGrpc.HistoryImplBase {
  private final ClusterAdmin admin;
  private final Duration timeout;

  HistoryService(ClusterAdmin admin, Duration timeout) {
    this.admin = admin;
    this.timeout = timeout;
  }

  @Override
  public void getHistory(GetHistoryRequest request, StreamObserver<HistoryState> observer) {
    change(HistoryChange.newBuilder(), observer, history -> history);
  }

  @Override
  public void protectHistory(
      ProtectHistoryRequest request, StreamObserver<ProtectHistoryResponse> observer) {
    var protection =
        HistoryProtection.newBuilder()
            .setName(request.getName())
            .setTimestamp(request.getTimestamp());
    // The protection that was set last is the last of the list.
    change(
        HistoryChange.newBuilder().setProtect(protection),
        observer,
        history ->
            ProtectHistoryResponse.newBuilder()
                .setExpiresMillis(history.getProtectionsList().getLast().getExpiresMillis())
                .build());
  }

  @Override
  public void releaseHistory(
      ReleaseHistoryRequest request, StreamObserver<ReleaseHistoryResponse> observer) {
    change(
        HistoryChange.newBuilder().setRelease(request.getName()),
        observer,
        _ -> ReleaseHistoryResponse.getDefaultInstance());
  }

  @Override
  public void recordBackup(
      RecordBackupRequest request, StreamObserver<RecordBackupResponse> observer) {
    change(
        HistoryChange.newBuilder().setBackup(request),
        observer,
        _ -> RecordBackupResponse.getDefaultInstance());
  }

  @Override
  public void forgetBackup(
      ForgetBackupRequest request, StreamObserver<ForgetBackupResponse> observer) {
    change(
        HistoryChange.newBuilder().setForget(request.getPlace()),
        observer,
        _ -> ForgetBackupResponse.getDefaultInstance());
  }

  private <R> void change(
      HistoryChange.Builder change,
      StreamObserver<R> observer,
      Function<HistoryState, R> response) {
    AdminService.answer(
        observer, () -> response.apply(admin.changeHistory(change.build(), timeout).getHistory()));
  }
}
