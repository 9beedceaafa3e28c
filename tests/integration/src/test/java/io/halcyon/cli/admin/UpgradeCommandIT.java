package io.halcyon.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.halcyon.cli.Run;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.internal.v1.RelayedAnswer;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.internal.v1.RoutersGrpc;
import io.halcyon.proto.v1.FinalizeUpgradeRequest;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.version.Build;
import io.halcyon.rpc.version.ClusterVersions;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The upgrade commands and `doctor`, with calls that imitate the routers of earlier releases.
@Timeout(300)
class UpgradeCommandIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @Test
  void oldRoutersAreListedAndPreventFinalizing() throws Exception {
    try (EmbeddedCluster cluster = Halcyon.cluster(1).shards(1).readyWithin(PATIENCE).start();
        EventLoops loops = EventLoops.start(1)) {
      String address = cluster.admin().cluster().getState().getNodes(0).getRpcAddress();
      ManagedChannel node = Channels.open(address, loops);
      try {
        attend(node, 1, "first:7400", new Build("0.3.0", "b520e310", new ClusterVersions(1, 17)));
        assertThat(await(cluster, "admin upgrade status", out -> out.contains("first:7400")))
            .containsPattern("n1 +active +" + Build.CURRENT.release())
            .containsPattern(cluster.routerAddress() + " +active +" + Build.CURRENT.release())
            .containsPattern("first:7400 +cannot serve +0.3.0 +b520e310 +1 to 17");
        Run doctor = run(cluster, "doctor");
        assertThat(doctor.code()).isEqualTo(1);
        assertThat(doctor.out()).contains("router first:7400: cannot serve cluster version");
        Run refused = run(cluster, "admin upgrade finalize");
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).contains("router first:7400 runs 0.3.0");
        assertThatThrownBy(() ->
                cluster
                    .admin()
                    .finalizeUpgrade(FinalizeUpgradeRequest.getDefaultInstance(), PATIENCE))
            .as("a request that no new command has checked")
            .hasMessageContaining("router first:7400 runs 0.3.0");
      } finally {
        node.shutdownNow();
      }

      var _ = await(cluster, "admin upgrade status", out -> !out.contains("first:7400"));
      assertThat(run(cluster, "admin upgrade finalize").code()).isZero();
    }
  }

  private static void attend(ManagedChannel node, long id, String address, Build build) {
    var call = node.newCall(RoutersGrpc.getAttendMethod(), CallOptions.DEFAULT);
    var name =
        RouterName.newBuilder()
            .setId(id)
            .setAddress(address)
            .setRelease(build.label())
            .setOldestLevel(build.versions().oldest())
            .setNewestLevel(build.versions().newest());
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(RelayedAnswer.newBuilder().setRouter(name).build());
  }

  private static Run run(EmbeddedCluster cluster, String command) {
    return Run.halcyon(List.of((command + " --router " + cluster.routerAddress()).split(" ", -1)));
  }

  private static String await(EmbeddedCluster cluster, String command, Predicate<String> wanted) {
    return Eventually.matches(command, () -> run(cluster, command), run -> wanted.test(run.out()))
        .out();
  }
}
