package io.halcyon.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShrinkCommandTest {
  private static final ClusterState STATE =
      ClusterState.newBuilder()
          .addNodes(NodeRecord.newBuilder().setId(1).setRpcAddress("a.west:7410"))
          .addNodes(NodeRecord.newBuilder().setId(2).setRpcAddress("b.west:7410"))
          .addNodes(NodeRecord.newBuilder().setId(3).setRpcAddress("a.east:7410"))
          .build();
  private static final List<String> KEEP = List.of("a.west:7410");

  @Test
  void nodesOutsideTheSuffixStay() {
    assertThat(ShrinkCommand.leaving(STATE, ".west:7410", KEEP)).containsExactly(2L);
    assertThat(ShrinkCommand.leaving(STATE, "", KEEP)).containsExactly(2L, 3L);
  }

  @Test
  void aSuffixWithoutNodesIsRefused() {
    assertThatThrownBy(() -> ShrinkCommand.leaving(STATE, ".north:7410", KEEP))
        .hasMessageContaining("no node has an address that ends with .north:7410");
  }

  @Test
  void anIpv6NodeIsKeptHoweverItsAddressIsSpelled() {
    ClusterState state =
        STATE.toBuilder()
            .addNodes(NodeRecord.newBuilder().setId(4).setRpcAddress("[2001:db8::1]:7410"))
            .build();
    assertThat(ShrinkCommand.leaving(state, "", List.of("[2001:DB8:0::01]:7410")))
        .containsExactly(1L, 2L, 3L);
  }
}
