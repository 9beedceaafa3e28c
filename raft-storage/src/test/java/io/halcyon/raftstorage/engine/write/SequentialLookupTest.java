package io.halcyon.raftstorage.engine.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.raftstorage.engine.StoreFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Ascending keys are not read one by one, and no old version is missed for that.
class SequentialLookupTest {
  private static final int KEYS = 2_000;

  @TempDir Path directory;

  private static String key(int number) {
    return "k%05d".formatted(number);
  }

  private static void put(StoreFixture fixture, int from, int to, long ts) {
    fixture.apply(entry -> {
      for (int i = from; i < to; i++) {
        StoreFixture.put(entry, key(i), ts, "at" + ts);
      }
    });
  }

  @Test
  void ascendingNewKeysAreNotLookedForOneByOne() {
    try (StoreFixture fixture = new StoreFixture(directory)) {
      fixture.put(key(KEYS), 1, "behind");
      long before = fixture.environment.rows().misses();

      put(fixture, 0, KEYS, 2);

      assertThat(fixture.environment.rows().misses() - before).isZero();
    }
  }

  @Test
  void ascendingStoredKeysAreReadByFewIterators() {
    try (StoreFixture fixture = new StoreFixture(directory)) {
      put(fixture, 0, KEYS, 1);
      long misses = fixture.environment.rows().misses();
      long reads = fixture.environment.blockingReads();

      put(fixture, 0, KEYS, 2);

      assertThat(fixture.environment.rows().misses()).isEqualTo(misses);
      assertThat(fixture.environment.blockingReads() - reads).isEqualTo(2);
      assertThat(fixture.read(key(KEYS - 1), 1)).isEqualTo("at1");
    }
  }

  @Test
  void newKeysSearchNoHistoryAfterADeletionInAnotherIndex() {
    try (StoreFixture fixture = new StoreFixture(directory)) {
      fixture.apply(entry -> entry.delete(StoreFixture.bytes("another index/1"), 9));
      long reads = fixture.environment.blockingReads();

      fixture.put("the written index/1", 5, "late");

      assertThat(fixture.environment.blockingReads()).isEqualTo(reads);
    }
  }

  @Test
  void aLateWriteStaysBelowALaterDeletionOfItsKey() {
    String key = "the written index/1";
    try (StoreFixture fixture = new StoreFixture(directory)) {
      fixture.put(key, 1, "first");
      fixture.apply(entry -> entry.delete(StoreFixture.bytes(key), 6));

      fixture.put(key, 5, "late");

      assertThat(fixture.read(key, 5)).isEqualTo("late");
      assertThat(fixture.newest(key)).isNull();
    }
  }

  @Test
  void aKeyBehindManyDeletedOnesKeepsItsHistory() {
    int last = 4 * SequentialLookup.TOMBSTONES_MAX;
    try (StoreFixture fixture = new StoreFixture(directory)) {
      put(fixture, 0, last + 1, 1);
      fixture.apply(entry -> {
        for (int i = 0; i < last; i++) {
          entry.delete(StoreFixture.bytes(key(i)), 2);
        }
      });

      put(fixture, 0, last + 1, 3);

      assertThat(fixture.read(key(last), 2)).isEqualTo("at1");
      assertThat(fixture.read(key(last - 1), 2)).isNull();
    }
  }

  @SeededTest(runs = 20)
  void everyEarlierStateCanBeReadAfterRunsOfKeys(long seed) throws IOException {
    RandomGenerator random = Randomness.seeded(seed);
    Map<String, String> state = new TreeMap<>();
    List<String> states = new ArrayList<>();
    try (StoreFixture fixture = new StoreFixture(Files.createTempDirectory(directory, "store"))) {
      for (int round = 1; round <= 12; round++) {
        long ts = 10L * round;
        fixture.apply(entry -> {
          // Runs may meet: the later one has the later timestamp.
          for (int run = 0; run < 3; run++) {
            int step = 1 + random.nextInt(1 << random.nextInt(8));
            int from = random.nextInt(KEYS);
            int to = from + random.nextInt(400);
            boolean deleting = random.nextInt(3) == 0;
            for (int i = from; i < to; i += step) {
              if (deleting) {
                entry.delete(StoreFixture.bytes(key(i)), ts + run);
                state.remove(key(i));
              } else {
                StoreFixture.put(entry, key(i), ts + run, "at" + (ts + run));
                state.put(key(i), "at" + (ts + run));
              }
            }
          }
        });
        states.add(
            state.entrySet().stream().map(Object::toString).collect(Collectors.joining(" ")));
        String any = key(random.nextInt(KEYS));
        assertThat(fixture.newest(any)).isEqualTo(state.get(any));
      }

      for (int round = 1; round <= states.size(); round++) {
        assertThat(fixture.scan("", null, false, 10L * round + 9, 1_000))
            .as("round " + round)
            .isEqualTo(states.get(round - 1));
      }
    }
  }
}
