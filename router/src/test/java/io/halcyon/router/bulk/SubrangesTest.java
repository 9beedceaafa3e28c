package io.halcyon.router.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.proto.internal.v1.ShardFragmentRequest;
import io.halcyon.proto.internal.v1.ShardFragmentResponse;
import io.halcyon.proto.internal.v1.SqlFailure;
import io.halcyon.router.activity.TrafficMeter;
import io.halcyon.router.fake.Harness;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Scans of one shard that divides its range. A page lists the numbers of its keys.
class SubrangesTest {
  private static final int KEYS = 240;
  private static final int PARALLELISM = 3;
  private static final int SUBRANGES_MAX = 8;
  private static final List<Integer> ALL = IntStream.range(0, KEYS).boxed().toList();

  private final TrafficMeter meter = new TrafficMeter();
  private final AtomicInteger divisions = new AtomicInteger();
  private volatile int failingFrom = KEYS;
  private long rowsRead;

  private static byte[] key(int number) {
    return Harness.key("%03d".formatted(number));
  }

  private static int number(ByteString key) {
    return Integer.parseInt(key.substring(key.size() - 3).toStringUtf8());
  }

  private RunningScan scan(Harness harness, int subrangeKeys, int pageKeys) {
    harness.cluster.fragments =
        (shard, request) ->
            request.getDivisible()
                    && number(request.getEnd()) - number(request.getStart()) > subrangeKeys
                ? division(request, subrangeKeys)
                : page(harness, shard, request, pageKeys);
    RunningScan scan =
        new BulkAccess(harness.dispatcher, SystemClock.INSTANCE, 0)
            .scan(
                new BulkAccess.Range(key(0), key(KEYS), null, harness.cluster.now(), false),
                new byte[0],
                List.of(),
                meter,
                () -> null,
                () -> false,
                _ -> {});
    scan.onPage(counts -> rowsRead += counts.read());
    return scan;
  }

  private ShardFragmentResponse division(ShardFragmentRequest request, int subrangeKeys) {
    divisions.incrementAndGet();
    var response = ShardFragmentResponse.newBuilder().setParallelism(PARALLELISM);
    int end = number(request.getEnd());
    int at = number(request.getStart()) + subrangeKeys;
    for (; at < end && response.getBoundariesCount() < SUBRANGES_MAX - 1; at += subrangeKeys) {
      response.addBoundaries(ByteString.copyFrom(key(at)));
    }
    return (at < end ? response.setResume(ByteString.copyFrom(key(at))) : response).build();
  }

  private ShardFragmentResponse page(
      Harness harness, int shard, ShardFragmentRequest request, int pageKeys) {
    var response = ShardFragmentResponse.newBuilder();
    var output = ByteString.newOutput();
    int end = number(request.getEnd());
    int at = number(request.getStart());
    for (; at < end && output.size() < pageKeys; at++) {
      if (at >= failingFrom) {
        return response
            .setFailure(SqlFailure.newBuilder().setSqlState("22012").setMessage("row " + at))
            .build();
      }
      if (harness.cluster.shardOf(key(at)) == shard) {
        output.write(at);
      }
    }
    response.setOutput(output.toByteString()).setRowsRead(output.size());
    return (at < end ? response.setResume(ByteString.copyFrom(key(at))) : response).build();
  }

  /// @param afterPage is given the number of pages so far
  private static List<Integer> read(RunningScan scan, IntConsumer afterPage) {
    List<Integer> read = new ArrayList<>();
    int pages = 0;
    for (byte[] page = scan.next(); page != null; page = scan.next()) {
      for (byte number : page) {
        read.add(number & 0xFF);
      }
      afterPage.accept(++pages);
    }
    return read;
  }

  private long pagesRequested() {
    return meter.read(Set.of()).requests() - divisions.get();
  }

  @Test
  void severalSubrangesAreRequestedAtOnceAndEachOnce() {
    try (Harness harness = new Harness(3, 1);
        RunningScan scan = scan(harness, 10, 10)) {
      List<Long> ahead = new ArrayList<>();

      assertThat(read(scan, pages -> ahead.add(pagesRequested() - pages))).isEqualTo(ALL);

      assertThat(ahead).startsWith((long) PARALLELISM).allMatch(pages -> pages <= PARALLELISM);
      assertThat(divisions).hasValue(3);
      assertThat(pagesRequested()).isEqualTo(24);
    }
  }

  @SeededTest(runs = 20)
  void rowsComeInKeyOrderAcrossALeaderChange(RandomGenerator random) {
    int changeAfter = 1 + random.nextInt(5);
    try (Harness harness = new Harness(3, 1);
        RunningScan scan = scan(harness, 1 + random.nextInt(60), 1 + random.nextInt(30))) {
      if (random.nextBoolean()) {
        scan.useRepeatableOrder();
      }
      List<Integer> read =
          read(
              scan,
              pages -> {
                assertThat(pagesRequested() - pages).isLessThanOrEqualTo(PARALLELISM);
                if (pages == changeAfter) {
                  harness.cluster.lead(1, harness.cluster.leader(1) % 3 + 1);
                }
              });

      assertThat(read).isEqualTo(ALL);
      assertThat(rowsRead).isEqualTo(KEYS);
    }
  }

  @SeededTest(runs = 20)
  void eachRowComesOnceAcrossASplit(RandomGenerator random) {
    int splitAfter = 1 + random.nextInt(5);
    try (Harness harness = new Harness(3, 1);
        RunningScan scan = scan(harness, 1 + random.nextInt(60), 1 + random.nextInt(30))) {
      List<Integer> read =
          read(
              scan,
              pages -> {
                if (pages == splitAfter) {
                  harness.cluster.addShard(2);
                }
              });

      assertThat(read.stream().sorted()).isEqualTo(ALL);
    }
  }

  @Test
  void theErrorOfTheFirstFailingRowFollowsTheRowsBeforeIt() {
    failingFrom = 10;
    try (Harness harness = new Harness(3, 1);
        RunningScan scan = scan(harness, 10, 10)) {
      assertThat(scan.next()).hasSize(10);
      assertThatThrownBy(scan::next).isInstanceOf(SqlError.class).hasMessageContaining("row 10");
    }
  }

  @Test
  void aCancellationReachesTheSubranges() {
    try (Harness harness = new Harness(3, 1);
        RunningScan scan = scan(harness, 10, 10)) {
      assertThat(scan.next()).hasSize(10);

      scan.cancel();

      assertThatThrownBy(scan::next).isInstanceOf(HalcyonException.class);
    }
  }

  @Test
  void aScanOfTheLowestPagesIgnoresADivision() {
    try (Harness harness = new Harness(3, 1);
        RunningScan scan = scan(harness, 10, 100)) {
      assertThat(scan.nextLowest()).hasSize(100);
      assertThat(scan.nextLowest()).hasSize(100);
      assertThat(divisions).hasValue(1);
    }
  }

  @Test
  void theRangesOfSeveralShardsAreNotDivided() {
    try (Harness harness = new Harness(3, 2);
        RunningScan scan = scan(harness, 10, 100)) {
      assertThat(read(scan, _ -> {}).stream().sorted()).isEqualTo(ALL);
      assertThat(divisions).hasValue(0);
    }
  }
}
