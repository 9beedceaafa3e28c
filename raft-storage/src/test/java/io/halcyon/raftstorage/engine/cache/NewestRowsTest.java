package io.halcyon.raftstorage.engine.cache;

import static io.halcyon.raftstorage.engine.StoreFixture.bytes;
import static io.halcyon.raftstorage.engine.StoreFixture.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.wire.PairWriter;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.VersionSlice;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

/// Readers must not be able to tell that there is a cache of rows.
class NewestRowsTest {
  @TempDir Path directory;

  @Test
  void aRowIsReadFromTheStoreOnce() {
    try (StoreFixture db = new StoreFixture(directory)) {
      db.put("a", 10, "one");
      db.store.flush();
      db.reopen();

      assertThat(db.newest("a")).isEqualTo("one");
      assertThat(db.newest("a")).isEqualTo("one");

      assertThat(db.environment.rows().misses()).isEqualTo(1);
      assertThat(db.environment.rows().hits()).isEqualTo(1);
    }
  }

  @Test
  void aRowIsNotShownBeforeItsBatchIsWritten() {
    try (StorageEnvironment environment = StorageEnvironment.open(StoreFixture.CONFIG);
        Database database = Database.open(StoreFixture.SHARD, directory, environment.rocks())) {
      NewestRows rows =
          new NewestRows(database, environment.rows(), new CachedRuns(environment.scans()));

      rows.beginWrite();
      rows.put(bytes("a"), 0, 1, new VersionSlice().set(10, 0, bytes("one"), 0, 3));

      assertThat(rows.get(bytes("a"), 0, 1, new byte[64])).isEqualTo(RocksDB.NOT_FOUND);
    }
  }

  @Test
  void theRowsOfAnEntryThatFailedAreNeverShown() {
    try (StoreFixture db = new StoreFixture(directory)) {
      db.put("a", 10, "one");

      assertThatThrownBy(() ->
              db.apply(entry -> {
                put(entry, "a", 30, "two");
                put(entry, "a", 20, "out of order");
              }))
          .isInstanceOf(InvariantViolation.class);

      assertThat(db.newest("a")).isEqualTo("one");
    }
  }

  @Test
  void whateverChangesARowThatWasReadIsSeen() {
    try (StoreFixture db = new StoreFixture(directory)) {
      PairWriter pairs = new PairWriter();
      for (String key : new String[] {"deleted", "dropped", "loaded", "moved"}) {
        pairs.add(bytes(key), bytes("old"));
      }
      db.apply(entry -> entry.load(pairs.toBytes(), 10));
      assertThat(db.newest("deleted") + db.newest("loaded") + db.newest("moved"))
          .isEqualTo("oldoldold");
      pairs.clear();
      pairs.add(bytes("loaded"), bytes("new"));

      db.delete("deleted", 20);
      db.apply(entry -> entry.load(pairs.toBytes(), 30));
      db.apply(entry -> entry.removeRecord(ColumnFamily.NEWEST.code(), bytes("moved"), 5));

      assertThat(db.newest("deleted")).isNull();
      assertThat(db.newest("loaded")).isEqualTo("new");
      assertThat(db.newest("moved")).isNull();
      assertThat(db.newest("dropped")).isEqualTo("old");
      db.apply(entry -> entry.drop(bytes("dr"), bytes("ds")));
      assertThat(db.newest("dropped")).isNull();
    }
  }

  @Test
  void aKeyThatIsNotThereIsLookedForOnceAndWhateverBringsItIsSeen() {
    try (StoreFixture db = new StoreFixture(directory)) {
      for (String key : new String[] {"put", "loaded", "run99", "put"}) {
        assertThat(db.newest(key)).isNull();
      }
      assertThat(db.environment.rows().hits()).isOne();
      PairWriter pairs = new PairWriter();
      pairs.add(bytes("loaded"), bytes("b"));

      db.put("put", 10, "a");
      db.apply(entry -> entry.load(pairs.toBytes(), 20));
      db.apply(entry -> {
        for (int row = 10; row <= 99; row++) {
          put(entry, "run" + row, 30, "c");
        }
      });

      assertThat(db.newest("put") + db.newest("loaded") + db.newest("run99")).isEqualTo("abc");
    }
  }

  @Test
  void storesThatShareTheCacheDoNotSeeEachOthersRows() {
    try (StoreFixture db = new StoreFixture(directory.resolve("one"));
        ShardStore other =
            ShardStore.open(new ShardId(4), directory.resolve("other"), db.environment)) {
      db.put("a", 10, "one");

      assertThat(other.newest(bytes("a"))).isNull();
    }
  }
}
