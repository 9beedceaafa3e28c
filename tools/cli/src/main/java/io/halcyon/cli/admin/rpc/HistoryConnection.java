package io.halcyon.cli.admin.rpc;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.EraseRequest;
import io.halcyon.proto.v1.EraseResponse;
import io.halcyon.proto.v1.ErasureResult;
import io.halcyon.proto.v1.ForgetBackupRequest;
import io.halcyon.proto.v1.GetHistoryRequest;
import io.halcyon.proto.v1.HistoryGrpc;
import io.halcyon.proto.v1.HistoryState;
import io.halcyon.proto.v1.ReleaseHistoryRequest;
import java.util.function.Consumer;
import java.util.function.Function;

/// Calls the History service on the first available router.
///
/// Every method may throw `HalcyonException`. Thread-safe.
public final class HistoryConnection {
  private final RouterCalls calls;

  HistoryConnection(RouterCalls calls) {
    this.calls = calls;
  }

  public HistoryState state() {
    return call(stub -> stub.getHistory(GetHistoryRequest.getDefaultInstance()));
  }

  public void release(String name) {
    call(stub -> stub.releaseHistory(ReleaseHistoryRequest.newBuilder().setName(name).build()));
  }

  public void forget(String place) {
    call(stub -> stub.forgetBackup(ForgetBackupRequest.newBuilder().setPlace(place).build()));
  }

  /// Runs an erasure without a deadline. If a router fails, the erasure restarts on the next
  /// router.
  public ErasureResult erase(EraseRequest request, Consumer<String> progress) {
    return call(stub -> {
      for (var responses = stub.withDeadline(null).erase(request); responses.hasNext(); ) {
        EraseResponse response = responses.next();
        if (response.hasResult()) {
          return response.getResult();
        }
        progress.accept(response.getProgress());
      }
      throw new HalcyonException(new Failure.Internal("the erasure ended without a result"));
    });
  }

  private <T> T call(Function<HistoryGrpc.HistoryBlockingStub, T> call) {
    return calls.call(HistoryGrpc::newBlockingStub, call);
  }
}
