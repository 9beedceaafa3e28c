package io.halcyon.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.halcyon.cli.Run;
import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.AdminGrpc;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ChangeRingResponse;
import io.halcyon.proto.v1.SplitShard;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.RpcServer;
import io.halcyon.rpc.RpcServerConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// The cluster splits shards at times that no script can foresee.
class ShardCommandsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Test
  void aRingChangeWaitsForARunningSplit() throws IOException {
    try (var cluster = Halcyon.cluster(3).shards(1).start()) {
      for (String change : List.of("add", "split s2", "remove s3")) {
        Run split = shard(cluster, "split s1 --no-wait");
        assertThat(split.code()).as(split.err()).isZero();

        Run next = shard(cluster, change);

        assertThat(next.code()).as(next.err()).isZero();
      }
      assertThat(cluster.admin().cluster().getState().getRing().getShardsList())
          .containsOnly(1, 2, 4, 5, 6);

      Run refused = shard(cluster, "split s3");
      assertThat(refused.code()).isNotZero();
      assertThat(refused.err()).contains("not on the ring").doesNotContain("waiting");
    }
  }

  @Test
  void aProgramsCallWaitsForARunningSplit() throws IOException {
    var split = ChangeRingRequest.newBuilder().setSplitShard(SplitShard.newBuilder().setShard(1));
    var add = ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance());
    try (var cluster = Halcyon.cluster(3).shards(1).start()) {
      assertThat(cluster.admin().changeRing(split.build(), TIMEOUT).getShard()).isEqualTo(2);

      assertThat(cluster.admin().changeRing(add.build(), TIMEOUT).getShard()).isEqualTo(3);
    }
  }

  @Test
  void aCommandWaitsLongerThanOneRequestButOnlyUntilItsLimit() throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (var loops = EventLoops.start(1);
        var server =
            RpcServer.builder(RpcServerConfig.at(address), loops)
                .service(new BusyForThreeCalls().bindService())
                .start()) {
      String router = "127.0.0.1:" + server.port();

      Run impatient = shard(router, "add --no-wait --wait=0s");
      assertThat(impatient.code()).isNotZero();
      assertThat(impatient.err()).contains("s2 is being merged").doesNotContain("waiting");

      Run patient = shard(router, "add --no-wait");
      assertThat(patient.code()).as(patient.err()).isZero();
      assertThat(patient.err()).containsOnlyOnce("waiting: s2 is being merged");
    }
  }

  private static Run shard(EmbeddedCluster cluster, String words) {
    return shard(cluster.routerAddress(), words);
  }

  private static Run shard(String router, String words) {
    return Run.halcyon(List.of(("admin shard " + words + " --router=" + router).split(" ")));
  }

  private static final class BusyForThreeCalls extends AdminGrpc.AdminImplBase {
    private final AtomicInteger calls = new AtomicInteger();

    @Override
    public void changeRing(ChangeRingRequest request, StreamObserver<ChangeRingResponse> answer) {
      if (calls.incrementAndGet() <= 3) {
        answer.onError(
            Failures.exception(new Failure.Overloaded("s2 is being merged", Duration.ofMillis(1))));
        return;
      }
      answer.onNext(ChangeRingResponse.getDefaultInstance());
      answer.onCompleted();
    }
  }
}
