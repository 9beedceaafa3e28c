package io.halcyon.node.watch;

import static io.halcyon.node.testing.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.node.testing.TestShard;
import io.halcyon.node.testing.Transactions;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LargeChangesTest extends WatchFixture {
  private static final String LARGE = "x".repeat(600_000);

  private static List<String> write(TestShard shard, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> event(shard.write(1, put("k" + i, LARGE)), "k" + i + "=" + LARGE))
        .toList();
  }

  @Test
  void withoutRoomWatchesWaitAndThenTellAllOnce() throws IOException {
    try (TestShard shard = start(1)) {
      List<Received> watchers = Stream.generate(() -> watch(shard, 0)).limit(3).toList();
      drive(shard);
      List<String> written;
      try (MessageReservation others = pool.newReservation()) {
        others.forceReserve(pool.bytesMax());
        // More than the node keeps: the first ones come from the store.
        written = write(shard, 10);
        tick(shard);
        assertThat(watchers).allMatch(each -> each.events.isEmpty());
      }

      for (int turn = 0; turn < watchers.size(); turn++) {
        timer.pass(0);
        drive(shard);
      }

      assertThat(watchers).allMatch(each -> each.events.equals(written));
      assertThat(pool.bytes()).isZero();
    }
  }

  @Test
  void aWatchThatIsNotReadEndsWhenOthersNeedItsPage() throws IOException {
    try (TestShard shard = start(1)) {
      long before = shard.write(1, put("before", "x")).timestamp();
      final List<String> written = write(shard, 10);
      Received stalled = watch(shard, before);
      stalled.messagesMax = 1;
      drive(shard);
      Received reading = watch(shard, before);
      drive(shard);
      assertThat(reading.events).isEmpty();

      timer.pass(6_000);
      drive(shard);

      assertThat(stalled.failure).isInstanceOf(Failure.Unavailable.class);
      assertThat(reading.events.equals(written)).isTrue();
    }
  }

  @Test
  void aLargeCommitIsReadInSlicesAndToldInKeyOrder() throws IOException {
    try (TestShard shard = start(1)) {
      shard.elapse(1_500);
      long before = shard.write(1, put("before", "x")).timestamp();
      TxnRef txn = Transactions.txn("elsewhere");
      List<String> keys = IntStream.range(10, 30).mapToObj(i -> (i < 28 ? "k" : "m") + i).toList();
      long at = 0;
      for (String key : keys) {
        var prepare = Transactions.prepare(txn, Transactions.set(key, LARGE));
        at = Math.max(at, shard.transact(1, prepare).as(Response.Prepared.class).at());
      }
      List<String> expected = new ArrayList<>();
      for (String key : keys) {
        shard.transact(1, Transactions.resolve(txn, new TxnOutcome.Committed(at), key));
        expected.add(at + " " + key + "=" + LARGE);
      }
      expected.add(event(shard.write(1, put("k10", "later")), "k10=later"));

      Received received = feed(shard, before, "m", "k");
      received.messagesMax = 3;
      for (int i = 0; i < 3; i++) {
        shard.elapse(500);
        tick(shard);
      }
      assertThat(pool.bytes()).isLessThan(4 << 20);
      received.messagesMax = Integer.MAX_VALUE;
      tick(shard);

      assertThat(received.events.size()).isEqualTo(expected.size());
      assertThat(received.events.equals(expected)).isTrue();
      assertThat(received.mostEventsInAMessage).isEqualTo(2);

      Received small = watch(shard, before, ALL.withMessageBytes(16 << 10));
      tick(shard);
      assertThat(small.events.equals(expected)).isTrue();
      assertThat(small.mostEventsInAMessage).isEqualTo(1);
    }
  }
}
