package io.halcyon.router.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.wire.PairWriter;
import io.halcyon.proto.internal.v1.ShardLoadRequest;
import io.halcyon.router.fake.Harness;
import io.halcyon.sql.storage.KeyLoad;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

  @ParameterizedTest
  @CsvSource({"0, 0", "4, 3", "64, 3"})
  void batchesAreIngestedIfMemoryAllows(long mebibytes, int files) {
    try (Harness harness = new Harness(3, 1)) {
      Set<ShardLoadRequest> sent = ConcurrentHashMap.newKeySet();
      harness.cluster.beforeLoad = sent::add;
      BulkAccess bulk = access(harness, mebibytes);
      try (KeyLoad abandoned = bulk.load(() -> Long.MAX_VALUE)) {
        put(abandoned, 20);
      }
      try (KeyLoad load = bulk.load(() -> Long.MAX_VALUE)) {
        put(load, 300);
        load.finish();
      }

      assertThat(sent.stream().filter(ShardLoadRequest::getIngest).count()).isEqualTo(files);
      assertThat(sent).map(ShardLoadRequest::getSerializedSize).allMatch(size -> size < 2 << 20);
    }
  }

  /// A batch counts twice, and without a pool a load may reserve 16 MiB.
  @ParameterizedTest
  @CsvSource({"1024, 0, 8, 0", "32, 32, 16, 80"})
  void manyShardsShareTheMemoryOfALoad(int shards, long pool, long heldMax, int ingestedPercent) {
    try (Harness harness = new Harness(3, shards);
        KeyLoad load = access(harness, pool).load(() -> Long.MAX_VALUE)) {
      AtomicLong arrived = new AtomicLong();
      AtomicLong ingested = new AtomicLong();
      harness.cluster.beforeLoad =
          batch -> {
            arrived.addAndGet(batch.getPairs().size());
            ingested.addAndGet(batch.getIngest() ? batch.getPairs().size() : 0);
          };
      long put = 0;
      long held = 0;
      for (int i = 0; put < (2 * heldMax) << 20; i++) {
        byte[] key = Harness.key("k" + i);
        load.put(key, VALUE);
        put += PairWriter.HEADER_BYTES + key.length + VALUE.length;
        held = Math.max(held, put - arrived.get());
      }
      load.finish();

      assertThat(held).isLessThanOrEqualTo(heldMax << 20);
      assertThat(arrived).hasValue(put);
      assertThat(100 * ingested.get() / put).isGreaterThanOrEqualTo(ingestedPercent);
    }
  }

  @Test
  void aBatchThatASplitLeavesInDoubtIsSentAgain() {
    try (Harness harness = new Harness(3, 1);
        KeyLoad load = access(harness, 64).load(() -> Long.MAX_VALUE)) {
      harness.cluster.beforeLoad =
          _ -> {
            harness.cluster.beforeLoad = _ -> {};
            harness.cluster.addShard(2);
            throw new HalcyonException(new Failure.Ambiguous("the participant has ended"));
          };
      put(load, 300);
      load.finish();

      assertThat(harness.cluster.changes(0).stream().map(change -> change.getKey()).distinct())
          .hasSize(300);
    }
  }

  private static BulkAccess access(Harness harness, long mebibytes) {
    harness.view.accept(harness.cluster.state());
    return new BulkAccess(harness.dispatcher, SystemClock.INSTANCE, mebibytes << 20);
  }

  private static void put(KeyLoad load, int keys) {
    for (int i = 0; i < keys; i++) {
      load.put(Harness.key("k" + i), VALUE);
    }
  }

  private static void loadsAll(int keys, int keysPerNewShard) {
    try (Harness harness = new Harness(3, 2);
        KeyLoad load =
            new BulkAccess(harness.dispatcher, SystemClock.INSTANCE, 0)
                .load(() -> Long.MAX_VALUE)) {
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
