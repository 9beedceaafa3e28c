package io.halcyon.raftstorage.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.BadSectors;
import io.halcyon.raftstorage.engine.StoreFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A table that cannot be read stops its store as damaged, whichever operation meets it.
@Tag("environment") // Linux
class ReadErrorTest {
  private static final int KEYS = 2_000;

  @TempDir Path directory;

  enum Operation {
    GET(db -> db.newest("k1000")),
    READ_OF_HISTORY(db -> db.read("k1000", 1)),
    SCAN(db -> db.scan("", null, false, 2, KEYS)),
    REVERSE_SCAN(db -> db.scan("", null, true, 2, KEYS)),
    CHANGES(db -> db.changes("", null, 0, 2, KEYS)),
    HASH(db -> db.store.hasher(() -> 0).step(Long.MAX_VALUE)),
    APPLY(db -> db.put("k1000", 3, "later")),
    GARBAGE_COLLECTION(db -> db.store.gc().collectGarbage(StoreFixture.seconds(600), 0)),
    /// Loads read nothing; the compaction that they cause does, and the next write learns of it.
    COMPACTION(db -> {
      for (int round = 0; round < 1_000; round++) {
        db.apply(entry -> entry.drop(StoreFixture.bytes("k1"), StoreFixture.bytes("k11")));
        db.store.flush();
      }
    });

    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    private final Consumer<StoreFixture> action;

    Operation(Consumer<StoreFixture> action) {
      this.action = action;
    }
  }

  private StoreFixture filled() {
    StoreFixture db = new StoreFixture(directory);
    for (long ts : List.of(1L, 2L)) {
      db.apply(entry -> {
        for (int i = 0; i < KEYS; i++) {
          StoreFixture.put(entry, "k" + i, ts, "value " + ts + " of " + i);
        }
      });
    }
    db.store.flush();
    db.reopen();
    return db;
  }

  @ParameterizedTest
  @EnumSource
  void anInputOutputErrorStopsTheStoreAsDamaged(Operation operation) throws IOException {
    try (StoreFixture db = filled()) {
      assertThat(BadSectors.inTablesOf(directory)).isPositive();

      assertThatThrownBy(() -> operation.action.accept(db)).isInstanceOf(HalcyonException.class);

      assertStoppedByReadError(db);
    }
  }

  @Test
  void aScrubThatCannotReadATableStopsTheStoreAsDamaged() throws IOException {
    try (StoreFixture db = filled()) {
      // The scrub opens tables by name. A directory can be opened, and fails every read.
      for (Path table : StoreFixture.tables(directory)) {
        Files.delete(table);
        Files.createFile(Files.createDirectory(table).resolve("x".repeat(100)));
      }

      assertThatThrownBy(() -> db.store.scrub(_ -> true)).isInstanceOf(HalcyonException.class);

      assertStoppedByReadError(db);
    }
  }

  @Test
  void aStoreWhoseManifestCannotBeReadIsDamaged() throws IOException {
    filled().close();
    Path manifest = directory.resolve(Files.readString(directory.resolve("CURRENT")).strip());
    Files.delete(manifest);
    Files.createSymbolicLink(manifest, BadSectors.UNREADABLE);

    assertThatThrownBy(() -> new StoreFixture(directory).close())
        .isInstanceOfSatisfying(
            HalcyonException.class,
            e -> assertThat(e.failure()).isInstanceOf(Failure.Corrupted.class));
  }

  private static void assertStoppedByReadError(StoreFixture db) {
    assertThat(db.store.failure())
        .isInstanceOfSatisfying(
            Failure.Corrupted.class,
            damage -> assertThat(damage.detail()).startsWith("read error"));
  }
}
