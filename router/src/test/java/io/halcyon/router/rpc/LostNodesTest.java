package io.halcyon.router.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.FakeClock;
import io.halcyon.core.version.Finalization;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.internal.v1.RouterQuestion;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.FreePorts;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LostNodesTest {
  private static final List<String> BOTH = List.of("a:1", "b:1");
  private static final List<String> ONE = List.of("a:1");

  private final FakeClock clock = new FakeClock(0);
  private final LostNodes nodes = new LostNodes(clock);

  @Test
  void aNodeIsReportedUntilItsRoutersHaveHadTimeToMove() {
    nodes.update(BOTH);
    assertThat(nodes.recent(BOTH)).isEmpty();
    assertThat(nodes.recent(ONE)).as("before the update").containsExactly("b:1");
    nodes.update(ONE);
    clock.advance(Duration.ofSeconds(4));
    nodes.update(ONE);
    assertThat(nodes.recent(ONE)).containsExactly("b:1");
    clock.advance(Duration.ofSeconds(2));
    assertThat(nodes.recent(ONE)).isEmpty();
  }

  @Test
  void aBroadcastNamesALostNodeThatItDoesNotAsk() {
    ClusterView view = new ClusterView();
    String asked = "127.0.0.1:" + FreePorts.take();
    var active = NodeRecord.newBuilder().setId(1).setLiveness(NodeRecord.Liveness.ACTIVE);
    var _ =
        view.accept(
            ClusterState.newBuilder()
                .setVersion(1)
                .setLevel(Finalization.AFTER)
                .addNodes(active.setRpcAddress(asked))
                .build());
    nodes.update(List.of(asked, "b:1"));
    try (EventLoops loops = EventLoops.start(1);
        NodeChannels channels = new NodeChannels(loops)) {
      var routers = new GrpcPeerRouters(channels, view, nodes, RouterName::getDefaultInstance);
      assertThat(routers.broadcast(RouterQuestion.getDefaultInstance(), _ -> false).unresponsive())
          .containsExactly("node " + asked, "node b:1");
    }
  }

  @Test
  void aNodeThatIsActiveAgainIsAskedInstead() {
    nodes.update(BOTH);
    nodes.update(ONE);
    nodes.update(BOTH);
    assertThat(nodes.recent(BOTH)).isEmpty();
  }
}
