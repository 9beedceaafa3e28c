package io.halcyon.raftstorage.engine.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.engine.rocks.ReadScope;
import io.halcyon.txn.participant.WouldBlockException;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedIteratorTest {
  private static final int KEYS = 3_000;

  private static String key(int number) {
    // Keys of several lengths make the bounds grow and shrink.
    return "\1" + (10_000 + number) + "-".repeat(number % 7);
  }

  private static String scan(StoreFixture db, int from, int to, boolean reverse, long at) {
    try {
      return ReadScope.cacheOnly(() -> db.scan(key(from), key(to), reverse, at, 7));
    } catch (WouldBlockException _) {
      return db.scan(key(from), key(to), reverse, at, 7);
    }
  }

  @Test
  void scansShareAnIteratorUntilTheStoreIsWritten(@TempDir Path directory) {
    try (StoreFixture db = new StoreFixture(directory)) {
      db.put(key(7), 1, "a");
      long before = db.store.measurements().iteratorsOpened();

      ReadScope.sharingIterator(() -> {
        for (int i = 0; i < 20; i++) {
          assertThat(scan(db, i, i + 1, i % 2 == 0, 5)).isEqualTo(i == 7 ? key(7) + "=a" : "");
        }
        assertThat(db.store.measurements().iteratorsOpened() - before).isEqualTo(1);
        db.put(key(8), 2, "b");
        assertThat(scan(db, 8, 9, false, 5)).isEqualTo(key(8) + "=b");
      });
    }
  }

  @SeededTest(runs = 2)
  void scansAgreeWithAModelAcrossWritesAndFiles(RandomGenerator random, @TempDir Path directory) {
    try (StoreFixture db = new StoreFixture(directory)) {
      NavigableMap<String, String> model = new TreeMap<>();
      for (int round = 0; round < 4; round++) {
        write(db, model, KEYS, random);
        if (round < 3) {
          db.store.flush();
        }
      }

      ReadScope.sharingIterator(() -> {
        int from = 0;
        for (int i = 0; i < 1_000; i++) {
          if (random.nextInt(100) == 0) {
            write(db, model, 50, random);
          }
          // Nearby seeks end in the block that the iterator already has.
          from =
              random.nextBoolean()
                  ? random.nextInt(KEYS)
                  : Math.max(0, from + random.nextInt(-9, 9));
          int to = from + random.nextInt(1, 30);
          boolean reverse = random.nextBoolean();
          NavigableMap<String, String> range = model.subMap(key(from), true, key(to), false);
          assertThat(scan(db, from, to, reverse, db.index))
              .isEqualTo(
                  String.join(
                      " ",
                      (reverse ? range.reversed() : range)
                          .entrySet().stream().map(String::valueOf).toList()));
        }
      });
    }
  }

  private static void write(
      StoreFixture db, Map<String, String> model, int count, RandomGenerator random) {
    db.apply(entry ->
        random
            .ints(count, 0, KEYS)
            .distinct()
            .forEach(number -> {
              if (random.nextInt(4) == 0) {
                entry.delete(StoreFixture.bytes(key(number)), db.index);
                model.remove(key(number));
              } else {
                String value = db.index + "v".repeat(40);
                StoreFixture.put(entry, key(number), db.index, value);
                model.put(key(number), value);
              }
            }));
  }
}
