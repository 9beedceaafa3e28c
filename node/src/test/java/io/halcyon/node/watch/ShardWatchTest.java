package io.halcyon.node.watch;

import static io.halcyon.node.testing.Requests.batch;
import static io.halcyon.node.testing.Requests.delete;
import static io.halcyon.node.testing.Requests.put;
import static io.halcyon.node.testing.Requests.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.TestNode;
import io.halcyon.node.testing.TestShard;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShardWatchTest extends WatchFixture {
  @Test
  void changesArriveOnceAndInOrder() throws IOException {
    try (TestShard shard = start(3)) {
      shard.write(1, put("before", "x"));
      Received received = watch(shard, 0);
      Answer a = shard.write(1, put("a", "1"));
      Answer b = shard.write(1, put("b", "2"));
      Answer gone = shard.write(1, delete("a"));
      shard.write(1, delete("a"));
      drive(shard);
      assertThat(received.events)
          .containsExactly(event(a, "a=1"), event(b, "b=2"), event(gone, "a deleted"));
      int messages = received.messages;
      tick(shard);
      tick(shard);
      assertThat(received.events).hasSize(3);
      assertThat(received.messages).isLessThanOrEqualTo(messages + 2);
    }
  }

  @Test
  void aWatchResumesFromHistory() throws IOException {
    try (TestShard shard = start(1)) {
      Answer first = shard.write(1, put("a", "1"));
      Answer second = shard.write(1, put("a", "2"));
      Answer third = shard.write(1, delete("a"));
      Received received = watch(shard, first.timestamp());
      drive(shard);
      assertThat(received.events).containsExactly(event(second, "a=2"), event(third, "a deleted"));
      Received resumed = watch(shard, received.resolved);
      Answer fourth = shard.write(1, put("a", "4"));
      drive(shard);
      assertThat(resumed.events).containsExactly(event(fourth, "a=4"));
    }
  }

  @Test
  void aFeedTellsWhatWasReplacedLiveAndFromHistory() throws IOException {
    try (TestShard shard = start(1)) {
      long before = shard.write(1, put("x", "1")).timestamp();
      Received live = feed(shard, before, "a", "b");
      shard.write(1, put("a1", "1"));
      shard.write(1, put("b1", "1"));
      shard.write(1, put("aa", "1"));
      shard.write(1, put("c", "1"));
      shard.write(1, put("a1", "2"));
      shard.write(1, delete("b1"));
      drive(shard);
      Received stored = feed(shard, before, "a", "b");
      drive(shard);
      assertThat(live.told)
          .extracting(event ->
              event.getKey().substring(1).toStringUtf8()
                  + (event.hasReplaced() ? " replaced " + event.getReplaced().toStringUtf8() : ""))
          .containsExactly("a1", "b1", "aa", "a1 replaced 1", "b1 replaced 1");
      assertThat(stored.told).isEqualTo(live.told);
    }
  }

  @Test
  void idlePrefixesDoNotShrinkThePagesOfAFeed() throws IOException {
    try (TestShard shard = start(1)) {
      long before = shard.write(1, put("x", "1")).timestamp();
      IntStream.range(0, 30).forEach(i -> shard.write(1, put("a", "v" + i)));
      String[] many =
          IntStream.range(0, 1_000)
              .mapToObj(i -> i == 0 ? "a" : "b%03d".formatted(i))
              .toArray(String[]::new);

      Received ofOne = feed(shard, before, "a");
      Received ofMany = feed(shard, before, many);
      drive(shard);

      assertThat(ofMany.told).hasSize(30).isEqualTo(ofOne.told);
      assertThat(ofMany.messages).isEqualTo(ofOne.messages);
    }
  }

  @Test
  void aLargeBatchComesInPartsInTheOrderOfItsKeys() throws IOException {
    try (TestShard shard = start(1)) {
      String large = "x".repeat(400 << 10);
      long before = shard.write(1, put("x", "1")).timestamp();
      Received live = watch(shard, before);
      shard.write(
          1,
          batch(
              write("e", large),
              write("a", large),
              write("d", large),
              write("c", large),
              write("b", large)));
      shard.write(1, put("f", "1"));
      drive(shard);
      assertThat(live.told)
          .extracting(event -> event.getKey().substring(1).toStringUtf8())
          .containsExactly("a", "b", "c", "d", "e", "f");
      // Two of the batch, and one of the next page.
      assertThat(live.messages).isEqualTo(3);
      assertThat(live.resolved).isGreaterThanOrEqualTo(live.told.getLast().getTimestamp());
    }
  }

  @Test
  void aWatchOfOneKeySeesOnlyThat() throws IOException {
    try (TestShard shard = start(1)) {
      byte[] key = io.halcyon.node.testing.Requests.key("k");
      Received received = new Received();
      TestNode node = shard.node(1);
      var _ = watches.watch(node.replica(), node.floor(), WatchedKeys.key(key, 1), 0, received);
      shard.write(1, put("j", "1"));
      Answer k = shard.write(1, put("k", "1"));
      shard.write(1, put("kk", "1"));
      drive(shard);
      assertThat(received.events).containsExactly(event(k, "k=1"));
    }
  }

  @Test
  void nothingIsShownBeforeTheFloorHasPassed() throws IOException {
    try (TestShard shard = start(3)) {
      Received received = watch(shard, 0);
      shard.node(3).silent(true);
      shard.pass(10);
      Answer write = shard.write(1, put("a", "1"));
      drive(shard);
      tick(shard);
      assertThat(received.events).isEmpty();
      shard.node(3).clock().merge(shard.node(1).clock().peek());
      shard.node(1).floor().onClockReading(shard.node(3).id(), shard.node(3).clock().tick());
      drive(shard);
      assertThat(received.events).containsExactly(event(write, "a=1"));
    }
  }

  @Test
  void nothingIsResolvedThatIsUnderEvaluationOrInFlight() throws IOException {
    try (TestShard shard = start(3)) {
      Received received = watch(shard, 0);
      Answer first = shard.submit(1, put("a", "1"));
      shard.evaluate();
      Answer second = shard.submit(1, put("b", "1"));
      shard.evaluate();
      shard.pass(5);
      shard.node(1).clock().tick();
      watches.tick();
      background.forEach(Runnable::run);
      background.clear();
      long resolved = received.resolved;
      drive(shard);
      assertThat(resolved).isLessThan(first.timestamp());
      assertThat(received.events).containsExactly(event(first, "a=1"), event(second, "b=1"));
    }
  }

  @Test
  void aDeposedLeaderResolvesNothingThatItsSuccessorMayHaveWritten() throws IOException {
    try (TestShard shard = start(3)) {
      Received received = watch(shard, 0);
      shard.write(1, put("a", "1"));
      drive(shard);
      shard.partition(1);
      shard.lead(2);
      shard.pass(10_000);
      Answer write = shard.write(2, put("b", "1"));
      shard.node(1).clock().tick();
      shard.gossip();
      tick(shard);
      assertThat(shard.replica(1).isLeading()).isTrue();
      assertThat(write.timestamp()).isGreaterThan(received.resolved);
      shard.heal();
      tick(shard);
      assertThat(received.failure).isInstanceOf(Failure.NotLeader.class);
      assertThat(received.events).hasSize(1);
    }
  }

  @Test
  void anIdleShardStillMakesProgress() throws IOException {
    try (TestShard shard = start(3)) {
      Received received = watch(shard, 0);
      shard.write(1, put("a", "1"));
      shard.pass(60_000);
      shard.node(1).clock().tick();
      shard.gossip();
      tick(shard);
      tick(shard);
      assertThat(HlcTimestamp.millisOf(received.resolved)).isEqualTo(shard.node(1).time().millis());
    }
  }

  @Test
  void aWatchEndsWithItsTerm() throws IOException {
    try (TestShard shard = start(3)) {
      Received lost = watch(shard, 0);
      shard.lead(2);
      tick(shard);
      assertThat(lost.failure)
          .isEqualTo(new Failure.NotLeader(TestShard.SHARD, shard.node(2).id()));
      Received elsewhere = watch(shard, 0);
      assertThat(elsewhere.failure).isInstanceOf(Failure.NotLeader.class);
      shard.lead(1);
      Received regained = watch(shard, 0);
      shard.lead(2);
      shard.lead(1);
      tick(shard);
      assertThat(regained.failure).isInstanceOf(Failure.NotLeader.class);
    }
  }

  @Test
  void aSlowReceiverFallsBackToHistory() throws IOException {
    try (TestShard shard = start(1)) {
      Received received = watch(shard, 0);
      received.ready = false;
      List<String> expected = new ArrayList<>();
      String value = "v".repeat(700_000);
      for (int i = 0; i < 30; i++) {
        expected.add(event(shard.write(1, put("k" + i, value)), "k" + i + "=" + value));
      }
      drive(shard);
      assertThat(received.events).isEmpty();
      received.ready = true;
      expected.add(event(shard.write(1, put("last", "1")), "last=1"));
      drive(shard);
      assertThat(received.events.equals(expected)).isTrue();
      assertThat(received.messages).isGreaterThan(3);
    }
  }

  @Test
  void manyChangesFallBackToHistoryToo() throws IOException {
    try (TestShard shard = start(1)) {
      Received received = watch(shard, 0);
      received.ready = false;
      for (int i = 0; i < 12_000; i++) {
        shard.submit(1, put("k" + i % 500, "v" + i));
      }
      shard.settle();
      received.ready = true;
      tick(shard);
      assertThat(received.events).hasSize(12_000).doesNotHaveDuplicates();
      assertThat(received.events)
          .filteredOn(event -> event.contains(" k499="))
          .last()
          .asString()
          .endsWith("=v11999");
    }
  }

  @Test
  void whatWasCollectedCannotBeResumedFrom() throws IOException {
    try (TestShard shard = start(1)) {
      Answer old = shard.write(1, put("a", "1"));
      shard.write(1, put("a", "2"));
      shard.pass(3_600_000);
      shard
          .node(1)
          .store()
          .gc()
          .collectGarbage(HlcTimestamp.packMillis(shard.node(1).time().millis() - 1_000), 0);
      Received received = watch(shard, old.timestamp());
      drive(shard);
      assertThat(received.failure).isInstanceOf(Failure.OutOfRange.class);
    }
  }

  @Test
  void oneTenantGetsNineTenthsOfTheWatches() throws IOException {
    try (TestShard shard = start(1)) {
      for (int i = 0; i < 900; i++) {
        assertThat(watch(shard, 0).failure).isNull();
      }
      assertThat(watch(shard, 0).failure).isInstanceOf(Failure.Overloaded.class);
    }
  }

  /// No gap, no duplicate, whatever is in flight when the watch begins, advances or resumes.
  @SeededTest(runs = 6)
  void everyChangeArrivesExactlyOnce(RandomGenerator random) throws IOException {
    TreeMap<Long, Integer> changes = new TreeMap<>();
    try (TestShard shard = start(random.nextBoolean() ? 1 : 3)) {
      List<Answer> writes = new ArrayList<>();
      List<Answer> batches = new ArrayList<>();
      List<Received> received = new ArrayList<>();
      received.add(watch(shard, 1));
      for (int i = 0; i < 200; i++) {
        switch (random.nextInt(9)) {
          case 0, 1 -> writes.add(shard.submit(1, put("k" + random.nextInt(5), "v" + i)));
          case 2 -> batches.add(shard.submit(1, batch(write("k0", "b" + i), write("k1", "c"))));
          case 3 -> shard.evaluate();
          case 4 -> shard.log().step();
          case 5 -> shard.pass(random.nextInt(5));
          case 6 -> {
            if (!background.isEmpty()) {
              background.poll().run();
            }
          }
          case 7 -> received.getLast().ready = random.nextBoolean();
          default -> {
            if (random.nextInt(4) == 0) {
              // Breaks and resumes.
              received.getLast().ready = false;
              received.add(watch(shard, received.getLast().resolved));
            } else {
              watches.tick();
            }
          }
        }
      }
      received.getLast().ready = true;
      drive(shard);
      // One last change carries everything before it.
      writes.add(shard.write(1, put("last", "1")));
      tick(shard);
      writes.forEach(answer -> changes.merge(answer.timestamp(), 1, Integer::sum));
      batches.forEach(
          answer -> changes.merge(answer.result().getBatch().getTimestamp(), 2, Integer::sum));
      TreeMap<Long, Integer> seen = new TreeMap<>();
      received.forEach(part -> {
        assertThat(part.failure).isNull();
        part.events.forEach(event ->
            seen.merge(Long.parseLong(event.substring(0, event.indexOf(' '))), 1, Integer::sum));
      });
      assertThat(seen).isEqualTo(changes);
    }
  }
}
