package io.halcyon.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.tenant.Tenant;
import io.halcyon.node.testing.TestShard;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class TenantWatchesTest extends WatchFixture {
  private int fill(TestShard shard, int database, int role, boolean administrator) {
    WatchedKeys keys =
        ALL.withWatcher(new WatchedKeys.Watcher(new Tenant(database, role), administrator));
    int opened = 0;
    while (watch(shard, 0, keys).failure == null) {
      opened++;
    }
    return opened;
  }

  @Test
  void aTenantThatWatchesThroughManyRoutersLeavesRoomForOthers() throws IOException {
    try (TestShard shard = start(1)) {
      assertThat(
              List.of(
                  fill(shard, 1, 1, false),
                  fill(shard, 1, 2, false),
                  fill(shard, 2, 3, false),
                  fill(shard, 1, 4, true)))
          .containsExactly(900, 25, 37, 31);
    }
  }
}
