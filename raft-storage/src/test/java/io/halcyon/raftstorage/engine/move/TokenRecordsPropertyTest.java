package io.halcyon.raftstorage.engine.move;

import static io.halcyon.raftstorage.engine.RandomRecords.records;
import static io.halcyon.raftstorage.engine.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.raftstorage.engine.RandomRecords;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.entry.EntryReader;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenRecordsPropertyTest {
  private static final int KEYS = 40;
  private static final TokenSet HALF =
      TokenSet.of(new long[] {0, Long.MIN_VALUE}, new long[] {Long.MAX_VALUE / 2, -(1L << 62)});
  private static final TokenSet ALL = TokenSet.of(new long[] {0}, new long[] {-1});

  private final RandomRecords generator = new RandomRecords();

  @SeededTest(runs = 8)
  void copyingWhileTheSourceIsWrittenGivesTheSameRecords(
      RandomGenerator random, @TempDir Path directory) {
    try (StoreFixture source = new StoreFixture(directory.resolve("source"));
        StoreFixture target = new StoreFixture(directory.resolve("target"))) {
      writes(source, random, 300);
      TokenWriteTracker tracker = source.store.moves().startTracking(HALF);
      byte[] cursor = {};
      while (cursor != null) {
        RecordPage page = source.store.moves().copyPage(tracker, cursor, 512);
        writes(source, random, random.nextInt(4));
        apply(target, page);
        cursor = page.next();
      }
      drain(source, target, tracker);
      writes(source, random, 20);
      drain(source, target, tracker);

      assertThat(records(target, ALL)).isNotEmpty().isEqualTo(records(source, HALF));
      assertThat(target.store.maxTimestamp()).isLessThanOrEqualTo(source.store.maxTimestamp());
      sameVersions(source, target, random);

      remove(source);
      assertThat(records(source, HALF)).isEmpty();
      assertThat(records(source, ALL)).isNotEmpty();
    }
  }

  /// Each page that is in flight when a session fails may or may not be written.
  @SeededTest(runs = 8)
  void aCopyThatCatchesUpOnItsWayAndLosesPagesGivesTheSameRecords(
      RandomGenerator random, @TempDir Path directory) {
    try (StoreFixture source = new StoreFixture(directory.resolve("source"));
        StoreFixture target = new StoreFixture(directory.resolve("target"))) {
      writes(source, random, 300);
      TokenWriteTracker tracker = source.store.moves().startTracking(HALF);
      byte[] cursor = {};
      while (cursor != null) {
        boolean walks = random.nextBoolean();
        RecordPage page =
            walks
                ? source.store.moves().copyPage(tracker, cursor, 256)
                : source.store.moves().records(tracker, 256);
        writes(source, random, random.nextInt(6));
        boolean fails = random.nextInt(3) == 0;
        if (!fails || random.nextBoolean()) {
          apply(target, page);
        }
        if (fails) {
          tracker.requeueInFlight();
        } else {
          tracker.acknowledge();
          cursor = walks ? page.next() : cursor;
        }
      }
      drain(source, target, tracker);

      assertThat(records(target, ALL)).isNotEmpty().isEqualTo(records(source, HALF));
    }
  }

  @SeededTest(runs = 2)
  void aWalkEndsThoughTheStoreGrowsFaster(RandomGenerator random, @TempDir Path directory) {
    try (StoreFixture source = new StoreFixture(directory)) {
      writes(source, random, 100);
      TokenWriteTracker tracker = source.store.moves().startTracking(ALL);
      byte[] cursor = {};
      for (int pages = 0; cursor != null; pages++) {
        assertThat(pages).isLessThan(200);
        cursor = source.store.moves().copyPage(tracker, cursor, 512).next();
        writes(source, random, 50);
      }
    }
  }

  @Test
  void aPageEndsThoughNoneOfTheLargeRecordsThatItPassesMoves(@TempDir Path directory) {
    try (StoreFixture source = new StoreFixture(directory)) {
      byte[] value = new byte[1 << 20];
      for (int i = 0; i < KEYS; i++) {
        byte[] key = bytes("\1k" + i);
        source.apply(entry -> entry.put(key, generator.nextTimestamp(), 0, value, 0, value.length));
      }
      TokenSet none = TokenSet.of(new long[] {0}, new long[] {0});
      assertThat(source.store.moves().records(none, new byte[0], 512, false).next()).isNotNull();
    }
  }

  /// A page becomes one entry of the target's log.
  @Test
  void aPageOfLargeValuesThatWereWrittenMeanwhileEndsAtItsLimit(@TempDir Path directory) {
    try (StoreFixture source = new StoreFixture(directory)) {
      TokenWriteTracker tracker = source.store.moves().startTracking(ALL);
      byte[] value = new byte[100_000];
      for (int i = 0; i < KEYS; i++) {
        byte[] key = bytes("\1k" + i);
        source.apply(entry -> entry.put(key, generator.nextTimestamp(), 0, value, 0, value.length));
      }
      assertThat(source.store.moves().records(tracker, 150_000).count()).isEqualTo(2);
      assertThat(tracker.size()).isEqualTo(KEYS - 2);
    }
  }

  @SeededTest(runs = 4)
  void aPurgeRemovesExactlyTheRecordsOfItsTokens(RandomGenerator random, @TempDir Path directory) {
    try (StoreFixture db = new StoreFixture(directory)) {
      writes(db, random, 300);
      List<String> kept = records(db, ALL.minus(HALF));
      assertThat(records(db, ALL)).hasSize(kept.size() + records(db, HALF).size());

      for (byte[] cursor = {}; cursor != null; ) {
        RecordPage page = db.store.splits().planPurge(HALF, cursor, random.nextInt(1, 4_000));
        assertThat(page.effects().length).isLessThan(200);
        apply(db, page);
        cursor = page.next();
      }

      assertThat(records(db, ALL)).isNotEmpty().isEqualTo(kept);
      for (int key = 0; key < KEYS; key++) {
        if (HALF.contains(StoredKey.token(bytes("\1k" + key)))) {
          assertThat(db.newest("\1k" + key)).as("cached row").isNull();
        }
      }
    }
  }

  private static void drain(StoreFixture source, StoreFixture target, TokenWriteTracker tracker) {
    RecordPage page;
    do {
      page = source.store.moves().records(tracker, 512);
      apply(target, page);
    } while (page.next() != null);
  }

  private static void remove(StoreFixture source) {
    byte[] cursor = {};
    while (cursor != null) {
      RecordPage page = source.store.moves().records(HALF, cursor, 512, true);
      apply(source, page);
      cursor = page.next();
    }
  }

  private static void apply(StoreFixture target, RecordPage page) {
    target.apply(entry -> entry.append(new EntryReader(page.effects(), 0, page.effects().length)));
  }

  private void sameVersions(StoreFixture source, StoreFixture target, RandomGenerator random) {
    for (int key = 0; key < KEYS; key++) {
      byte[] stored = bytes("\1k" + key);
      if (HALF.contains(StoredKey.token(stored))) {
        long ts = generator.nextTimestamp() - random.nextLong(HlcTimestamp.packMillis(100_000));
        assertThat(target.read("\1k" + key, ts)).isEqualTo(source.read("\1k" + key, ts));
        assertThat(target.store.lastWriteAfter(stored, ts))
            .isEqualTo(source.store.lastWriteAfter(stored, ts));
      }
    }
  }

  private void writes(StoreFixture db, RandomGenerator random, int count) {
    for (int i = 0; i < count; i++) {
      db.apply(entry -> generator.write(entry, "\1k" + random.nextInt(KEYS), random));
    }
  }
}
