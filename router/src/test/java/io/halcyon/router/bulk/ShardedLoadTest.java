package io.halcyon.router.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.router.fake.Harness;
import io.halcyon.sql.storage.KeyLoad;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShardedLoadTest {
  private static final byte[] VALUE = new byte[16 << 10];

  @ParameterizedTest
  @ValueSource(ints = {70, 90, 110, 130})
  void aLoadThatLearnsOfANewShardAsItEndsHasAllItsKeys(int keys) {
    loadsAll(keys, keys);
  }

  @Test
  void aLongLoadOutlastsManyChangesOfTheRing() {
    loadsAll(3_000, 500);
  }

  private static void loadsAll(int keys, int keysPerNewShard) {
    try (Harness harness = new Harness(3, 2);
        KeyLoad load =
            new BulkAccess(harness.dispatcher, SystemClock.INSTANCE).load(() -> Long.MAX_VALUE)) {
      for (int i = 0; i < keys; i++) {
        if (i % keysPerNewShard == 0) {
          harness.cluster.addShard(3 + i / keysPerNewShard);
        }
        load.put(Harness.key("k" + i), VALUE);
      }
      load.finish();
      assertThat(harness.cluster.changes(0))
          .map(change -> change.getKey())
          .hasSize(keys)
          .doesNotHaveDuplicates();
    }
  }
}
