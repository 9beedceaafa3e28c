package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RaftConfigTest {
  @Test
  void aConfigurationThatContradictsItselfNamesTheKey() {
    var d = RaftConfig.DEFAULT;
    assertThatThrownBy(() ->
            new RaftConfig(
                d.electionTimeoutMin(),
                Duration.ofMillis(500),
                d.stepDownWait(),
                d.requestTimeout(),
                d.pauseMax(),
                d.entryBytesMax(),
                d.pendingEntriesMax(),
                d.pendingBytesMax(),
                d.segmentBytes(),
                d.cachedSegments(),
                d.cacheBytes(),
                d.flushEntries(),
                d.retainedEntries(),
                d.logBytesMax(),
                RaftConfig.DEFAULT.idlePurgeAfter(),
                RaftConfig.DEFAULT.applyTimeout()))
        .hasMessageContaining("node.raft.election-timeout-max");
  }
}
