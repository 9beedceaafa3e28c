package io.halcyon.raftstorage.engine.ingest;

import static io.halcyon.raftstorage.engine.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.core.wire.PairWriter;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.engine.TextVisitor;
import io.halcyon.raftstorage.engine.maintenance.StoreHash;
import io.halcyon.raftstorage.engine.maintenance.StoreHasher;
import io.halcyon.raftstorage.engine.move.TokenWriteTracker;
import io.halcyon.raftstorage.engine.rocks.BatchBuffer;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.StoreProperties;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.entry.Ingestion;
import io.halcyon.raftstorage.entry.SstFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/// An ingestion leaves what the same load through the log leaves, also across crashes.
class IngestionTest {
  @TempDir Path directory;
  private StoreFixture db;
  private StagedFiles staged;

  @BeforeEach
  void open() throws IOException {
    db = new StoreFixture(directory.resolve("store"));
    staged = StagedFiles.open(StoreFixture.SHARD, db.directory);
  }

  @AfterEach
  void close() {
    db.close();
  }

  /// Each value is the key's position.
  private static byte[] pairs(String... keys) {
    PairWriter pairs = new PairWriter();
    for (int i = 0; i < keys.length; i++) {
      pairs.add(bytes(keys[i]), bytes(Integer.toString(i)));
    }
    return pairs.toBytes();
  }

  private void ingest(long timestamp, String... keys) throws IOException {
    Ingestion ingestion = staged.build(db.store, pairs(keys), timestamp);
    db.apply(entry -> entry.ingest(ingestion));
  }

  private Path pathOf(SstFile file) {
    return StagedFiles.path(StagedFiles.directoryOf(db.directory), file);
  }

  /// Returns the store that a crash would leave now.
  private StoreFixture crashed(String name) throws IOException {
    Path copy = db.crashCopy(directory.resolve(name));
    Path files = Files.createDirectories(StagedFiles.directoryOf(copy));
    for (Path file :
        StoreFixture.tables(Files.createDirectories(StagedFiles.directoryOf(db.directory)))) {
      Files.copy(file, files.resolve(file.getFileName()));
    }
    return new StoreFixture(copy);
  }

  private static StoreHash hash(StoreFixture of) {
    StoreHasher hasher = of.store.hasher(() -> 0);
    while (hasher.result().isEmpty()) {
      hasher.step(1 << 20);
    }
    return hasher.result().orElseThrow();
  }

  @Test
  void theFileBecomesATableWithTheLastOfEqualKeys() throws IOException {
    Ingestion ingestion = staged.build(db.store, pairs("kc", "ka", "kb", "ka"), 50);
    db.apply(entry -> entry.ingest(ingestion));

    assertThat(
            Files.isSameFile(
                StoreFixture.tables(db.directory).getFirst(), pathOf(ingestion.file())))
        .isTrue();
    assertThat(db.scan("a", "z", false, 49, 10)).isEmpty();
    assertThat(db.changes("a", "z", 49, 50, 10)).containsExactly("ka@50=3", "kb@50=2", "kc@50=0");
  }

  @SeededTest(runs = 3)
  void replayAfterACrashGivesWhatLoggedLoadsGive(RandomGenerator random) throws IOException {
    List<Consumer<EntryWriter>> log = new ArrayList<>();
    try (StoreFixture logged = new StoreFixture(directory.resolve("logged"))) {
      for (int step = 1; step <= 45; step++) {
        long ts = step;
        int number = 10 + random.nextInt(30);
        String key = "k" + number;
        byte[] pairs = pairs(key, "k" + (number + random.nextInt(4)));
        int choice = random.nextInt(10);
        if (choice < 5 && !db.store.holdsAnyOf(pairs)) {
          Ingestion ingestion = staged.build(db.store, pairs, ts);
          log.add(entry -> entry.ingest(ingestion));
          logged.apply(entry -> entry.load(pairs, ts));
        } else {
          log.add(
              switch (choice) {
                case 5, 6 -> entry -> StoreFixture.put(entry, key, ts, "put");
                case 7 -> entry -> entry.drop(bytes(key), bytes("k" + (number + 3)));
                default -> entry -> entry.delete(bytes(key), ts);
              });
          logged.apply(log.getLast());
        }
        var _ = db.newest(key); // fills the row cache
        db.apply(log.getLast());
        assertThat(db.newest(key)).isEqualTo(logged.newest(key));
        if (step % 15 == 0) {
          try (StoreFixture restarted = crashed("crash" + step)) {
            log.subList((int) restarted.index, log.size()).forEach(restarted::apply);
            assertThat(hash(restarted)).isEqualTo(hash(logged));
          }
        } else if (random.nextInt(12) == 0) {
          db.store.flush();
        }
      }
      assertThat(hash(db)).isEqualTo(hash(logged));
    }
  }

  @Test
  void aFileAheadOfTheAppliedIndexIsInvisibleToEarlierReads() throws IOException {
    ingest(50, "ka", "kb");
    try (StoreFixture restarted = crashed("crash")) {
      assertThat(restarted.index).isZero();
      assertThat(restarted.newest("ka")).isEqualTo("0");
      assertThat(restarted.read("ka", 49)).isNull();
      assertThat(restarted.scan("a", "z", false, 49, 10)).isEmpty();
      assertThat(new TextVisitor(10).walk(restarted.store, "a", "z", 49, 10)).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplayedDeletionOfAnAbsentKeyLeavesALaterFileAlone(boolean hasHistory) throws IOException {
    if (hasHistory) {
      db.put("ka", 10, "old");
      db.delete("ka", 20);
      db.store.flush();
    }
    db.delete("ka", 40);
    Ingestion ingestion = staged.build(db.store, pairs("ka"), 50);
    db.apply(entry -> entry.ingest(ingestion));
    try (StoreFixture restarted = crashed("crash")) {
      assertThat(restarted.index).isEqualTo(db.index - 2);
      assertThat(restarted.newest("ka")).isEqualTo("0");
      restarted.delete("ka", 40);
      restarted.apply(entry -> entry.ingest(ingestion));
      assertThat(hash(restarted)).isEqualTo(hash(db));
    }
  }

  @Test
  void aHashedIndexIsNotReplayedWithALaterFile() throws IOException {
    db.put("a", 1, "x");
    var _ = hash(db);
    ingest(50, "ka", "kb");
    try (StoreFixture restarted = crashed("crash")) {
      assertThat(restarted.index).isEqualTo(1);
    }
  }

  @Test
  void cachedAbsencesAreForgotten() throws IOException {
    String table = "\2\0\0\0";
    for (List<String> keys :
        List.of(
            List.of("\1a", "\1b"),
            List.of(table + "1a", table + "1b"),
            List.of(table + "2a", table + "3a"),
            List.of("\1c", table + "4a"))) {
      assertThat(keys).allMatch(key -> db.newest(key) == null);
      ingest(50, keys.toArray(String[]::new));
      assertThat(keys).allMatch(key -> db.newest(key) != null);
    }
  }

  @Test
  void onlyTheCachedScansThatAFileOverlapsAreForgotten() throws IOException {
    ingest(10, IntStream.range(1000, 1900).mapToObj(i -> "k" + i).toArray(String[]::new));
    TextVisitor visitor = new TextVisitor(300);
    visitor.walk(db.store, "a", "z", 10, 1000);
    ingest(20, "k1400x", "k1700x");

    assertThat(visitor.walk(db.store, "a", "z", 20, 1000)).contains("k1400x=0", "k1700x=1");
    assertThat(visitor.read).isEqualTo(602);
  }

  @Test
  void aTokenMoveLearnsOfIngestedKeys() throws IOException {
    TokenWriteTracker tracker =
        db.store.moves().startTracking(TokenSet.of(new long[] {0}, new long[] {-1}));
    ingest(50, "\1a", "\1b");
    assertThat(tracker.size()).isEqualTo(2);
  }

  @Test
  void keyValuePairsThatOverlapTheMemtableForceNoFlush() throws IOException {
    db.put("kb", 1, "x");
    ingest(50, "ka", "kc");
    assertThat(db.scan("a", "z", false, 50, 10)).isEqualTo("ka=0 kb=x kc=1");
    assertThat(StoreFixture.tables(db.directory)).isEmpty();
    assertThat(db.store.measurements().copiedRecords()).isEqualTo(2);
  }

  @Test
  void rowsThatOverlapTheMemtableAreLinkedAfterAFlush() throws IOException {
    String table = "\2\0\0\0\1\0\1";
    db.put(table + "b", 1, "x");
    long flushed = db.index;
    Ingestion ingestion = staged.build(db.store, pairs(table + "a", table + "c"), 50);

    db.apply(entry -> entry.ingest(ingestion));
    ingest(51, table + "aa", table + "d");

    assertThat(db.store.measurements().copiedRecords()).isZero();
    assertThat(db.store.durableIndex()).isEqualTo(flushed);
    assertThat(db.scan(table, table + "z", false, 51, 10).replace(table, ""))
        .isEqualTo("a=0 aa=0 b=x c=1 d=1");
    try (StoreFixture restarted = crashed("crash")) {
      assertThat(restarted.index).isEqualTo(flushed);
      restarted.apply(entry -> entry.ingest(ingestion));
      assertThat(hash(restarted)).isEqualTo(hash(db));
    }
  }

  @Test
  void overlappingFilesDoNotPileUpWhileCompactionsLag() throws IOException, RocksDBException {
    List<Ingestion> files = new ArrayList<>();
    for (int i = 0; i < SstIngester.LEVEL_0_FILES_MAX + 10; i++) {
      files.add(staged.build(db.store, pairs("ka" + i, "kz" + i), 50));
    }
    db.store.close();
    try (Database database =
        Database.open(StoreFixture.SHARD, db.directory, db.environment.rocks())) {
      database.rocks().pauseBackgroundWork();
      BatchBuffer batch = BatchBuffer.of(database);
      files.forEach(file -> SstIngester.apply(database, file, true, () -> {}, batch));
      long level0 = database.filesAtLevel(0);
      int linked = StoreFixture.tables(db.directory).size();
      database.rocks().continueBackgroundWork();

      assertThat(level0).isEqualTo(SstIngester.LEVEL_0_FILES_MAX);
      assertThat(batch.count()).isEqualTo(2 * (files.size() - linked));
    }
  }

  @Test
  void manySmallFilesAreMerged() throws IOException {
    for (int i = 10; i < 50; i++) {
      ingest(i, "k" + i);
    }
    String before = db.scan("a", "z", false, 50, 100);

    assertThat(db.store.compactSmallFiles()).isTrue();
    assertThat(db.store.compactSmallFiles()).isFalse();
    assertThat(db.store.measurements().filesAtLevel(StoreProperties.LEVELS - 1)).isEqualTo(1);
    assertThat(db.scan("a", "z", false, 50, 100)).isEqualTo(before);
  }

  @Test
  void aDamagedOrMissingFileIsNeverSkipped() throws IOException {
    Ingestion ingestion = staged.build(db.store, pairs("ka"), 50);
    byte[] content = staged.read(ingestion.file());
    content[3] ^= 1;
    Files.write(pathOf(ingestion.file()), content);
    assertThatThrownBy(() -> db.apply(entry -> entry.ingest(ingestion)))
        .hasMessageContaining("does not match its checksum");
    Files.delete(pathOf(ingestion.file()));
    assertThatThrownBy(() -> db.apply(entry -> entry.ingest(ingestion)))
        .hasMessageContaining("is missing");
    assertThat(db.store.appliedIndex()).isZero();
  }

  @Test
  void aRestartDeletesPartialFilesAndKeepsOthersUntilTheLogIsPurged() throws IOException {
    Path whole = pathOf(staged.build(db.store, pairs("ka"), 50).file());
    Path partial = Files.createFile(whole.resolveSibling("1.partial"));
    Path link = Files.createLink(whole.resolveSibling(whole.getFileName() + ".link"), whole);

    StagedFiles reopened = StagedFiles.open(StoreFixture.SHARD, db.directory);
    assertThat(List.of(partial, link)).noneMatch(Files::exists);
    for (int i = 0; i <= FileRetention.GRACE_SWEEPS; i++) {
      reopened.sweep(7, () -> 7);
    }
    assertThat(whole).exists();
    reopened.sweep(8, () -> 9);
    assertThat(whole).doesNotExist();
  }
}
