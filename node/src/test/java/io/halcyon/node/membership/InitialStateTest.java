package io.halcyon.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.node.testing.TestPlacement;
import io.halcyon.proto.internal.v1.HelloResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InitialStateTest {
  @ParameterizedTest
  @CsvSource({"1,1,0, 1,1", "3,3,0, 1,1", "5,5,0, 1,1", "6,3,0, 1,1", "3,3,6, 6,6", "6,3,2, 2,2"})
  void aClusterStartsWithTheChosenShardsOrOne(
      int nodes, int replication, int chosen, int shards, int minimum) {
    List<HelloResponse> members = Collections.nCopies(nodes, HelloResponse.getDefaultInstance());

    ClusterState state = InitialState.of("c", members, chosen, replication);

    assertThat(Set.copyOf(state.getRing().getShardsList())).hasSize(shards);
    assertThat(state.getSharding().getShardsMin()).isEqualTo(minimum);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 4, 5, 6, 7, 9})
  void aNewClusterMovesNoReplica(int nodes) {
    List<HelloResponse> members = Collections.nCopies(nodes, HelloResponse.getDefaultInstance());
    ClusterState.Builder state = InitialState.of("c", members, 0, 3).toBuilder();
    state.getNodesBuilderList().forEach(node -> node.setLiveness(NodeRecord.Liveness.ACTIVE));

    assertThat(TestPlacement.next(state.build(), Set.of(), true)).isEqualTo(state.build());
  }

  @ParameterizedTest
  @CsvSource({"1, 31", "3, 31", "4, 30", "5, 40"})
  void tooManyShardsAreRefusedWithTheNumberThatFits(int nodes, int fitting) {
    List<HelloResponse> members =
        Collections.nCopies(nodes, HelloResponse.newBuilder().setReplicasMax(32).build());

    assertThat(InitialState.refusal(members, fitting, 3)).isEmpty();
    assertThat(InitialState.refusal(members, 1024, 3).orElseThrow())
        .contains("holds " + fitting + ";");
  }
}
