package io.halcyon.node.replica.state;

import static io.halcyon.node.testing.Requests.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.testing.TestShard;
import io.halcyon.proto.v1.ReplicaLoad;
import io.halcyon.proto.v1.VnodeLoad;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class LoadSamplerTest {
  private static final Ring RING = RingCodec.parse(TestShard.ring(TestShard.SHARD));

  private final FakeClock clock = new FakeClock();
  private final LoadSampler loadSampler = new LoadSampler(clock);

  private void ask(byte[] key) {
    loadSampler.recordKey(key, 0, key.length);
  }

  @Test
  void theKeyThatMakesUpHalfOfTheRequestsIsNamedWithItsRate() {
    // 200,000 requests in 10 s; the sample is full, and covers the last ones.
    for (int i = 0; i < 100_000; i++) {
      ask(key("hot"));
      ask(key("cold" + i));
      clock.advance(Duration.ofNanos(100_000));
    }
    ReplicaLoad load = loadSampler.load(RING);
    // Of 2,048 samples: five standard deviations.
    assertThat(load.getRate()).isCloseTo(20_000, within(3_000.0));
    assertThat(load.getHotKeysList())
        .singleElement()
        .satisfies(hot -> {
          assertThat(hot.getKey().toByteArray()).isEqualTo(key("hot"));
          assertThat(hot.getRate()).isCloseTo(10_000, within(2_500.0));
        });
    long vnode = RING.token(RING.entryOf(StoredKey.token(key("hot"))));
    assertThat(load.getVnodesList())
        .filteredOn(each -> each.getToken() == vnode)
        .singleElement()
        .extracting(VnodeLoad::getRate)
        .satisfies(rate -> assertThat(rate).isGreaterThan(7_500));
  }

  @Test
  void aRangeReadCountsAsOneRequestAndAnotherForEveryHundredRows() {
    for (int i = 0; i < 100_000; i++) {
      loadSampler.recordRange(key("a"), i % 4 == 0);
      loadSampler.recordRows(key("a"), 200);
      clock.advance(Duration.ofNanos(100_000));
    }
    ReplicaLoad load = loadSampler.load(RING);
    assertThat(load.getRangeRate()).isCloseTo(10_000, within(2_000.0));
    assertThat(load.getFanOutRate()).isCloseTo(2_500, within(1_000.0));
    assertThat(load.getRowRate()).isCloseTo(20_000, within(4_000.0));
    assertThat(load.getRate()).isEqualTo(load.getRangeRate() + load.getRowRate());
    assertThat(load.getVnodesList()).isEmpty();
  }

  @Test
  void keysRangesAndRowsOfAColocationGroupCountForItAndNeverAsFanOut() {
    byte[] row =
        ByteBuffer.allocate(16)
            .put(StoredKey.SQL)
            .putInt(StoredKey.firstColocatedStorageId(7))
            .array();
    for (int i = 0; i < 100_000; i++) {
      ask(key("spread" + i));
      ask(row);
      loadSampler.recordRange(row, true);
      loadSampler.recordRows(row, 100);
      clock.advance(Duration.ofNanos(100_000));
    }
    ReplicaLoad load = loadSampler.load(RING);
    assertThat(load.getFanOutRate()).isZero();
    assertThat(load.getColocationGroupsList())
        .singleElement()
        .satisfies(group -> {
          assertThat(group.getGroup()).isEqualTo(7);
          assertThat(group.getRate()).isCloseTo(30_000, within(5_000.0));
          assertThat(group.getKeyRate()).isCloseTo(10_000, within(3_000.0));
        });
  }

  @Test
  void everyLargePageCounts() {
    loadSampler.recordRows(key("a"), 90_000);
    assertThat(loadSampler.load(RING).getRate()).isEqualTo(30);
  }

  @Test
  void writesOfAHundredKeysAtOnceDoNotCount() {
    for (int i = 0; i < 100; i++) {
      loadSampler.recordWrites(Collections.nCopies(100, key("a")), Function.identity());
    }
    assertThat(loadSampler.load(RING).getRate()).isZero();
    for (int i = 0; i < 100; i++) {
      loadSampler.recordWrites(Collections.nCopies(99, key("a")), Function.identity());
    }
    assertThat(loadSampler.load(RING).getRate()).isPositive();
  }

  @Test
  void whatWasLongAgoDoesNotCount() {
    for (int i = 0; i < 10_000; i++) {
      ask(key("hot"));
    }
    clock.advance(Duration.ofMinutes(1));
    assertThat(loadSampler.load(RING)).isEqualTo(ReplicaLoad.getDefaultInstance());
  }

  @Test
  void longKeysAreCountedButNotNamed() {
    byte[] longKey = StoredKey.kv(new byte[1_000]);
    for (int i = 0; i < 10_000; i++) {
      ask(longKey);
    }
    assertThat(loadSampler.load(RING).getRate()).isPositive();
    assertThat(loadSampler.load(RING).getHotKeysList()).isEmpty();
  }
}
