package io.halcyon.raftstorage.engine.rocks;

import static io.halcyon.raftstorage.engine.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.read.ScanPage;
import io.halcyon.raftstorage.engine.read.ScanRange;
import io.halcyon.txn.participant.WouldBlockException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class ReadScopeTest {
  private static final int KEYS = 10_000;

  private StoreFixture db;

  @BeforeEach
  void fill(@TempDir Path directory) {
    db = new StoreFixture(directory);
    putAll(10, "old");
  }

  @AfterEach
  void close() {
    db.close();
  }

  /// In descending order, so that no sequential lookup takes the prefetch's place.
  private void putAll(long timestamp, String prefix) {
    db.apply(entry ->
        IntStream.range(0, KEYS)
            .map(i -> KEYS - 1 - i)
            .forEach(i -> StoreFixture.put(entry, key(i), timestamp, prefix + i)));
  }

  private static String key(int number) {
    return "k" + (100_000 + number);
  }

  private static void wouldBlock(Supplier<@Nullable String> read) {
    assertThatThrownBy(() -> ReadScope.cacheOnly(read)).isInstanceOf(WouldBlockException.class);
  }

  @Test
  void aCacheOnlyReadIsRefusedUntilItsBlocksAreCached() {
    db.reopen();
    wouldBlock(() -> db.newest(key(7)));
    wouldBlock(() -> db.scan(key(7), key(9), false, 10, 5));

    assertThat(db.newest(key(7))).isEqualTo("old7");

    assertThat(ReadScope.cacheOnly(() -> db.scan(key(8), key(9), false, 10, 5)))
        .isEqualTo(key(8) + "=old8");
    wouldBlock(() -> db.scan(key(7), key(3000), false, 10, 3000));
  }

  /// Each first byte gets a file of its own, and there are more of them than may be open.
  @Test
  void aKeyInAFileThatIsNotOpenIsNotTakenForAbsent() throws RocksDBException {
    for (char first = 1; first < 200; first++) {
      db.put(first + "x", 11, "v");
    }
    db.store.close();
    try (Database database =
        Database.open(StoreFixture.SHARD, db.directory, db.environment.rocks())) {
      database.rocks().compactRange(database.handle(ColumnFamily.NEWEST));
    }
    db.reopen();
    assertThat(StoreFixture.tables(db.directory)).hasSizeGreaterThan(150);

    for (char first = 1; first < 200; first++) {
      String key = first + "x";
      wouldBlock(() -> db.newest(key));
      wouldBlock(() -> db.scan(key, key + "z", false, 20, 5));
    }
    db.store.close();
    try (Database database =
        Database.open(StoreFixture.SHARD, db.directory, db.environment.rocks())) {
      for (char first = 1; first < 200; first++) {
        byte[] key = bytes(first + "x");
        wouldBlock(() -> Arrays.toString(database.get(ColumnFamily.NEWEST, key)));
      }
    }
  }

  @Test
  void onlyALargeReadHoldsAPermit() {
    Semaphore permits = new Semaphore(2);

    ReadScope.limited(
        permits,
        () -> {
          db.scan(key(0), key(100), false, 10, KEYS);
          assertThat(permits.availablePermits()).isEqualTo(2);
          db.scan("k", "l", false, 10, KEYS);
          assertThat(permits.availablePermits()).isEqualTo(1);
        });

    assertThat(permits.availablePermits()).isEqualTo(2);
  }

  @Test
  void cacheOnlyWorkIsBoundedForRowsAndTombstones() {
    db.scan("k", "l", false, 10, KEYS);
    wouldBlock(() -> db.scan("k", "l", false, 10, KEYS));

    db.apply(entry -> IntStream.range(0, KEYS / 2).forEach(i -> entry.removeIntent(bytes(key(i)))));
    wouldBlock(() -> db.store.intents(bytes("k"), null, false, 1).toString());
  }

  @Test
  void aSnapshotHidesLaterEntriesEvenFromTheRowCache() {
    String seen =
        db.store.onSnapshot(() -> {
          CompletableFuture.runAsync(() -> db.put(key(1), 20, "new")).join();
          return db.newest(key(1)) + " " + db.scan(key(1), key(2), false, 30, 5);
        });

    assertThat(seen).isEqualTo("old1 " + key(1) + "=old1");
    assertThat(db.newest(key(1))).isEqualTo("new");
  }

  @Test
  void anEntryMovesPrefetchedVersionsToHistory() {
    String large = "x".repeat(10_000);
    db.put(key(3), 11, large);
    db.delete(key(4), 12);
    db.reopen();

    putAll(20, "new");

    assertThat(db.read(key(3), 15)).isEqualTo(large);
    assertThat(db.read(key(4), 15)).isNull();
    for (int i = 5; i < KEYS; i++) {
      assertThat(db.read(key(i), 15)).isEqualTo("old" + i);
    }
  }

  @Test
  void aShortPageDoesNotWalkTheHistoryOfTheWholeRange() {
    putAll(20, "new");
    db.put(key(KEYS - 1), 40, "later");

    ScanPage page =
        db.store.scan(
            new ScanRange(bytes("k"), bytes("l"), false, 30, 10, Long.MAX_VALUE, false, _ -> true));

    assertThat(page.items()).hasSize(10);
    assertThat(page.skipped()).isLessThan(100);
    assertThat(db.scan("k", "l", false, 30, 1000)).endsWith("=new" + (KEYS - 1));
  }
}
