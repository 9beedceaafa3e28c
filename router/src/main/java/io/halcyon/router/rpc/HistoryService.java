package io.halcyon.router.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.EraseRequest;
import io.halcyon.proto.v1.EraseResponse;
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
import io.halcyon.router.erasure.Erasure;
import io.halcyon.rpc.CallGuard;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;

/// The public History service. Calls arrive on event loops, and each gets a virtual thread.
final class HistoryService extends HistoryGrpc.HistoryImplBase {

  private final Erasure.Services services;
  private final Duration timeout;

  HistoryService(Erasure.Services services, Duration timeout) {
    this.services = services;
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
    // The most recently set protection is the last in the list.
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

  @Override
  public void erase(EraseRequest request, StreamObserver<EraseResponse> observer) {
    try {
      var erasure =
          new Erasure(
              services,
              request,
              AuthInterceptor.actor(),
              text -> observer.onNext(EraseResponse.newBuilder().setProgress(text).build()));
      onCancel(observer, erasure::cancel);
      serve(observer, () -> EraseResponse.newBuilder().setResult(erasure.run()).build());
    } catch (HalcyonException e) {
      observer.onError(Failures.exception(e.failure()));
    }
  }

  private <R> void change(
      HistoryChange.Builder change,
      StreamObserver<R> observer,
      Function<HistoryState, R> response) {
    onCancel(observer, () -> {});
    serve(
        observer,
        () -> response.apply(services.admin().changeHistory(change.build(), timeout).getHistory()));
  }

  /// With a handler set, answering a call that the client has cancelled does not throw.
  private static void onCancel(StreamObserver<?> observer, Runnable handler) {
    if (observer instanceof ServerCallStreamObserver<?> call) {
      call.setOnCancelHandler(handler);
    }
  }

  private static <R> void serve(StreamObserver<R> observer, Supplier<R> work) {
    CallGuard.startThread("halcyon-history-call", () -> AdminService.answer(observer, work));
  }
}
