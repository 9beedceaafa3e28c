package io.halcyon.rpc.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.halcyon.proto.internal.v1.RelayedAnswer;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.proto.v1.RouterStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpgradeTest {
  private static final String NEW = "0.3.0-SNAPSHOT+1a2b3c4d";
  private static final String RELEASED = "0.1.0-SNAPSHOT";

  private final ClusterState.Builder state = ClusterState.newBuilder().setLevel(10);
  private final RouterList.Builder routers = RouterList.newBuilder();

  @Test
  void theReleasesThatReportOneNameDifferInTheirClusterVersions() {
    assertThat(Build.reported(RELEASED, 1, 10).label()).isEqualTo("0.1.0+746411f9");
    assertThat(Build.reported(RELEASED, 1, 15).label()).isEqualTo("0.2.0+2bc8f801");
    assertThat(Build.reported(RELEASED, 1, 12).label()).isEqualTo(RELEASED);
    assertThat(Build.reported(NEW, 1, 15))
        .isEqualTo(new Build("0.3.0-SNAPSHOT", "1a2b3c4d", new ClusterVersions(1, 15)));
  }

  @Test
  void everyOlderNodeAndRouterIsNamed() {
    node(NEW, 15);
    node(RELEASED, 15);
    node(RELEASED, 10).setLiveness(NodeRecord.Liveness.DOWN);
    node(RELEASED, 10).setLiveness(NodeRecord.Liveness.DOWN).setDecommissioning(true);
    routers.addRouters(Build.RELEASE_0_2.router(1, "a:1"));
    routers.addRouters(RouterStatus.newBuilder().setId(2).setAddress("b:1"));

    assertThat(upgrade().oldServersRefusal().orElseThrow())
        .contains(
            ": n2 runs 0.2.0+2bc8f801, n3 runs 0.1.0+746411f9, router a:1 runs 0.2.0+2bc8f801, "
                + "router b:1 runs an unknown release.");
  }

  @Test
  void versionsCompareAsNumbersAndCommitsDoNotCompare() {
    node("0.10.0+ffff", 15);
    node("0.10.0-SNAPSHOT+0000", 15);
    node("development", 15);
    assertThat(upgrade().old()).isEmpty();

    node("0.9.1", 15);
    assertThat(upgrade().old()).extracting(Upgrade.Server::name).containsExactly("n4");
  }

  @Test
  void aSilentNodePreventsOnlyARaise() {
    node(NEW, 15);
    routers.addSilentNodes(1);
    assertThat(upgrade().silentNodesRefusal().orElseThrow()).contains("n1 did not report");

    state.setLevel(15);
    assertThat(upgrade().silentNodesRefusal()).isEmpty();
  }

  @Test
  void routersThatReportNoReleaseAreRecognizedByTheirResponse() {
    node(NEW, 15);

    assertThat(
            discovered(
                response(1, "a:1").setNumber(7).setAnswer(ByteString.EMPTY),
                response(1, "a:1"),
                response(2, "b:1").setNumber(7),
                response(3, "c:1")))
        .extracting(RouterStatus::getAddress, RouterStatus::getRelease)
        .containsExactly(
            tuple("a:1", "0.2.0+2bc8f801"), tuple("b:1", "0.1.0+746411f9"), tuple("c:1", ""));
  }

  @Test
  void aWatcherIsARouterOfItsOwnOnlyIfNoListedProcessExplainsIt() {
    node(NEW, 15);
    var attending = response(1, "10.0.0.2:7400").setNumber(7);
    var byName = response(2, "router-b:7400").setNumber(7);
    assertThat(discovered(attending, response(0, "10.0.0.1"), response(0, "10.0.0.2")))
        .extracting(RouterStatus::getAddress)
        .containsExactly("10.0.0.1", "10.0.0.2:7400");
    assertThat(discovered(byName, response(0, "10.0.0.3"))).hasSize(1);

    node(RELEASED, 10);
    assertThat(discovered(response(0, "10.0.0.1"))).isEmpty();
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

  private static RelayedAnswer.Builder response(long id, String address) {
    return RelayedAnswer.newBuilder()
        .setRouter(RouterName.newBuilder().setId(id).setAddress(address));
  }

  private List<RouterStatus> discovered(RelayedAnswer.Builder... responses) {
    return RouterDiscovery.routers(
        state.build(), List.of(responses).stream().map(RelayedAnswer.Builder::build).toList());
  }
}
