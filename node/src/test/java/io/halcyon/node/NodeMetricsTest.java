package io.halcyon.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.StorageConfig;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {
  private static final ShardId GONE = new ShardId(3);
  private static final ShardId KEPT = new ShardId(4);

  @Test
  void metersEndWithTheirReplica() {
    try (var storage = StorageEnvironment.open(StorageConfig.DEFAULT);
        var metrics = new NodeMetrics()) {
      metrics.watch(storage);
      open(metrics, GONE);
      open(metrics, KEPT);

      metrics.retainOnly(KEPT::equals);
      metrics.replica(GONE).stopped(); // a report that comes late

      assertThat(metrics.scrape())
          .contains("halcyon_replica_failed{shard=\"4\"}", "halcyon_storage_sst_bytes{shard=\"4\"}")
          .doesNotContain("shard=\"3\"", "shard=\"s");
      assertThat(metrics.logSyncs().count()).as("a total, which must not fall").isEqualTo(2);

      open(metrics, GONE);
      assertThat(metrics.scrape()).contains("halcyon_replica_failed{shard=\"3\"} 0");
    }
  }

  private static void open(NodeMetrics metrics, ShardId shard) {
    metrics.register(shard).synced(1_000);
    metrics.watch(shard, () -> null);
  }
}
