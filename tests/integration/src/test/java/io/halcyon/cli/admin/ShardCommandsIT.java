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
import io.halcyon.testkit.HalcyonTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// The commands that show and change shards. The cluster splits shards at times that no script can
/// foresee.
@HalcyonTest
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ShardCommandsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Test
  @Order(1)
  void aRingChangeWaitsForARunningSplit(EmbeddedCluster cluster) {
    for (String change : List.of("add", "split s2", "remove s3")) {
      Run split = shard(cluster, "split s1 --no-wait");
      assertThat(split.code()).as(split.err()).isZero();

      Run next = shard(cluster, change);

      assertThat(next.code()).as(next.err()).isZero();
    }
    assertThat(shards(cluster)).containsOnly(1, 2, 4, 5, 6);

    Run refused = shard(cluster, "split s3");
    assertThat(refused.code()).isNotZero();
    assertThat(refused.err()).contains("not on the ring").doesNotContain("waiting");
  }

  /// Last, because it leaves tokens moving.
  @Test
  @Order(Integer.MAX_VALUE)
  void aProgramsCallWaitsForARunningSplit(EmbeddedCluster cluster) {
    var split = ChangeRingRequest.newBuilder().setSplitShard(SplitShard.newBuilder().setShard(1));
    var add = ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance());

    int newest = Collections.max(shards(cluster));
    assertThat(cluster.admin().changeRing(split.build(), TIMEOUT).getShard()).isEqualTo(newest + 1);
    assertThat(cluster.admin().changeRing(add.build(), TIMEOUT).getShard()).isEqualTo(newest + 2);
  }

  @Test
  @Tag("smoke")
  void theClusterIsShown(EmbeddedCluster cluster) {
    Run shown = admin(cluster, "cluster");
    assertThat(shown.code()).as(shown.err()).isZero();
    assertThat(shown.out()).contains("n1").contains("active");
    shards(cluster).forEach(shard -> assertThat(shown.out()).contains("s" + shard));
    assertThat(admin(cluster, "cluster -o json").out()).startsWith("{\"clusterId\":");
  }

  @Test
  @Tag("smoke")
  void theKeyThatIsAskedForMostIsNamed(EmbeddedCluster cluster) {
    var client = cluster.client().async();
    for (int round = 0; round < 50; round++) {
      CompletableFuture.allOf(
              Stream.generate(() -> client.get("hot/one"))
                  .limit(100)
                  .toArray(CompletableFuture[]::new))
          .join();
    }
    assertThat(admin(cluster, "hot").out()).contains("hot/one");
    assertThat(admin(cluster, "hot -o json").out()).contains("\"key\":\"hot/one\"");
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

  private static List<Integer> shards(EmbeddedCluster cluster) {
    return cluster.admin().cluster().getState().getRing().getShardsList();
  }

  private static Run admin(EmbeddedCluster cluster, String words) {
    return Run.halcyon(
        List.of(("admin " + words + " --router=" + cluster.routerAddress()).split(" ")));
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
