package io.halcyon.node.replica.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestShard;
import io.halcyon.proto.internal.v1.FragmentWrite;
import io.halcyon.proto.v1.Write;
import io.halcyon.raftstorage.engine.cache.DecodedBatch;
import io.halcyon.raftstorage.engine.read.RowVisitor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A transaction's writes over a store that has the even numbers as keys.
class WriteOverlayTest {
  private static final int KEYS = 4_000;

  /// Long enough for the scan cache.
  private static final int BATCH_ROWS = 300;

  /// In a map of writes, hides the stored row.
  private static final String DELETED = "";

  private TestShard shard;
  private long readAt;
  private int decoded;

  @BeforeEach
  void load(@TempDir Path directory) throws IOException {
    shard = TestShard.led(directory, 1);
    for (int first = 0; first < KEYS; first += 1_000) {
      Write[] writes =
          IntStream.range(first / 2, first / 2 + 500)
              .mapToObj(i -> Requests.write(name(2 * i), "stored"))
              .toArray(Write[]::new);
      assertThat(shard.write(1, Requests.batch(writes)).succeeded()).isTrue();
    }
    readAt = shard.node(1).clock().now();
  }

  @AfterEach
  void close() {
    shard.close();
  }

  private static String name(int number) {
    return "k" + (20_000 + number);
  }

  private record Lines(List<String> lines) implements DecodedBatch {
    @Override
    public long bytes() {
      return lines.size();
    }

    @Override
    public DecodedBatch merge(DecodedBatch earlier) {
      return this;
    }
  }

  /// Ends a page after some batches. Keys that end in 7 belong to another shard.
  private final class Collector implements RowVisitor {
    private final List<String> taken;
    private final List<String> batch = new ArrayList<>();
    private int batchesLeft;

    Collector(List<String> taken, int batches) {
      this.taken = taken;
      this.batchesLeft = batches;
    }

    @Override
    public boolean wants(byte[] key, int keyLength) {
      return key[keyLength - 1] != '7';
    }

    @Override
    public boolean add(byte[] key, int keyLength, byte[] value, int offset, int length) {
      assertThat(batch).hasSizeLessThan(BATCH_ROWS);
      decoded++;
      batch.add(
          new String(key, 1, keyLength - 1, StandardCharsets.UTF_8)
              + new String(value, offset, length, StandardCharsets.UTF_8));
      return batch.size() < BATCH_ROWS;
    }

    @Override
    public DecodedBatch finishBatch() {
      assertThat(batch).isNotEmpty();
      Lines lines = new Lines(List.copyOf(batch));
      batch.clear();
      return lines;
    }

    @Override
    public boolean accepts(DecodedBatch cached) {
      return true;
    }

    @Override
    public boolean take(DecodedBatch rows) {
      assertThat(batchesLeft).isPositive();
      taken.addAll(((Lines) rows).lines);
      return --batchesLeft > 0;
    }
  }

  private static FragmentWrite write(int key, String value) {
    var write = FragmentWrite.newBuilder().setKey(Requests.stored(name(key)));
    return (value.equals(DELETED) ? write : write.setValue(ByteString.copyFromUtf8(value))).build();
  }

  /// Scans all pages, and returns how many rows were not taken from the cache.
  private int checkScan(Map<Integer, String> own, int batches, int examinedMax) {
    List<FragmentWrite> sent = new ArrayList<>();
    new TreeMap<>(own).forEach((key, value) -> sent.add(write(key, value)));
    WriteOverlay.Writes writes = WriteOverlay.Writes.of(sent);
    List<String> seen = new ArrayList<>();
    decoded = 0;
    byte[] end = Requests.key(name(2 * KEYS));
    for (byte[] start = Requests.key(name(0)); start != null; ) {
      WriteOverlay page = new WriteOverlay(writes, start, end, new Collector(seen, batches));
      start =
          page.finish(shard.node(1).store().scanBatches(start, end, readAt, examinedMax, page))
              .resumeKey();
    }
    List<String> expected = new ArrayList<>();
    for (int key = 0; key < 2 * KEYS; key++) {
      String value = own.getOrDefault(key, key < KEYS && key % 2 == 0 ? "stored" : DELETED);
      if (!value.equals(DELETED) && key % 10 != 7) {
        expected.add(name(key) + value);
      }
    }
    assertThat(seen).isEqualTo(expected);
    return decoded;
  }

  @Test
  void onlyTheCachedBatchesWithAWrittenKeyAreBypassedAndNoneIsReplaced() {
    checkScan(Map.of(), 100, 100_000);
    int uncached = checkScan(Map.of(), 100, 100_000);
    assertThat(uncached).isLessThan(BATCH_ROWS);

    assertThat(checkScan(Map.of(1_000, DELETED), 100, 100_000))
        .isEqualTo(uncached + BATCH_ROWS - 1);

    assertThat(checkScan(Map.of(), 100, 100_000)).isEqualTo(uncached);
  }

  @SeededTest(runs = 6)
  void pagesHaveEachRowOnceInKeyOrderAndLeaveNoOwnRowInTheCache(RandomGenerator random) {
    if (random.nextBoolean()) {
      // The scan must merge this key's history.
      shard.write(1, Requests.put(name(2 * random.nextInt(KEYS / 2)), "later"));
    }
    for (int round = 0; round < 8; round++) {
      Map<Integer, String> own = new TreeMap<>();
      for (int runs = random.nextInt(4); runs > 0; runs--) {
        int step = 1 + random.nextInt(3);
        int deletedShare = random.nextInt(3);
        int first = random.nextInt(-200, 2 * KEYS);
        for (int i = 1 << random.nextInt(11); i > 0; i--) {
          own.put(first + i * step, random.nextInt(2) < deletedShare ? DELETED : "own");
        }
      }
      checkScan(own, 1 + random.nextInt(3), random.nextBoolean() ? 100_000 : 350);
    }
    checkScan(Map.of(), 100, 100_000);
  }

  @Test
  void writesOutOfOrderAreRefused() {
    assertThatThrownBy(() -> WriteOverlay.Writes.of(List.of(write(2, "a"), write(2, "b"))))
        .isInstanceOf(HalcyonException.class)
        .hasMessageContaining("must ascend");
  }
}
