package io.halcyon.integration;

import io.grpc.ManagedChannel;
import io.halcyon.proto.v1.EraseRequest;
import io.halcyon.proto.v1.EraseResponse;
import io.halcyon.proto.v1.ErasureResult;
import io.halcyon.proto.v1.HistoryGrpc;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.testkit.EmbeddedCluster;
import java.util.function.Consumer;

/// Runs erasures through an embedded cluster's router.
public final class Erasures {
  private Erasures() {}

  /// Returns a request that does not wait for the users of old versions.
  public static EraseRequest.Builder forced() {
    return EraseRequest.newBuilder()
        .addRefreshViews("*")
        .setForce(true)
        .setGraceMillis(1_000)
        .setWaitMillis(180_000);
  }

  public static ErasureResult erase(EmbeddedCluster cluster) {
    return erase(cluster, forced(), _ -> {});
  }

  /// @throws io.grpc.StatusRuntimeException if the erasure is incomplete
  public static ErasureResult erase(
      EmbeddedCluster cluster, EraseRequest.Builder request, Consumer<String> progress) {
    try (EventLoops loops = EventLoops.start(1, cluster.endpoints().tls())) {
      ManagedChannel channel = Channels.open(cluster.routerAddress(), loops);
      try {
        var responses = HistoryGrpc.newBlockingStub(channel).erase(request.build());
        EraseResponse response = responses.next();
        for (; !response.hasResult(); response = responses.next()) {
          progress.accept(response.getProgress());
        }
        return response.getResult();
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
