package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  /// Release 0.1.0 had 14 settings and 0.2.0 had 15. `NodeConfig` exposes them to programs.
  @ParameterizedTest
  @ValueSource(ints = {14, 15})
  void theConstructorOfEachReleaseDefaultsTheLaterSettings(int count) throws Exception {
    RecordComponent[] settings = Arrays.copyOf(RaftConfig.class.getRecordComponents(), count);
    var types = new Class<?>[count];
    var values = new Object[count];
    for (int i = 0; i < count; i++) {
      types[i] = settings[i].getType();
      values[i] = settings[i].getAccessor().invoke(RaftConfig.DEFAULT);
    }

    assertThat(RaftConfig.class.getConstructor(types).newInstance(values))
        .isEqualTo(RaftConfig.DEFAULT);
  }
}
