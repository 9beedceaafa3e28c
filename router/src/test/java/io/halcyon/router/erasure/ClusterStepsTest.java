package io.halcyon.router.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord.Liveness;
import org.junit.jupiter.api.Test;

class ClusterStepsTest {
  @Test
  void aNodeThatIsDownIsAwaitedOnlyIfItWasEverActive() {
    ClusterState.Builder state = ClusterState.newBuilder();
    state.addNodesBuilder().setId(1).setLiveness(Liveness.ACTIVE);
    state.addNodesBuilder().setId(2).setLiveness(Liveness.DOWN);
    state.addNodesBuilder().setId(3).setLiveness(Liveness.DOWN).setNeverActive(true);

    assertThat(ClusterSteps.nodesDown(state.build()))
        .containsExactly("n2 is down (start it, or decommission it if it is lost)");
  }
}
