package io.halcyon.node.rebalance;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.testing.FakeClock;
import io.halcyon.node.rpc.GrpcPeers;
import io.halcyon.node.testing.TestShard;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.rpc.EventLoops;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the steps of a token move on a lagging replica. No shard serves the tokens until the
/// followed replica has applied their release.
class TokenStepsTest {
  private static final MoveTokensRequest FOLLOW =
      MoveTokensRequest.newBuilder()
          .setStep(MoveTokensRequest.Step.FOLLOW)
          .setMove(1)
          .setAttempt(1)
          .build();

  @TempDir Path directory;

  @Test
  void aReplicaThatIsBehindIsNotFollowedNorSaysThatLittleIsLeft() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3);
        EventLoops loops = EventLoops.start(1);
        GrpcPeers peers = new GrpcPeers(loops)) {
      var steps = new TokenSteps(peers, "n2", new FakeClock());
      var rest = FOLLOW.toBuilder().setStep(MoveTokensRequest.Step.READ).setTouched(true).build();
      steps.execute(shard.replica(2), FOLLOW);
      steps.execute(shard.replica(2), rest);

      shard.node(2).fallBehind();

      assertThatThrownBy(() -> steps.execute(shard.replica(2), rest))
          .hasMessageContaining("behind");
      assertThatThrownBy(() -> steps.execute(shard.replica(2), FOLLOW))
          .hasMessageContaining("behind");
    }
  }
}
