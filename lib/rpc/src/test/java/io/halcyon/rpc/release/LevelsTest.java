package io.halcyon.rpc.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import org.junit.jupiter.api.Test;

class LevelsTest {
  private static NodeRecord.Builder node(int newest) {
    return NodeRecord.newBuilder().setOldestLevel(1).setNewestLevel(newest);
  }

  @Test
  void theSlowestNodeDecidesUnlessItIsGivenUp() {
    ClusterState.Builder state =
        ClusterState.newBuilder().setLevel(1).addNodes(node(3)).addNodes(node(2));
    NodeRecord.Builder old = node(1).setLiveness(NodeRecord.Liveness.DOWN);
    assertThat(Levels.possible(state.build())).isEqualTo(2);
    assertThat(Levels.possible(state.clone().addNodes(old).build())).isEqualTo(1);
    assertThat(Levels.possible(state.clone().addNodes(old.setDecommissioning(true)).build()))
        .isEqualTo(2);
  }

  @Test
  void aNodeOrClusterThatTellsNothingIsOfTheFirstLevel() {
    assertThat(Levels.of(ClusterState.getDefaultInstance())).isEqualTo(1);
    assertThat(Levels.told(0, 0)).isEqualTo(new Levels(1, 1));
  }

  @Test
  void aRefusalSaysWhatToInstall() {
    Levels levels = new Levels(2, 3);
    assertThat(levels.refusal("it", 2)).isEmpty();
    assertThat(levels.refusal("it", 3)).isEmpty();
    assertThat(levels.refusal("it", 4).orElseThrow()).contains("too old", "newer release");
    assertThat(levels.refusal("it", 1).orElseThrow()).contains("too new", "upgrade finalize");
  }
}
