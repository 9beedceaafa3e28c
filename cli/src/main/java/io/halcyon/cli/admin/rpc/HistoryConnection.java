package io.halcyon.cli.admin.rpc;

import io.halcyon.proto.v1.ForgetBackupRequest;
import io.halcyon.proto.v1.GetHistoryRequest;
import io.halcyon.proto.v1.HistoryGrpc;
import io.halcyon.proto.v1.HistoryState;
import io.halcyon.proto.v1.ReleaseHistoryRequest;
import java.util.function.Function;

/// Calls the History service of the first of several routers that answers.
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

  private <T> T call(Function<HistoryGrpc.HistoryBlockingStub, T> call) {
    return calls.call(HistoryGrpc::newBlockingStub, call);
  }
}
