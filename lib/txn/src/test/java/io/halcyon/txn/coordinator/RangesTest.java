package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.get;
import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.coordinator.TestCommands.rows;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests reads of several ranges in one command.
class RangesTest {
  private static final int ALL = Integer.MAX_VALUE;

  private final FakeCluster cluster = new FakeCluster();

  private static Span span(String start, String end) {
    return new Span(Key.of(start), Key.of(end));
  }

  private static TxnCommand.Ranges ranges(int limit, int each, boolean reverse, Span... spans) {
    return new TxnCommand.Ranges(List.of(spans), limit, each, reverse, false);
  }

  private void put10(String shard) {
    for (int i = 0; i < 10; i++) {
      cluster.put(shard + i, "x");
    }
  }

  @Test
  void eachShardIsAskedOnceForAllOfItsRanges() {
    put10("a");
    put10("b");
    Session txn = cluster.begin(Isolation.SERIALIZABLE);

    assertThat(
            rows(
                txn.say(
                    ranges(
                        100,
                        ALL,
                        false,
                        span("a1", "a3"),
                        span("a5", "a51"),
                        span("a8", "a9"),
                        span("b0", "b2")))))
        .containsExactly("a1=x", "a2=x", "a5=x", "a8=x", "b0=x", "b1=x");
    assertThat(txn.sent(Request.Read.class)).isEqualTo(2);
  }

  @Test
  void theFirstRowsOfEachRangeAreThoseUnderOwnWrites() {
    put10("a");
    put10("b");
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(new TxnCommand.Put(Key.of("a9"), null));
    txn.say(new TxnCommand.Put(Key.of("a8"), null));
    txn.say(put("b95", "own"));

    assertThat(rows(txn.say(ranges(100, 2, true, span("b5", "b99"), span("a5", "a99")))))
        .containsExactly("b95=own", "b9=x", "a7=x", "a6=x");
  }

  /// Reads the first two rows of each of two ranges, lets another transaction write a key, and
  /// commits.
  private @Nullable TxnResult commitAfter(String written) {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(ranges(100, 2, false, span("a0", "a4"), span("a5", "a9")));
    txn.say(put("c1", "x"));
    cluster.put(written, "new");
    // This later read of the written key pushes the commit timestamp above it.
    cluster.begin(Isolation.SERIALIZABLE).say(get("a1", "c1"));
    return txn.say(commit());
  }

  @Test
  void whatWasReadMustNotChangeAndWhatWasLeftMay() {
    put10("a");

    assertThat(commitAfter("a7")).isInstanceOf(TxnResult.Committed.class);
    assertThat(commitAfter("a3")).isInstanceOf(TxnResult.Committed.class);
    assertThat(commitAfter("a55")).isInstanceOf(TxnResult.MustRestart.class);
    assertThat(commitAfter("a1")).isInstanceOf(TxnResult.MustRestart.class);
  }

  @SeededTest(runs = 300)
  void theyHaveTheRowsThatTheyHaveOneByOne(RandomGenerator random) {
    for (int i = random.nextInt(40); i > 0; i--) {
      cluster.put(key(random), "x" + i);
    }
    Session txn = cluster.begin(Isolation.SNAPSHOT);
    for (int i = random.nextInt(10); i > 0; i--) {
      if (random.nextInt(3) == 0) {
        txn.spill();
      }
      Key key = Key.of(key(random));
      txn.say(random.nextBoolean() ? put(key.toString(), "own") : new TxnCommand.Put(key, null));
    }
    boolean reverse = random.nextBoolean();
    int each = random.nextBoolean() ? ALL : random.nextInt(1, 4);
    List<Span> left = spans(random);
    left = reverse ? left.reversed() : left;
    List<String> expected = new ArrayList<>();
    for (Span span : left) {
      expected.addAll(rows(txn.say(new TxnCommand.Scan(span, each, reverse))));
    }

    List<String> found = new ArrayList<>();
    while (!left.isEmpty()) {
      // With a per-range limit, read everything in one command: the limit would restart for the
      // remainder of a range.
      int limit = each == ALL ? random.nextInt(1, 10) : 1_000;
      TxnResult result = txn.say(new TxnCommand.Ranges(left, limit, each, reverse, false));
      found.addAll(rows(result));
      left = result instanceof TxnResult.Rows rows ? rows.rest() : List.of();
    }
    assertThat(found).containsExactlyInAnyOrderElementsOf(expected);
    if (each != ALL) {
      assertThat(found).isEqualTo(expected);
    }
  }

  @SeededTest(runs = 300)
  void aQueryWithoutACoordinatorGetsTheSameResult(RandomGenerator random) {
    cluster.readInOneRound();
    for (int i = random.nextInt(40); i > 0; i--) {
      cluster.put(key(random), "x" + i);
    }
    boolean reverse = random.nextBoolean();
    List<Span> spans = reverse ? spans(random).reversed() : spans(random);
    int each = random.nextBoolean() ? ALL : random.nextInt(1, 4);
    var command = new TxnCommand.Ranges(spans, random.nextInt(1, 30), each, reverse, false);
    TxnResult.Rows expected = cluster.begin(Isolation.SNAPSHOT).say(command, TxnResult.Rows.class);

    SnapshotReader.Round round =
        Objects.requireNonNull(new SnapshotReader(cluster, expected.readAt()).start(command));

    List<@Nullable Response> responses = new ArrayList<>();
    round
        .sends()
        .forEach(send -> responses.add(cluster.shard(send.shard()).answer(send.request())));
    assertThat(round.finish(responses)).isEqualTo(expected);
  }

  private static String key(RandomGenerator random) {
    return "abc".charAt(random.nextInt(3)) + "" + random.nextInt(10);
  }

  private static List<Span> spans(RandomGenerator random) {
    List<Key> bounds = new ArrayList<>();
    for (int i = random.nextInt(1, 8); i > 0; i--) {
      bounds.add(Key.of(key(random)));
      bounds.add(Key.of(key(random)));
    }
    List<Key> sorted = bounds.stream().distinct().sorted().toList();
    List<Span> spans = new ArrayList<>();
    for (int i = 0; i + 1 < sorted.size(); i += random.nextInt(1, 3)) {
      spans.add(new Span(sorted.get(i), sorted.get(i + 1)));
    }
    return spans;
  }
}
