package io.halcyon.rpc.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.proto.v1.RouterStatus;
import org.junit.jupiter.api.Test;

class UpgradeTest {
  private static final String NEW = "0.6.0-SNAPSHOT+1a2b3c4d";
  private static final String RELEASED = "0.5.0+12237ef0";

  private final ClusterState.Builder state = ClusterState.newBuilder().setLevel(22);
  private final RouterList.Builder routers = RouterList.newBuilder();

  @Test
  void everyOlderNodeAndRouterIsNamed() {
    node(NEW, 23);
    node(RELEASED, 22);
    node(RELEASED, 22).setLiveness(NodeRecord.Liveness.DOWN);
    node(RELEASED, 22).setLiveness(NodeRecord.Liveness.DOWN).setDecommissioning(true);
    routers.addRouters(Build.reported(RELEASED, 1, 22).router(1, "a:1"));
    routers.addRouters(RouterStatus.newBuilder().setId(2).setAddress("b:1"));

    assertThat(upgrade().oldServersRefusal().orElseThrow())
        .contains(
            ": n2 runs 0.5.0+12237ef0, n3 last ran 0.5.0+12237ef0, router a:1 runs 0.5.0+12237ef0, "
                + "router b:1 runs an unknown release.");
  }

  @Test
  void theNodesOfAClusterThatIsTooOldToRollAreNotToBeRestarted() {
    state.setLevel(17);
    node("0.3.0", 17);
    routers.addRouters(Build.reported(NEW, 22, 23).router(1, "a:1"));

    assertThat(upgrade().oldServersRefusal().orElseThrow())
        .endsWith("n1 runs 0.3.0. " + ClusterVersions.WAYS_FROM_OLD_VERSION);
  }

  @Test
  void versionsCompareAsNumbersAndCommitsDoNotCompare() {
    node("0.10.0+ffff", 23);
    node("0.10.0-SNAPSHOT+0000", 23);
    node("development", 23);
    assertThat(upgrade().old()).isEmpty();

    node("0.9.1", 23);
    assertThat(upgrade().old()).extracting(Upgrade.Server::name).containsExactly("n4");
  }

  @Test
  void aSilentNodePreventsOnlyARaise() {
    node(NEW, 23);
    routers.addSilentNodes(1);
    assertThat(upgrade().silentNodesRefusal().orElseThrow()).contains("n1 did not report");

    state.setLevel(23);
    assertThat(upgrade().silentNodesRefusal()).isEmpty();
  }

  private NodeRecord.Builder node(String release, int newest) {
    return state
        .addNodesBuilder()
        .setId(state.getNodesCount())
        .setLiveness(NodeRecord.Liveness.ACTIVE)
        .setRelease(release)
        .setNewestLevel(newest);
  }

  private Upgrade upgrade() {
    return new Upgrade(state.build(), routers.build());
  }
}
