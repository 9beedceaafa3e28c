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
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HotKeySamplerTest {
  private static final Ring RING = RingCodec.parse(TestShard.ring(TestShard.SHARD));

  private final FakeClock clock = new FakeClock();
  private final HotKeySampler hotKeySampler = new HotKeySampler(clock);

  private void ask(byte[] key) {
    hotKeySampler.recordRequest(key, 0, key.length);
  }

  @Test
  void theKeyThatMakesUpHalfOfTheRequestsIsNamedWithItsRate() {
    // 200,000 requests in 10 s; the sample is full, and covers the last ones.
    for (int i = 0; i < 100_000; i++) {
      ask(key("hot"));
      ask(key("cold" + i));
      clock.advance(Duration.ofNanos(100_000));
    }
    ReplicaLoad load = hotKeySampler.load(RING);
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
  void whatWasLongAgoDoesNotCount() {
    for (int i = 0; i < 10_000; i++) {
      ask(key("hot"));
    }
    clock.advance(Duration.ofMinutes(1));
    assertThat(hotKeySampler.load(RING)).isEqualTo(ReplicaLoad.getDefaultInstance());
  }

  @Test
  void longKeysAreCountedButNotNamed() {
    byte[] longKey = StoredKey.kv(new byte[1_000]);
    for (int i = 0; i < 10_000; i++) {
      ask(longKey);
    }
    assertThat(hotKeySampler.load(RING).getRate()).isPositive();
    assertThat(hotKeySampler.load(RING).getHotKeysList()).isEmpty();
  }
}
