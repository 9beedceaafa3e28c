package io.halcyon.raftstorage.engine.cache;

import static io.halcyon.raftstorage.engine.StoreFixture.bytes;
import static io.halcyon.raftstorage.engine.StoreFixture.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.wire.PairWriter;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.engine.TextVisitor;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.write.OldVersions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Walks show what scans show, whatever earlier ones have left, and read only what has changed.
@Tag("slow")
class ScanCacheTest {
  private static final int BATCH = 300;
  private static final int ROWS = 10 * BATCH;
  private static final long LOADED = 10;

  @TempDir Path directory;
  private final TextVisitor visitor = new TextVisitor(BATCH);
  private StoreFixture db;

  @BeforeEach
  void open() {
    db = new StoreFixture(directory.resolve("one"));
    load("k", "v");
  }

  @AfterEach
  void close() {
    db.close();
  }

  private void load(String table, String value) {
    PairWriter pairs = new PairWriter();
    for (int row = 0; row < ROWS; row++) {
      pairs.add(bytes("%s%05d".formatted(table, row)), bytes(value));
    }
    db.apply(entry -> entry.load(pairs.toBytes(), LOADED));
  }

  private static String key(int row) {
    return "k%05d".formatted(row);
  }

  /// Returns how many rows a walk has read from RocksDB.
  private int walk(String start, String end, long ts) {
    String walked = visitor.walk(db.store, start, end, ts, 1_000);
    assertThat(walked)
        .as("%s to %s at %d", start, end, ts)
        .isEqualTo(db.scan(start, end, false, ts, 10_000));
    return visitor.read;
  }

  private int walk(long ts) {
    return walk("k", "l", ts);
  }

  @Test
  void onlyTheStretchesThatWereWrittenToAreReadAgain() {
    assertThat(walk(20)).isEqualTo(ROWS);
    db.put("another table", 21, "x");
    assertThat(walk(22)).isZero();

    db.put(key(5), 23, "changed");
    db.delete(key(2_000), 24);

    assertThat(walk(25)).isEqualTo(2 * BATCH - 1);
    assertThat(walk(26)).isZero();
    assertThat(db.environment.scans().misses()).isEqualTo(ROWS + 2 * BATCH - 1);
    assertThat(db.environment.scans().hits()).isEqualTo(3 * ROWS - 2 * BATCH - 1);
  }

  /// The later ones of such keys are known to be new, and not looked for.
  @Test
  void aRunOfNewKeysThatReachesIntoAStretchShows() {
    walk(20);

    db.apply(entry -> {
      for (int row = 0; row < 2 * OldVersions.RUN_KEYS_MIN; row++) {
        StoreFixture.put(entry, "j%05d".formatted(row), 21, "before the range");
      }
      StoreFixture.put(entry, "k0", 21, "before its first row");
    });

    assertThat(walk(22)).isPositive();
  }

  @Test
  void aReadOfThePastDoesNotGetWhatWasKeptOfThePresent() {
    db.put(key(5), 30, "changed");
    db.delete(key(2_000), 40);
    walk(50);

    walk(35);
    walk(20);
    walk(LOADED - 1);
  }

  @Test
  void aReadOfThePresentDoesNotGetWhatWasKeptOfThePast() {
    db.put(key(1_000) + "new", 30, "inserted");
    db.delete(key(2_000), 40);
    walk(20);

    walk(50);
  }

  @Test
  void aRowThatHasComeAndGoneSinceAWalkShowsInBetween() {
    db.put(key(1_000) + "new", 30, "inserted");
    db.delete(key(1_000) + "new", 40);
    walk(20);

    walk(35);
  }

  @Test
  void aRowThatExpiresIsNotKept() {
    db.apply(entry -> entry.put(bytes(key(5)), 20, 2_000, bytes("x"), 0, 1));
    walk(seconds(1));

    assertThat(walk(seconds(3))).isEqualTo(BATCH - 1);
  }

  @Test
  void aWriteDuringAWalkKeepsOnlyItsOwnStretchOut() {
    visitor.meanwhile =
        () -> {
          if (visitor.read == 1) {
            db.put(key(1_000), 30, "changed");
          }
        };
    walk(20);
    visitor.meanwhile = () -> {};

    assertThat(walk(40)).isEqualTo(BATCH);
  }

  @Test
  void aWalkThatBeginsInTheMiddleOfAWriteKeepsNothing() {
    try (Database database =
        Database.open(new ShardId(4), directory.resolve("two"), db.environment.rocks())) {
      CachedRuns cachedRuns = new CachedRuns(db.environment.scans());
      NewestRows rows = new NewestRows(database, db.environment.rows(), cachedRuns);
      rows.beginWrite();
      rows.invalidate(bytes("b"), 0, 1);

      try (CachedRuns.Watch watch = rows.watch(bytes("a"), bytes("c"))) {
        rows.endWrite();
        watch.offer(
            new CachedRun.Rows(bytes("a"), bytes("c"), BATCH, 0, visitor.finishBatch()), 0, 20);
      }

      assertThat(cachedRuns.containing(bytes("b"))).isNull();
    }
  }

  @Test
  void whatDifferentReadersWantIsKeptTogether() {
    visitor.kind = "a";
    walk(20);
    visitor.kind = "b";
    assertThat(walk(20)).isEqualTo(ROWS);

    visitor.kind = "a";
    assertThat(walk(20)).isZero();
  }

  @Test
  void ofATableThatIsTooLargeTheFirstPartStaysUntilNobodyReadsIt() {
    String wide = "w".repeat(1_000);
    load("m", wide);
    load("n", wide);
    long idle = seconds(ScanCache.IDLE_MILLIS / 1_000);
    walk("m", "n", seconds(1));

    assertThat(walk("m", "n", seconds(2))).isEqualTo(ROWS - 3 * BATCH);
    walk("n", "o", seconds(3));
    assertThat(walk("n", "o", seconds(4))).isEqualTo(ROWS);
    walk("n", "o", seconds(2) + idle);
    assertThat(walk("n", "o", seconds(3) + idle)).isEqualTo(ROWS - 3 * BATCH);
    assertThat(db.environment.scans().bytes()).isLessThan(StoreFixture.CONFIG.scanCacheBytes());
  }

  @Test
  void aStoreThatIsClosedGivesItsRoomBack() {
    walk(20);
    assertThat(db.environment.scans().bytes()).isPositive();

    db.store.close();

    assertThat(db.environment.scans().bytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void whateverIsWrittenBeforeAndDuringWalksTheyShowWhatScansShow(long seed) {
    Random random = new Random(seed);
    long[] now = {LOADED};
    visitor.meanwhile =
        () -> {
          if (random.nextInt(1_000) == 0) {
            write(random, ++now[0]);
          }
        };
    for (int step = 0; step < 150; step++) {
      if (random.nextBoolean()) {
        write(random, ++now[0]);
      }
      if (random.nextInt(40) == 0) {
        db.apply(entry -> entry.drop(bytes(key(100)), bytes(key(110 + random.nextInt(100)))));
      }
      visitor.stops = random.nextBoolean();
      visitor.kind = random.nextBoolean() ? "a" : "b";
      walk(
          random.nextBoolean() ? "k" : key(random.nextInt(ROWS / 2)),
          random.nextBoolean() ? "l" : key(ROWS / 2 + random.nextInt(ROWS / 2)),
          now[0] - (random.nextBoolean() ? 0 : random.nextInt(8)));
    }
    assertThat(db.environment.scans().hits()).isGreaterThan(10L * ROWS);
  }

  private void write(Random random, long ts) {
    String key = key(random.nextInt(ROWS));
    switch (random.nextInt(5)) {
      case 0 -> db.put(key, ts, "v" + ts);
      case 1 -> db.put(key + "+", ts, "v" + ts);
      case 2 -> db.delete(key, ts);
      default -> writeRun(random, key, ts);
    }
  }

  /// Writes or loads new keys in order, behind a key or from before the range into it.
  private void writeRun(Random random, String near, long ts) {
    boolean atStart = random.nextBoolean();
    List<String> keys = new ArrayList<>();
    for (int row = 0; row < 2 * OldVersions.RUN_KEYS_MIN; row++) {
      keys.add("%s-%05d-%03d".formatted(atStart ? "j" : near, ts, row));
    }
    keys.add("%s-%05d~".formatted(atStart ? "k" : near, 99_999 - ts));
    if (random.nextBoolean()) {
      db.apply(entry -> keys.forEach(key -> StoreFixture.put(entry, key, ts, "run")));
      return;
    }
    PairWriter pairs = new PairWriter();
    keys.forEach(key -> pairs.add(bytes(key), bytes("loaded")));
    db.apply(entry -> entry.load(pairs.toBytes(), ts));
  }
}
