package io.halcyon.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.halcyon.cli.Main;
import io.halcyon.core.testing.ChildJvm;
import io.halcyon.proto.internal.v1.HelloRequest;
import io.halcyon.proto.internal.v1.HelloResponse;
import io.halcyon.proto.internal.v1.MembershipGrpc;
import io.halcyon.proto.internal.v1.RegisterRequest;
import io.halcyon.proto.internal.v1.RegisterResponse;
import io.halcyon.proto.v1.AdminGrpc;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterRequest;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.rpc.FreePorts;
import io.halcyon.rpc.version.ClusterVersions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts a node without data beside a server that imitates a node of an earlier release.
@Tag("slow")
class RefusedNodeTest {
  private static final String REFUSAL = "the words of the earlier release";

  @TempDir Path data;

  @Test
  void besideAClusterThatIsTooOldItGivesBothWays() throws Exception {
    assertThat(outputBeside(17))
        .contains("too new for cluster version 17", ClusterVersions.WAYS_FROM_OLD_VERSION)
        .doesNotContain(REFUSAL, "\tat io.halcyon");
  }

  @Test
  void anotherRefusalKeepsItsReason() throws Exception {
    assertThat(outputBeside(ClusterVersions.BUILD.oldest()))
        .contains("the cluster refuses this node: " + REFUSAL)
        .doesNotContain("\tat io.halcyon");
  }

  private String outputBeside(int version) throws Exception {
    Server old =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), FreePorts.take()))
            .addService(new RefusingMembership())
            .addService(
                new AdminGrpc.AdminImplBase() {
                  @Override
                  public void getCluster(
                      GetClusterRequest request, StreamObserver<GetClusterResponse> responses) {
                    var state = ClusterState.newBuilder().setClusterId("old").setLevel(version);
                    responses.onNext(GetClusterResponse.newBuilder().setState(state).build());
                    responses.onCompleted();
                  }
                })
            .build()
            .start();
    try {
      ChildJvm.Result result =
          ChildJvm.of(Main.class)
              .arguments(
                  "node",
                  "--node.data=" + data,
                  "--node.rpc-listen=127.0.0.1:" + FreePorts.take(),
                  "--node.peer-listen=127.0.0.1:" + FreePorts.take(),
                  "--node.http-listen=127.0.0.1:" + FreePorts.take(),
                  "--node.membership.join=127.0.0.1:" + old.getPort())
              .run(Duration.ofMinutes(2));
      assertThat(result.exitCode()).as(result.output()).isOne();
      return result.output();
    } finally {
      old.shutdownNow();
    }
  }

  private static final class RefusingMembership extends MembershipGrpc.MembershipImplBase {
    @Override
    public void hello(HelloRequest request, StreamObserver<HelloResponse> responses) {
      responses.onNext(HelloResponse.newBuilder().setClusterId("old").setNodeId(1).build());
      responses.onCompleted();
    }

    @Override
    public void register(RegisterRequest request, StreamObserver<RegisterResponse> responses) {
      responses.onError(Status.INVALID_ARGUMENT.withDescription(REFUSAL).asRuntimeException());
    }
  }
}
