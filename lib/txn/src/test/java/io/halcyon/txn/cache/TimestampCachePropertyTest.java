package io.halcyon.txn.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class TimestampCachePropertyTest {
  private static final Owner OWN = new Owner(new RequestId(1, 1, 0), 1);
  private static final Owner OTHER = new Owner(new RequestId(1, 1, 0), 2);

  private record RecordedRead(Span span, long at, Owner reader) {}

  @SeededTest(runs = 200)
  void noReadByOthersIsEverForgotten(RandomGenerator random) {
    long lowWater = random.nextLong(50);
    TimestampCache cache =
        new TimestampCache(1 << random.nextInt(6), 1 + random.nextInt(4), lowWater);
    List<RecordedRead> all = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      Key start = key(random);
      Span span =
          switch (random.nextInt(3)) {
            case 0 -> Span.point(start);
            case 1 -> new Span(start, key(random));
            default ->
                prefix(Arrays.copyOf(start.bytes(), 1 + random.nextInt(start.bytes().length)));
          };
      Owner reader = random.nextBoolean() ? OWN : OTHER;
      long at = random.nextLong(1_000);
      cache.recordRead(span, at, reader);
      all.add(new RecordedRead(span, at, reader));

      Key written = key(random);
      long exact =
          all.stream()
              .filter(noted -> !noted.reader.equals(OWN) && noted.span.contains(written))
              .mapToLong(RecordedRead::at)
              .max()
              .orElse(0);
      long latest = cache.latest(written, OWN, 0);
      assertThat(latest).isGreaterThanOrEqualTo(Math.max(exact, lowWater));
      long atLeast = random.nextLong(1_000);
      assertThat(cache.latest(written, OWN, atLeast)).isEqualTo(Math.max(latest, atLeast));
    }
  }

  private static Span prefix(byte[] bytes) {
    byte[] end = StoredKey.prefixEnd(bytes);
    return new Span(new Key(bytes), end == null ? null : new Key(end));
  }

  @Test
  void manyEqualityRangesEvictNoOtherRangeAndPushOnlyTheirOwnKeys() {
    TimestampCache cache = new TimestampCache(1 << 16, 1, 0);
    String far = "range-" + "x".repeat(70);
    cache.recordRead(new Span(Key.of(far + "b"), Key.of(far + "d")), 1, OTHER);
    for (int i = 1_000; i < 3_000; i += 2) {
      cache.recordRead(prefix(Key.of("index-1" + i).bytes()), i, OTHER);
    }

    // An evicted range would have been rounded to include this key.
    assertThat(cache.latest(Key.of(far + "a"), OWN, 0)).isZero();
    int pushed = 0;
    for (int i = 1_000; i < 3_000; i += 2) {
      assertThat(cache.latest(Key.of("index-1" + i + "/row"), OWN, 0)).isGreaterThanOrEqualTo(i);
      assertThat(cache.latest(Key.of("index-1" + i + "/row"), OTHER, 0)).isZero();
      assertThat(cache.latest(Key.of("index-2" + i + "/row"), OWN, 0)).isZero();
      pushed += cache.latest(Key.of("index-1" + (i + 1) + "/row"), OWN, 0) > 0 ? 1 : 0;
    }
    assertThat(pushed).isLessThan(10);
  }

  private static Key key(RandomGenerator random) {
    byte[] bytes = new byte[random.nextBoolean() ? 1 : random.nextInt(63, 67)];
    bytes[bytes.length - 1] = (byte) random.nextInt(-1, 2);
    bytes[0] = (byte) random.nextInt(20);
    return new Key(bytes);
  }

  @Test
  void aTransactionIsNotPushedByItsOwnReads() {
    TimestampCache cache = new TimestampCache(64, 4, 5);
    Key key = Key.of("k");
    cache.recordRead(key, 100, OWN);

    assertThat(cache.latest(key, OWN, 0)).isEqualTo(5);
    assertThat(cache.latest(key, OTHER, 0)).isEqualTo(100);

    cache.recordRead(key, 90, OTHER);
    assertThat(cache.latest(key, OWN, 0)).isEqualTo(90);

    cache.recordRead(key, 100, null);
    assertThat(cache.latest(key, OWN, 0)).isEqualTo(100);
  }

  @Test
  void aRangeThatFallsOutPushesOnlyItsOwnKeys() {
    TimestampCache cache = new TimestampCache(64, 1, 0);
    cache.recordRead(new Span(Key.of("a"), Key.of("b")), 70, OTHER);
    assertThat(cache.latest(Key.of("z"), OWN, 0)).isZero();

    cache.recordRead(new Span(Key.of("c"), Key.of("d")), 60, OTHER);

    assertThat(cache.latest(Key.of("z"), OWN, 0)).isZero();
    assertThat(cache.latest(Key.of("a1"), OWN, 0)).isEqualTo(70);
  }

  @Test
  void manyScansOfTwoTablesDoNotPushTheWritersOfATableBetween() {
    TimestampCache cache = new TimestampCache(64, 8, 0);
    for (int i = 1; i <= 10_000; i++) {
      String row = (i % 2 == 0 ? "a/" : "c/") + (i * 7919 % 10_007);
      cache.recordRead(new Span(Key.of(row), Key.of(row + "!")), i, OTHER);
    }

    assertThat(cache.latest(Key.of("b/1"), OWN, 0)).isZero();
    assertThat(cache.latest(Key.of("c/7919"), OWN, 0)).isPositive();
  }

  @Test
  void everythingUpToTheLowWaterMarkCountsAsRead() {
    assertThat(new TimestampCache(1, 1, 42).latest(Key.of("k"), OWN, 0)).isEqualTo(42);
  }
}
