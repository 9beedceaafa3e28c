package io.halcyon.raftstorage.engine.ingest;

import static io.halcyon.raftstorage.engine.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.engine.TextVisitor;
import io.halcyon.raftstorage.engine.maintenance.StoreHash;
import io.halcyon.raftstorage.engine.maintenance.StoreHasher;
import io.halcyon.raftstorage.engine.move.TokenWriteTracker;
import io.halcyon.raftstorage.engine.rocks.StoreProperties;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A linked run leaves what the same puts leave in a memtable, also across crashes.
class AppendedRunsTest {
  private static final int RUN = AppendedRuns.RECORDS_MIN;
  private static final TokenSet ALL_TOKENS = TokenSet.of(new long[] {0}, new long[] {-1});

  @TempDir Path directory;
  private StoreFixture db;

  @BeforeEach
  void open() {
    db = new StoreFixture(directory.resolve("store"));
  }

  @AfterEach
  void close() {
    db.close();
  }

  private static String key(int table, int row) {
    return "\2\0\0\0" + (char) table + "\0\1" + (1_000_000 + row) + "\0\0\0\7";
  }

  private static Consumer<EntryWriter> rows(int table, int first, int count, long ts) {
    return entry -> {
      for (int row = first; row < first + count; row++) {
        StoreFixture.put(entry, key(table, row), ts, "v" + ts);
      }
    };
  }

  private static StoreHash hash(StoreFixture of) {
    StoreHasher hasher = of.store.hasher(() -> 0);
    while (hasher.result().isEmpty()) {
      hasher.step(1 << 20);
    }
    return hasher.result().orElseThrow();
  }

  private StoreFixture crashed(String name) {
    return new StoreFixture(db.crashCopy(directory.resolve(name)));
  }

  @Test
  void eachRunEntersTheLastLevelAndTheOtherWritesOfItsEntryStay() {
    assertThat(db.newest(key(2, 5))).isNull();

    db.apply(
        rows(1, 0, 1, 10)
            .andThen(rows(2, 0, RUN, 10))
            .andThen(rows(3, 0, 1, 10))
            .andThen(rows(4, 0, RUN, 10))
            .andThen(rows(1, 1, 1, 10)));

    assertThat(db.store.measurements().filesAtLevel(StoreProperties.LEVELS - 1)).isEqualTo(2);
    assertThat(db.changes(key(1, 0), null, 9, 10, 1)).hasSize(2 * RUN + 3);
    assertThat(db.newest(key(2, 5))).isEqualTo("v10");
    assertThat(db.read(key(2, 5), 9)).isNull();
  }

  @Test
  void aFewWideRowsAreARunToo() {
    String half = "x".repeat(AppendedRuns.BYTES_MIN / 2);
    db.apply(entry -> {
      StoreFixture.put(entry, key(1, 0), 10, half);
      StoreFixture.put(entry, key(1, 1), 10, half);
    });

    assertThat(db.store.measurements().linkedBytes()).isPositive();
    assertThat(db.newest(key(1, 1))).isEqualTo(half);
  }

  @Test
  void shortRunsAndRunsAmongStoredRowsAreNotLinked() {
    db.apply(rows(1, 0, RUN - 1, 10));
    db.store.flush();
    db.apply(rows(1, RUN - 2, RUN, 20));

    assertThat(db.store.measurements().linkedBytes()).isZero();
    assertThat(db.read(key(1, RUN - 2), 19)).isEqualTo("v10");
  }

  @Test
  void anIndexWhoseFileEntersLevel0UsesTheMemtableForAWhile() {
    db.apply(rows(1, 0, 1, 1).andThen(rows(3, 0, 1, 1)));
    db.store.flush();
    db.store.filePurge().run(1);
    db.apply(rows(2, 0, RUN, 10));
    long first = db.store.measurements().linkedBytes();
    assertThat(first).isPositive();

    db.apply(rows(2, RUN, RUN, 11));
    assertThat(db.store.measurements().linkedBytes()).isEqualTo(first);
    db.apply(rows(4, 0, RUN, 12));
    assertThat(db.store.measurements().linkedBytes()).isGreaterThan(first);
  }

  @Test
  void keyValuePairsAreNotLinkedBecauseTheirReadersDoNotWait() {
    db.apply(entry -> {
      for (int row = 0; row < RUN; row++) {
        StoreFixture.put(entry, "\1common" + (1_000_000 + row), 10, "v");
      }
    });

    assertThat(db.store.measurements().linkedBytes()).isZero();
  }

  @Test
  void anEarlierWriteOfTheSameEntryDoesNotHideTheRun() {
    db.apply(rows(1, 5, 1, 9).andThen(rows(1, 0, RUN, 10)));
    Consumer<EntryWriter> drop = entry -> entry.drop(bytes(key(2, 0)), bytes(key(3, 0)));
    db.apply(drop.andThen(rows(2, 0, RUN, 11)));

    assertThat(db.newest(key(1, 5))).isEqualTo("v10");
    assertThat(db.newest(key(2, 5))).isEqualTo("v11");
  }

  @Test
  void aRunAheadOfTheAppliedIndexIsInvisibleToEarlierReads() {
    db.apply(rows(1, 0, RUN, 50));

    try (StoreFixture restarted = crashed("crash")) {
      assertThat(restarted.index).isZero();
      assertThat(restarted.newest(key(1, 0))).isEqualTo("v50");
      assertThat(restarted.read(key(1, 0), 49)).isNull();
      assertThat(new TextVisitor(10).walk(restarted.store, key(1, 0), key(2, 0), 49, RUN))
          .isEmpty();
    }
  }

  @Test
  void aHashedIndexIsNotReplayedWithALaterRun() {
    db.put("a", 1, "x");
    var _ = hash(db);
    db.apply(rows(1, 0, RUN, 50));

    assertThat(db.store.measurements().linkedBytes()).isPositive();
    try (StoreFixture restarted = crashed("crash")) {
      assertThat(restarted.index).isEqualTo(1);
    }
  }

  @Test
  void aHashInProgressDoesNotSeeALaterRun() {
    db.put("a", 1, "x");
    StoreHash before = hash(db);
    StoreHasher hasher = db.store.hasher(() -> 0);

    db.apply(rows(1, 0, RUN, 50));
    while (hasher.result().isEmpty()) {
      hasher.step(1 << 20);
    }

    assertThat(hasher.result()).contains(before);
  }

  @Test
  void aTokenMoveLearnsOfAppendedRows() {
    TokenWriteTracker tracker = db.store.moves().startTracking(ALL_TOKENS);
    db.apply(rows(1, 0, RUN, 50));

    assertThat(tracker.size()).isEqualTo(RUN);
  }

  @SeededTest(runs = 2)
  void replayAfterACrashGivesWhatMemtablesGive(RandomGenerator random) {
    List<Consumer<EntryWriter>> log = new ArrayList<>();
    try (StoreFixture unlinked = new StoreFixture(directory.resolve("unlinked"))) {
      var _ = unlinked.store.moves().startTracking(TokenSet.of(new long[] {0}, new long[] {0}));
      for (int step = 1; step <= 24; step++) {
        long ts = step;
        int table = 1 + random.nextInt(3);
        int first = random.nextInt(4) * RUN;
        log.add(
            switch (step == 1 ? 0 : random.nextInt(6)) {
              case 0, 1, 2 -> rows(table, first, RUN, ts);
              case 3 -> rows(table, first + 1, 1, ts);
              case 4 -> entry -> entry.drop(bytes(key(table, 0)), bytes(key(table + 1, 0)));
              default ->
                  entry -> {
                    for (int row = first; row < first + RUN; row++) {
                      entry.delete(bytes(key(table, row)), ts);
                    }
                  };
            });
        unlinked.apply(log.getLast());
        db.apply(log.getLast());
        if (step % 8 == 0) {
          try (StoreFixture restarted = crashed("crash" + step)) {
            log.subList((int) restarted.index, log.size()).forEach(restarted::apply);
            assertThat(hash(restarted)).isEqualTo(hash(unlinked));
          }
        }
      }
      assertThat(db.store.measurements().linkedBytes()).isPositive();
      assertThat(unlinked.store.measurements().linkedBytes()).isZero();
      assertThat(hash(db)).isEqualTo(hash(unlinked));
    }
  }
}
