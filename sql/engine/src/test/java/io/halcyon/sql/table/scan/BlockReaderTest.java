package io.halcyon.sql.table.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.encoding.BlockLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Compares reads by blocks with single scans of a sorted set.
class BlockReaderTest {
  private final NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
  private final List<ScanRequest> requests = new ArrayList<>();

  /// What a serializable transaction would validate, with adjacent ranges joined.
  private final List<KeyRange> readSet = new ArrayList<>();

  private BlockLayout layout = BlockLayout.INT8;
  private KeyOrder order = KeyOrder.ASC_NULLS_LAST;

  @SeededTest(runs = 400)
  void pagesAndReadSetsAreThoseOfSingleScans(RandomGenerator random) {
    layout = random.nextBoolean() ? BlockLayout.INT4 : BlockLayout.INT8;
    order = random.nextBoolean() ? KeyOrder.ASC_NULLS_LAST : KeyOrder.DESC_NULLS_FIRST;
    for (int clusters = random.nextInt(6); clusters > 0; clusters--) {
      long first = value(random);
      long step = 1L << random.nextInt(random.nextBoolean() ? 2 : 12);
      LongStream.range(0, random.nextInt(700)).forEach(i -> add(first + i * step));
    }
    for (int ranges = 0; ranges < 20; ranges++) {
      KeyRange range = range(bound(random, true), bound(random, false));
      boolean reverse = random.nextBoolean();
      var reader = new BlockReader(this::routed, 1.0 / (1 << (random.nextInt(3) * 4)));
      for (int pages = 0; pages < 4 && !range.isEmpty(); pages++) {
        int limit = 1 + random.nextInt(random.nextBoolean() ? 3 : 300);
        readSet.clear();
        ScanPage expected = scan(new ScanRequest(range, limit, reverse, null, 0));
        KeyRange expectedReads = readSet.removeFirst();

        ScanPage page = reader.read(range, limit, reverse, null);

        assertThat(page).isEqualTo(expected);
        assertThat(readSet).hasSize(1);
        assertThat(readSet.getFirst().start()).isEqualTo(expectedReads.start());
        assertThat(readSet.getFirst().end()).isEqualTo(expectedReads.end());
        if (!page.more()) {
          break;
        }
        range = range.behind(page.keys().getLast(), reverse);
      }
    }
  }

  @Test
  void aLongScanOfDenseKeysAsksForLittleMoreThanItsBlocks() {
    LongStream.range(0, 20_000).filter(i -> i % 10 > 0).forEach(this::add);

    readAll(1_024);

    // The first page finds the keys, and the last one finds that there are no more.
    assertThat(requests).filteredOn(each -> !each.range().isRouted()).hasSize(2);
    assertThat(requests.stream().mapToInt(BlockReaderTest::blocks).sum()).isBetween(74, 110);
  }

  @Test
  void aLongScanOfSparseKeysTriesNoWindow() {
    LongStream.range(0, 5_000).forEach(i -> add(i * 1_000));

    readAll(1_024);

    assertThat(requests).hasSize(5).noneMatch(each -> each.range().isRouted());
    assertThat(requests.getLast().run()).isOne();
  }

  @Test
  void aPageOfSparseKeysTriesOneBlock() {
    LongStream.range(0, 100).forEach(i -> add(i << 20));

    var _ =
        new BlockReader(this::routed, 1)
            .read(range(column(1 << 20).toBytes(), all().toBefore()), 20, false, null);

    assertThat(requests).extracting(BlockReaderTest::blocks).containsExactly(1, 0);
  }

  private static int blocks(ScanRequest request) {
    long[] tokens = request.range().tokens();
    return tokens == null ? 0 : tokens.length;
  }

  private void readAll(int limit) {
    var reader = new BlockReader(this::routed, 1);
    KeyRange rest = all();
    for (ScanPage page = reader.read(rest, limit, false, null);
        page.more();
        page = reader.read(rest, limit, false, null)) {
      rest = rest.behind(page.keys().getLast(), false);
    }
  }

  /// Also checks that no possible key at either end of the range is on another shard.
  private ScanPage routed(ScanRequest request) {
    requests.add(request);
    assertThat(request.range().isEmpty()).isFalse();
    long[] tokens = request.range().tokens();
    if (tokens != null) {
      assertThat(keys.subSet(request.start(), request.end()))
          .allMatch(key -> LongStream.of(tokens).anyMatch(each -> each == StoredKey.token(key)));
    }
    return scan(request);
  }

  /// Reads one key ahead, as the router does.
  private ScanPage scan(ScanRequest request) {
    NavigableSet<byte[]> within = keys.subSet(request.start(), true, request.end(), false);
    List<byte[]> found =
        (request.reverse() ? within.reversed() : within)
            .stream().limit(request.limit() + 1L).toList();
    boolean more = found.size() > request.limit();
    KeyRange read = request.range();
    if (more) {
      byte[] last = found.getLast();
      read =
          request.reverse()
              ? range(last, request.end())
              : range(request.start(), Arrays.copyOf(last, last.length + 1));
    }
    if (!readSet.isEmpty() && Arrays.equals(readSet.getLast().end(), read.start())) {
      read = range(readSet.removeLast().start(), read.toBefore());
    } else if (!readSet.isEmpty() && Arrays.equals(readSet.getLast().start(), read.end())) {
      read = range(read.start(), readSet.removeLast().toBefore());
    }
    readSet.add(read);
    List<byte[]> page = more ? found.subList(0, request.limit()) : found;
    return new ScanPage(page, page, more);
  }

  /// Returns a value near zero, an extreme, or a carry between bytes. Narrower keys wrap around.
  private static long value(RandomGenerator random) {
    long[] centres = {0, 0, 1 << 16, -(1 << 24), Integer.MAX_VALUE, Long.MAX_VALUE};
    long centre = centres[random.nextInt(centres.length)];
    return random.nextBoolean()
        ? centre + random.nextInt(-1_000, 1_000)
        : centre + 256L * random.nextInt(-3, 4) + random.nextInt(-1, 2);
  }

  /// Returns a bound in one of the forms that {@link KeyRanges} gives.
  private byte[] bound(RandomGenerator random, boolean lower) {
    byte[] notNull = KeyRanges.concat(all().start(), new byte[] {2});
    return switch (random.nextInt(6)) {
      case 0 -> lower ? all().start() : all().toBefore();
      case 1 -> lower ? notNull : KeyRanges.end(notNull);
      case 2, 3 -> column(value(random)).toBytes();
      default -> KeyRanges.end(column(value(random)).toBytes());
    };
  }

  private void add(long value) {
    KeyEncoder key = column(value);
    keys.add(key.distributedBy(0, key.length() - StoredKey.SQL_PREFIX_BYTES - 1).toBytes());
  }

  private KeyEncoder column(long value) {
    return layout == BlockLayout.INT4
        ? prefix().appendInt4((int) value, order)
        : prefix().appendInt8(value, order);
  }

  private static KeyEncoder prefix() {
    return new KeyEncoder().tablePrefix(20_000, 1);
  }

  private KeyRange all() {
    return KeyRange.of(prefix().toBytes()).in(layout);
  }

  private KeyRange range(byte[] start, byte[] end) {
    return all().between(start, end);
  }
}
