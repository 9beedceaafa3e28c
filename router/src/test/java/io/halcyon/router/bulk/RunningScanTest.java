package io.halcyon.router.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.proto.internal.v1.ShardFragmentResponse;
import io.halcyon.router.activity.TrafficMeter;
import io.halcyon.router.fake.Harness;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

class RunningScanTest {
  private static final int KEYS = 250;
  private static final int PAGE_KEYS = 5;

  private final AtomicInteger evaluated = new AtomicInteger();

  /// Key `i` is stored at the shard `owners[i]`; a page lists its keys.
  private RunningScan scan(Harness harness, int[] owners, int from) {
    harness.cluster.fragments =
        (shard, request) -> {
          int end = request.getEnd().byteAt(1) & 0xFF;
          int key = request.getStart().byteAt(1) & 0xFF;
          var output = ByteString.newOutput();
          for (; key < end && output.size() < PAGE_KEYS; key++) {
            if (owners[key] == shard) {
              output.write(key);
              evaluated.incrementAndGet();
            }
          }
          return ShardFragmentResponse.newBuilder()
              .setOutput(output.toByteString())
              .setResume(
                  output.size() < PAGE_KEYS ? ByteString.EMPTY : ByteString.copyFrom(key(key)))
              .build();
        };
    return new BulkAccess(harness.dispatcher, SystemClock.INSTANCE, 0)
        .scan(
            new BulkAccess.Range(key(from), key(KEYS), null, harness.cluster.now(), false),
            new byte[0],
            List.of(),
            new TrafficMeter(),
            () -> null,
            () -> false,
            _ -> {});
  }

  private static byte[] key(int number) {
    return new byte[] {StoredKey.SQL, (byte) number};
  }

  /// One shard has few keys or none, so its first page reaches the end of the range.
  @SeededTest(runs = 20)
  void aTruncatedScanReturnsExactlyTheRowsBelowItsEnd(RandomGenerator random) {
    int[] owners =
        IntStream.range(0, KEYS)
            .map(_ -> random.nextInt(100) == 0 ? 3 : 1 + random.nextInt(2))
            .toArray();
    try (Harness harness = new Harness(3, 3)) {
      int runs = 0;
      for (int from = 0; from < KEYS; runs++) {
        int wanted = 1 + random.nextInt(KEYS);
        int end = KEYS;
        boolean truncated = false;
        List<Integer> read = new ArrayList<>();
        try (RunningScan scan = scan(harness, owners, from)) {
          for (byte[] page = scan.nextLowest(); page != null; page = scan.nextLowest()) {
            for (byte key : page) {
              read.add(key & 0xFF);
            }
            if (!truncated && read.size() >= wanted) {
              byte[] at = scan.truncate();
              end = at == null ? KEYS : at[1] & 0xFF;
              truncated = true;
            }
          }
        }
        assertThat(read.stream().sorted()).isEqualTo(IntStream.range(from, end).boxed().toList());
        assertThat(read).hasSizeLessThan(wanted + 4 * PAGE_KEYS);
        from = end;
      }
      assertThat(evaluated.get()).isLessThanOrEqualTo(KEYS + runs * 2 * PAGE_KEYS);
    }
  }

  @Test
  void shardsEvaluateEachRowOnceIfTheScanIsNotTruncated() {
    int[] owners = IntStream.range(0, KEYS).map(key -> 1 + key % 3).toArray();
    try (Harness harness = new Harness(3, 3);
        RunningScan scan = scan(harness, owners, 0)) {
      int read = 0;
      for (byte[] page = scan.nextLowest(); page != null; page = scan.nextLowest()) {
        read += page.length;
      }

      assertThat(read).isEqualTo(KEYS);
      assertThat(evaluated).hasValue(KEYS);
    }
  }

  /// The fake shards ignore the tokens of a fragment. The session retries an autocommit statement
  /// that fails this way.
  @Test
  void rowsThatMoveToANodeOfAnEarlierReleaseEndTheStatementForARetry() {
    try (Harness harness = new Harness(3, 2)) {
      BulkAccess access = new BulkAccess(harness.dispatcher, SystemClock.INSTANCE, 0);
      harness.cluster.addShard(3);
      byte[] start = {StoredKey.SQL};
      byte[] end = {StoredKey.SQL + 1};
      try (RunningScan scan =
          access.scan(
              new BulkAccess.Range(start, end, null, harness.cluster.now(), false),
              new byte[0],
              List.of(),
              new TrafficMeter(),
              () -> null,
              () -> false,
              _ -> {})) {
        assertThatThrownBy(scan::next)
            .asInstanceOf(InstanceOfAssertFactories.type(SqlError.class))
            .extracting(SqlError::sqlState)
            .isEqualTo(SqlState.SERIALIZATION_FAILURE);
      }
    }
  }
}
