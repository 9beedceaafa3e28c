package io.halcyon.node.watch;

import static io.halcyon.node.testing.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.node.testing.TestShard;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MessageSizeTest extends WatchFixture {
  private static final WatchedKeys SMALL = ALL.withMessageBytes(16 << 10);

  private static List<String> write(TestShard shard, int count, int bytes) {
    String value = "x".repeat(bytes);
    return IntStream.range(0, count)
        .mapToObj(i -> event(shard.write(1, put("k" + i, value)), "k" + i + "=" + value))
        .toList();
  }

  @Test
  void liveAndStoredChangesComeInMessagesOfTheRequestedSize() throws IOException {
    try (TestShard shard = start(1)) {
      long before = shard.write(1, put("before", "x")).timestamp();
      Received live = watch(shard, before, SMALL);
      List<String> written = write(shard, 20, 4 << 10);
      Received stored = watch(shard, before, SMALL);
      Received unasked = watch(shard, before, ALL.withMessageBytes(0));
      drive(shard);

      assertThat(List.of(live, stored, unasked))
          .allMatch(each -> each.events.equals(written))
          .extracting(each -> each.mostEventsInAMessage)
          .containsExactly(4, 4, 20);
    }
  }

  @Test
  void aWatchWithSmallMessagesHoldsASmallPage() throws IOException {
    try (TestShard shard = start(1)) {
      long before = shard.write(1, put("before", "x")).timestamp();
      final List<String> written = write(shard, 12, 256 << 10);
      Received received = watch(shard, before, SMALL);
      received.messagesMax = 1;
      drive(shard);
      assertThat(pool.bytes() / (256 << 10)).as("changes held").isEqualTo(4);

      received.messagesMax = Integer.MAX_VALUE;
      tick(shard);
      assertThat(received.events.equals(written)).isTrue();
    }
  }

  @Test
  void aMessageIsNeverLargerThanByDefault() {
    assertThat(IntStream.of(0, 2 << 20, (int) 0xFFFF_FFFFL))
        .allMatch(bytes -> ALL.withMessageBytes(bytes).messageBytes() == 1 << 20);
  }
}
