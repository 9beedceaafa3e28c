package io.halcyon.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.output.Printer;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaCopy;
import io.halcyon.proto.v1.ReplicaMove;
import io.halcyon.proto.v1.ShardRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MoveReportTest {
  private static final ShardRecord SHARD =
      ShardRecord.newBuilder()
          .setId(2)
          .setMove(ReplicaMove.newBuilder().setFrom(4).setTo(1))
          .build();

  private static String json(@Nullable ReplicaCopy copy) {
    return Printer.json(new MoveReport(SHARD, copy, false).row(true));
  }

  @Test
  void aNodeThatIsDownIsNamed() {
    var cluster = GetClusterResponse.newBuilder();
    cluster.getStateBuilder().addNodesBuilder().setId(1).setLiveness(NodeRecord.Liveness.DOWN);

    assertThat(Printer.json(MoveReport.of(SHARD, cluster.build()).row(false)))
        .contains("waits for n1, which is down");
  }

  @Test
  void aCopyTellsHowLongItWillTakeAtItsPaceSoFar() {
    var copy = ReplicaCopy.newBuilder().setBytes(4000).setBytesCopied(1000).setElapsedMillis(5000);

    assertThat(json(copy.build())).contains("about 15 s left", "\"etaSeconds\":15");
  }

  @Test
  void withoutAPaceThereIsNoEstimate() {
    assertThat(json(ReplicaCopy.getDefaultInstance())).contains("waits for other copies");
    assertThat(json(ReplicaCopy.newBuilder().setElapsedMillis(0).build())).contains("begins");
    assertThat(json(null)).contains("is catching up", "\"etaSeconds\":null");
  }
}
