package io.halcyon.router.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.proto.internal.v1.ShardFragmentRequest;
import io.halcyon.proto.internal.v1.ShardFragmentResponse;
import io.halcyon.router.activity.TrafficMeter;
import io.halcyon.router.fake.Harness;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RunningScanTest {
  private static final int KEYS = 250;
  private static final int PAGE_KEYS = 5;
  private static final int MANY = 1_024;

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

  /// Row `i` is at shard `1 + i % MANY`. A fragment is its row limit, and a page begins with the
  /// number of its rows and the first of them.
  private static ShardFragmentResponse widePage(
      int shard, ShardFragmentRequest request, IntUnaryOperator width) {
    int start = request.getStart().asReadOnlyByteBuffer().getInt(1);
    int end = request.getEnd().asReadOnlyByteBuffer().getInt(1);
    int rowsMax = request.getFragment().asReadOnlyByteBuffer().getInt();
    int first = start + Math.floorMod(shard - 1 - start, MANY);
    int next = first;
    int rows = 0;
    int bytes = 0;
    for (; next < end && rows < rowsMax && bytes < 512 << 10; next += MANY, rows++) {
      bytes += width.applyAsInt(next);
    }
    var page = ShardFragmentResponse.newBuilder().setRowsRead(rows);
    if (rows > 0) {
      page.setOutput(
          ByteString.copyFrom(ByteBuffer.allocate(bytes).putInt(rows).putInt(first).array()));
    }
    return (next < end ? page.setResume(ByteString.copyFrom(wideKey(next))) : page).build();
  }

  private static byte[] wideKey(int row) {
    return ByteBuffer.allocate(5).put(StoredKey.SQL).putInt(row).array();
  }

  private static byte[] limit(int rows) {
    return ByteBuffer.allocate(4).putInt(rows).array();
  }

  /// The rows get a hundred times wider on the way, so pages that were sized for the narrow ones
  /// are too large.
  @Test
  void thePagesOfManyShardsShareTheirMemory() {
    // 24 MiB of any pages, and twice its share of 16 MiB for each shard.
    readWidePages(new MemoryPool(64 << 20), 56 << 20, 16);
  }

  @Test
  void aBackfillHoldsOnlyWhatOthersLeaveOfThePool() {
    MemoryPool pool = new MemoryPool(72 << 20);
    pool.forceReserve(56 << 20);
    readWidePages(pool, 14 << 20, 32);
  }

  @Test
  void backfillsGetSmallerSharesAsThePoolFillsButNeverNone() {
    MemoryPool pool = new MemoryPool(64 << 20);
    List<Long> kibibytes = new ArrayList<>();
    for (int shards : new int[] {4, MANY, 32, MANY, 1}) {
      MemoryReservation memory = pool.newReservation();
      var _ = PageSizer.reserve(memory, shards, 100, RunningScanTest::limit);
      kibibytes.add(memory.bytes() >> 10);
    }
    assertThat(kibibytes).containsExactly(2_048L, 57_344L, 3_584L, 3_584L, 512L);
  }

  private void readWidePages(MemoryPool pool, long heldBytesMax, int pagesPerShardMax) {
    long others = pool.bytes();
    int narrow = 400 * MANY;
    IntUnaryOperator width = row -> row < narrow ? 40 : 4_000;
    try (Harness harness = new Harness(3, MANY)) {
      // A shard's pages by their first rows; one that is requested again was dropped.
      Map<Integer, Integer> unread = new ConcurrentHashMap<>();
      AtomicLong unreadBytes = new AtomicLong();
      AtomicLong peakBytes = new AtomicLong();
      harness.cluster.fragments =
          (shard, request) -> {
            ShardFragmentResponse page = widePage(shard, request, width);
            evaluated.incrementAndGet();
            ByteString output = page.getOutput();
            if (!output.isEmpty()) {
              Integer dropped = unread.put(output.asReadOnlyByteBuffer().getInt(4), output.size());
              long bytes = unreadBytes.addAndGet(output.size() - (dropped == null ? 0 : dropped));
              peakBytes.accumulateAndGet(bytes, Math::max);
            }
            return page;
          };
      BitSet read = new BitSet();
      int rows = 0;
      byte[] end = null;
      try (RunningScan scan =
          new BulkAccess(harness.dispatcher, SystemClock.INSTANCE, 0, pool)
              .scan(
                  new BulkAccess.Range(
                      wideKey(0), wideKey(2 * narrow), null, harness.cluster.now(), false),
                  limit(Integer.MAX_VALUE),
                  List.of(),
                  new TrafficMeter(),
                  () -> null,
                  () -> false,
                  _ -> {})) {
        scan.sharePages(Integer.MAX_VALUE, RunningScanTest::limit);
        assertThat(pool.bytes() - others).isEqualTo(heldBytesMax);
        for (byte[] page = scan.nextLowest(); page != null; page = scan.nextLowest()) {
          assertThat(scan.heldBytes() + page.length).isLessThanOrEqualTo(heldBytesMax);
          ByteBuffer header = ByteBuffer.wrap(page);
          int count = header.getInt();
          int first = header.getInt();
          unreadBytes.addAndGet(-Objects.requireNonNull(unread.remove(first)));
          IntStream.range(0, count).forEach(i -> read.set(first + i * MANY));
          rows += count;
          if (end == null && read.length() > narrow + 10 * MANY) {
            end = scan.truncate();
          }
        }
      }
      assertThat(pool.bytes()).isEqualTo(others);
      // This includes the pages in flight, which count in the pool for prefetching.
      assertThat(peakBytes).hasValueLessThan(56 << 20);
      assertThat(evaluated).as("pages").hasValueLessThan(pagesPerShardMax * MANY);
      assertThat(end).isEqualTo(wideKey(rows));
      assertThat(read.nextClearBit(0)).isEqualTo(rows);
    }
  }
}
