package io.halcyon.node.watch;

import static io.halcyon.node.testing.Requests.ingest;
import static io.halcyon.node.testing.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.TestShard;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class LoadWatchTest extends WatchFixture {
  @Test
  void loadedKeysAreToldOnceAndInOrder() throws IOException {
    try (TestShard shard = start(3)) {
      shard.elapse(1_500); // until the physical clock has passed the term's low-water mark
      Received received = watch(shard, 0);
      tick(shard);
      Answer before = shard.write(1, put("x", "1"));
      long at = shard.write(1, ingest(false, "v", "b", "a")).result().getBatch().getTimestamp();
      Answer after = shard.write(1, put("a", "2"));
      for (int i = 0; i < 10; i++) {
        shard.elapse(100);
        tick(shard);
      }

      assertThat(received.events)
          .containsExactly(event(before, "x=1"), at + " a=v", at + " b=v", event(after, "a=2"));
    }
  }
}
