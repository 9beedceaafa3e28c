package io.halcyon.raftstorage.engine;

import static io.halcyon.raftstorage.engine.RandomRecords.records;
import static io.halcyon.raftstorage.engine.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.raftstorage.engine.maintenance.StoreHash;
import io.halcyon.raftstorage.engine.maintenance.StoreHasher;
import io.halcyon.raftstorage.engine.move.RecordPage;
import io.halcyon.raftstorage.engine.purge.DiscardedTokens;
import io.halcyon.raftstorage.engine.purge.StorePurge;
import io.halcyon.raftstorage.engine.rocks.RocksResources;
import io.halcyon.raftstorage.engine.rocks.StoreProperties;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.TickerType;

/// A replica drops the records of discarded tokens from its own files.
class StorePurgeTest {
  private static final TokenSet ALL = TokenSet.of(new long[] {0}, new long[] {-1});
  private static final TokenSet HALF = TokenSet.of(new long[] {0}, new long[] {Long.MAX_VALUE});
  private static final TokenSet QUARTER =
      TokenSet.of(new long[] {Long.MIN_VALUE}, new long[] {-(1L << 62) - 1});
  private static final int FILES = 12;
  private static final int KEYS_PER_FILE = 300;
  private static final int VALUE_BYTES = 500;
  private static final long TWO_FILES = 2L * KEYS_PER_FILE * VALUE_BYTES;

  private final RandomRecords generator = new RandomRecords();

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(longs = {TWO_FILES, StorePurge.STEP_BYTES})
  void readsTheStoreOnceAndWritesItsHalfOnce(long stepBytes) {
    try (StoreFixture db = filled()) {
      List<String> kept = records(db, ALL.minus(HALF));
      long stored = db.store.measurements().stats().sstBytes();
      discard(db, HALF);
      Work before = Work.of(db);

      finish(db, db.store.splits().newPurge(stepBytes, true));

      Work work = Work.of(db).minus(before);
      assertThat((double) work.read() / stored).isBetween(0.95, 1.05);
      assertThat((double) work.written() / stored).isBetween(0.45, 0.6);
      assertThat(work.records()).as("records of progress, and no tombstones").isLessThan(20);
      assertThat(db.store.measurements().property("rocksdb.estimate-num-keys"))
          .isLessThan(kept.size() + 20);
      assertThat(db.store.measurements().property(StoreProperties.PENDING_COMPACTION_BYTES))
          .isZero();
      assertThat((double) db.store.measurements().stats().sstBytes() / stored).isBetween(0.45, 0.6);
      assertThat(records(db, ALL)).isEqualTo(kept);
    }
  }

  @Test
  void recordsOfAllLevelsAreDroppedInTheSameCompaction() {
    try (StoreFixture db = filled()) {
      db.apply(entry -> {
        for (int key = 0; key < FILES * KEYS_PER_FILE; key += 20) {
          StoreFixture.put(entry, key(key), generator.nextTimestamp(), "changed");
        }
      });
      db.store.flush();
      List<String> kept = records(db, ALL.minus(HALF));
      long stored = db.store.measurements().stats().sstBytes();
      discard(db, HALF);
      Work before = Work.of(db);

      finish(db, db.store.splits().purge());

      Work work = Work.of(db).minus(before);
      assertThat((double) work.read() / stored).isLessThan(1.05);
      assertThat((double) work.written() / stored).isLessThan(0.6);
      assertThat(records(db, ALL)).isEqualTo(kept);
    }
  }

  @Test
  void aRestartedReplicaContinuesWhereItStopped() {
    try (StoreFixture db = filled()) {
      long stored = db.store.measurements().stats().sstBytes();
      discard(db, HALF);
      purgeHalfOfTheFiles(db, stored);

      db.reopen();
      finish(db, db.store.splits().purge());

      assertThat((double) Work.of(db).read() / stored).isBetween(0.3, 0.55);
      assertThat(records(db, HALF)).isEmpty();
    }
  }

  @Test
  void bothHalvesOfASecondSplitEndWithExactlyTheirOwnRecords() {
    try (StoreFixture parent = filled()) {
      TokenSet rest = ALL.minus(HALF).minus(QUARTER);
      List<String> ofParent = records(parent, rest);
      List<String> ofChild = records(parent, QUARTER);
      long stored = parent.store.measurements().stats().sstBytes();
      discard(parent, HALF);
      purgeHalfOfTheFiles(parent, stored);

      parent.store.splits().link(directory.resolve("child"));
      try (StoreFixture child = new StoreFixture(directory.resolve("child"))) {
        discard(parent, HALF.union(QUARTER));
        discard(child, HALF.union(rest));
        finish(parent, parent.store.splits().purge());
        finish(child, child.store.splits().purge());

        assertThat(records(parent, ALL)).isNotEmpty().isEqualTo(ofParent);
        assertThat(records(child, ALL)).isNotEmpty().isEqualTo(ofChild);
      }
    }
  }

  @Test
  void waitsForTheChecksumOfAnEarlierIndex() {
    try (StoreFixture db = filled()) {
      List<StoreHash.Part> expected = hash(db);
      StoreHasher hasher = db.store.hasher(() -> 0);
      discard(db, HALF);

      assertThat(db.store.splits().purge().step(() -> {})).isFalse();

      assertThat(parts(hasher)).isEqualTo(expected);
      assertThat(db.store.splits().purge().step(() -> {})).isTrue();
    }
  }

  @Test
  void tokensThatReturnDuringACompactionKeepTheirNewRecordsAndNoOldOnes() {
    try (StoreFixture db = filled()) {
      String returning = keyOf(HALF, FILES * KEYS_PER_FILE - 1);
      String cached = keyOf(HALF, 100);
      assertThat(db.newest(cached)).isNotNull();
      discard(db, HALF);
      AtomicBoolean returned = new AtomicBoolean();

      while (!returned.get()) {
        var _ =
            db.store
                .splits()
                .purge()
                .step(() -> {
                  if (!returned.getAndSet(true)) {
                    clear(db, HALF, 1 << 20).forEach(db::apply);
                    discard(db, TokenSet.EMPTY);
                    db.put(returning, generator.nextTimestamp(), "new");
                  }
                });
      }

      assertThat(db.newest(cached)).isNull();
      assertThat(db.newest(returning)).isEqualTo("new");
      assertThat(records(db, HALF)).hasSize(1);
    }
  }

  @Test
  void aCachedRowOfAPurgedTokenDoesNotReturnWithIt() {
    try (StoreFixture db = new StoreFixture(directory)) {
      String key = keyOf(HALF, 100);
      db.put(key, generator.nextTimestamp(), "old");
      discard(db, HALF);
      assertThat(db.newest(key)).isEqualTo("old");
      finish(db, db.store.splits().purge());

      clear(db, HALF, 1 << 20).forEach(db::apply);
      discard(db, TokenSet.EMPTY);

      assertThat(db.newest(key)).isNull();
    }
  }

  @Test
  void theMarkerOfAnAttemptOnTheWholeShardIsKeptAndHashed() {
    try (StoreFixture db = new StoreFixture(directory)) {
      byte[] marker = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 3, 7};
      db.apply(entry -> entry.remember(marker, 1_000, bytes("aborted")));
      discard(db, ALL);

      finish(db, db.store.splits().purge());
      clear(db, ALL, 1 << 20).forEach(db::apply);

      assertThat(db.store.remembered(1_000, marker)).isEqualTo(bytes("aborted"));
      assertThat(hash(db)).extracting(StoreHash.Part::family).contains("remembered");
    }
  }

  @Test
  void aFailureInTheFilterFailsTheStepAndLosesNothing() {
    try (StoreFixture db = filled()) {
      List<String> kept = records(db, ALL.minus(HALF));
      discard(db, HALF);
      StorePurge purge = db.store.splits().purge();
      Runnable failing =
          () -> {
            throw new ArithmeticException();
          };

      assertThatThrownBy(
              () -> {
                while (purge.step(failing)) {}
              })
          .hasCauseInstanceOf(ArithmeticException.class);

      finish(db, purge);
      assertThat(records(db, ALL)).isEqualTo(kept);
    }
  }

  @Test
  void closingTheStoreEndsACompactionAndKeepsUnflushedWrites() throws InterruptedException {
    try (StoreFixture db = filled()) {
      String key = keyOf(QUARTER, 100);
      discard(db, HALF);
      ShardStore store = db.store;
      Thread closer = Thread.ofPlatform().unstarted(store::close);
      Runnable closing =
          () -> {
            if (closer.getState() == Thread.State.NEW) {
              db.put(key, generator.nextTimestamp(), "last");
              closer.start();
            }
            LockSupport.parkNanos(20_000_000);
          };

      // The store closes during this purge, or right after it.
      assertThatThrownBy(
              () -> {
                while (true) {
                  var _ = store.splits().purge().step(closing);
                }
              })
          .isInstanceOf(HalcyonException.class);

      closer.join();
      db.reopen();
      finish(db, db.store.splits().purge());
      assertThat(db.newest(key)).isEqualTo("last");
      assertThat(records(db, HALF)).isEmpty();
    }
  }

  /// One replica purges in random steps and crashes. The other never purges. Each plans the
  /// clearing of returning tokens at times, as a leader would.
  @SeededTest(runs = 4)
  void replicasAgreeAtEveryIndexWhateverTheirProgress(RandomGenerator random, @TempDir Path root) {
    List<Consumer<EntryWriter>> log = new ArrayList<>();
    boolean filters = random.nextInt(4) > 0;
    long stepBytes = random.nextLong(500, 8_000);
    StoreFixture purging = new StoreFixture(root.resolve("purging"));
    try (StoreFixture idle = new StoreFixture(root.resolve("idle"))) {
      StorePurge purge = purging.store.splits().newPurge(stepBytes, filters);
      for (int round = 0; round < 40; round++) {
        TokenSet discarded = idle.store.splits().discarded().all();
        TokenSet some = random.nextBoolean() ? HALF : QUARTER;
        int action = round < 4 ? 9 : random.nextInt(10);
        if (action < 2) {
          log.add(entry -> DiscardedTokens.write(discarded.union(some), entry));
        } else if (action == 2 && !discarded.intersection(some).isEmpty()) {
          log.addAll(clear(random.nextBoolean() ? idle : purging, some, 8_000));
          log.add(entry -> DiscardedTokens.write(discarded.minus(some), entry));
        } else if (action == 3) {
          Path copy = purging.crashCopy(root.resolve("crash" + round));
          purging.close();
          purging = new StoreFixture(copy);
          purge = purging.store.splits().newPurge(stepBytes, filters);
        } else {
          log.add(writes(ALL.minus(discarded), random));
        }
        catchUp(idle, log);
        catchUp(purging, log);
        if (random.nextInt(4) == 0) {
          purging.store.flush();
        }
        for (int steps = random.nextInt(6); steps > 0; steps--) {
          var _ = purge.step(() -> {});
        }
        assertThat(hash(purging)).as("round " + round).isEqualTo(hash(idle));
      }

      finish(purging, purge);

      TokenSet owned = ALL.minus(idle.store.splits().discarded().all());
      assertThat(records(purging, ALL)).isNotEmpty().isEqualTo(records(idle, owned));
    } finally {
      purging.close();
    }
  }

  private Consumer<EntryWriter> writes(TokenSet owned, RandomGenerator random) {
    EntryWriter effects = new EntryWriter().begin(0);
    int first = random.nextInt(400);
    for (int i = 0; i < 60; i++) {
      String key = key(first + random.nextInt(200));
      if (owned.contains(StoredKey.token(bytes(key)))) {
        generator.write(effects, key, random);
      }
    }
    return appending(effects.finish(0, 0));
  }

  private static void catchUp(StoreFixture db, List<Consumer<EntryWriter>> log) {
    log.subList((int) db.index, log.size()).forEach(db::apply);
  }

  private static List<Consumer<EntryWriter>> clear(
      StoreFixture leader, TokenSet tokens, int pageBytes) {
    List<Consumer<EntryWriter>> entries = new ArrayList<>();
    for (byte[] cursor = {}; cursor != null; ) {
      RecordPage page = leader.store.splits().planPurge(tokens, cursor, pageBytes);
      entries.add(appending(page.effects()));
      cursor = page.next();
    }
    return entries;
  }

  private static Consumer<EntryWriter> appending(byte[] effects) {
    return entry -> entry.append(new EntryReader(effects, 0, effects.length));
  }

  /// Returns a store whose last level has files of incompressible values.
  private StoreFixture filled() {
    StoreFixture db = new StoreFixture(directory.resolve("store"));
    RandomGenerator random = Randomness.seeded(1);
    byte[] value = new byte[VALUE_BYTES];
    for (int file = 0; file < FILES; file++) {
      int first = file * KEYS_PER_FILE;
      db.apply(entry -> {
        for (int key = first; key < first + KEYS_PER_FILE; key++) {
          random.nextBytes(value);
          entry.put(bytes(key(key)), generator.nextTimestamp(), 0, value, 0, value.length);
        }
      });
      db.store.splits().compact();
    }
    return db;
  }

  private static String key(int number) {
    return "\1k%06d".formatted(number);
  }

  /// Returns the last key of some tokens up to a number.
  private static String keyOf(TokenSet tokens, int last) {
    return tokens.contains(StoredKey.token(bytes(key(last)))) ? key(last) : keyOf(tokens, last - 1);
  }

  private static void discard(StoreFixture db, TokenSet all) {
    db.apply(entry -> DiscardedTokens.write(all, entry));
  }

  private static void purgeHalfOfTheFiles(StoreFixture db, long stored) {
    stepUntil(
        db.store.splits().newPurge(TWO_FILES, true),
        () -> db.store.splits().discarded().unpurgedBytes() <= 0.55 * stored);
    assertThat(records(db, HALF)).isNotEmpty();
  }

  private static void finish(StoreFixture db, StorePurge purge) {
    stepUntil(purge, () -> db.store.splits().discarded().unpurged().isEmpty());
  }

  /// A step does not advance while RocksDB compacts one of its files.
  private static void stepUntil(StorePurge purge, BooleanSupplier done) {
    for (int steps = 0; !done.getAsBoolean(); steps++) {
      assertThat(steps).as("steps").isLessThan(10_000);
      if (!purge.step(() -> {})) {
        LockSupport.parkNanos(5_000_000);
      }
    }
  }

  private static List<StoreHash.Part> hash(StoreFixture db) {
    return parts(db.store.hasher(() -> 0));
  }

  private static List<StoreHash.Part> parts(StoreHasher hasher) {
    var _ = hasher.step(Long.MAX_VALUE);
    return hasher.result().orElseThrow().parts();
  }

  /// The bytes that compactions have read and written, and the records written to memtables.
  private record Work(long read, long written, long records) {
    static Work of(StoreFixture db) {
      RocksResources rocks = db.environment.rocks();
      return new Work(
          rocks.ticker(TickerType.COMPACT_READ_BYTES),
          rocks.ticker(TickerType.COMPACT_WRITE_BYTES),
          rocks.ticker(TickerType.NUMBER_KEYS_WRITTEN));
    }

    Work minus(Work before) {
      return new Work(read - before.read, written - before.written, records - before.records);
    }
  }
}
