package io.halcyon.rpc.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import org.junit.jupiter.api.Test;

class ClusterVersionsTest {
  private static NodeRecord.Builder node(int newest) {
    return NodeRecord.newBuilder().setOldestLevel(1).setNewestLevel(newest);
  }

  @Test
  void theSlowestNodeDecidesUnlessItIsGivenUp() {
    ClusterState.Builder state =
        ClusterState.newBuilder().setLevel(1).addNodes(node(3)).addNodes(node(2));
    NodeRecord.Builder old = node(1).setLiveness(NodeRecord.Liveness.DOWN);
    assertThat(ClusterVersions.newestSupported(state.build())).isEqualTo(2);
    assertThat(ClusterVersions.newestSupported(state.clone().addNodes(old).build())).isEqualTo(1);
    assertThat(
            ClusterVersions.newestSupported(
                state.clone().addNodes(old.setDecommissioning(true)).build()))
        .isEqualTo(2);
  }

  @Test
  void aNodeOrClusterThatTellsNothingIsOfTheFirstLevel() {
    assertThat(ClusterVersions.of(ClusterState.getDefaultInstance())).isEqualTo(1);
    assertThat(ClusterVersions.reported(0, 0)).isEqualTo(new ClusterVersions(1, 1));
  }

  @Test
  void aRefusalSaysWhatToInstall() {
    ClusterVersions versions = new ClusterVersions(2, 3);
    assertThat(versions.refusal("it", 2)).isEmpty();
    assertThat(versions.refusal("it", 3)).isEmpty();
    assertThat(versions.refusal("it", 4).orElseThrow()).contains("too old", "newer release");
    assertThat(versions.refusal("it", 1).orElseThrow()).contains("too new", "upgrade finalize");
  }
}
