package io.halcyon.raftstorage.ratis.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SilentLeadersTest {
  private static final NodeId LEADER = new NodeId(1);
  private final SilentLeaders leaders = new SilentLeaders();

  @Test
  void aLeaderThatIsHeardWithinEachTimeoutIsNotSilent() {
    for (int i = 0; i < 3; i++) {
      leaders.onAppend(LEADER);
      assertThat(checkFor(1)).isEmpty();
    }
  }

  @Test
  void eachSilenceIsReportedAFewTimes() {
    for (int i = 0; i < 2; i++) {
      leaders.onAppend(LEADER);
      assertThat(checkFor(3)).hasSize(4).containsOnly(LEADER);
      assertThat(checkFor(5)).isEmpty();
    }
  }

  private List<NodeId> checkFor(int timeouts) {
    List<NodeId> silent = new ArrayList<>();
    for (int i = 0; i < timeouts * SilentLeaders.CHECKS_PER_TIMEOUT; i++) {
      silent.addAll(leaders.check());
    }
    return silent;
  }
}
