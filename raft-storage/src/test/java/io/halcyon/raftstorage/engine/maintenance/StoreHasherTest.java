package io.halcyon.raftstorage.engine.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StoreHasherTest {
  private static final byte[] KEY = StoreFixture.bytes("k");
  private static final long LATE_SECONDS = 1_000;

  @TempDir Path directory;
  private StoreFixture one;
  private StoreFixture other;

  @BeforeEach
  void open() {
    one = new StoreFixture(directory.resolve("one"));
    other = new StoreFixture(directory.resolve("other"));
  }

  @AfterEach
  void close() {
    one.close();
    other.close();
  }

  private void onBoth(Consumer<EntryWriter> effects) {
    one.apply(effects);
    other.apply(effects);
  }

  private static StoreHash finish(StoreHasher hasher, int stepBytes) {
    while (hasher.result().isEmpty()) {
      hasher.step(stepBytes);
    }
    return hasher.result().orElseThrow();
  }

  private static StoreHash hash(StoreFixture db) {
    return finish(db.store.hasher(() -> 0), 1 << 20);
  }

  private static Set<String> differing(StoreHash a, StoreHash b) {
    Set<StoreHash.Part> first = new HashSet<>(a.comparableWith(List.of(b)));
    Set<StoreHash.Part> second = new HashSet<>(b.comparableWith(List.of(a)));
    return Stream.concat(first.stream(), second.stream())
        .filter(part -> first.contains(part) != second.contains(part))
        .map(StoreHash.Part::family)
        .collect(Collectors.toSet());
  }

  private static void write(EntryWriter entry, String key, long seconds) {
    StoreFixture.put(entry, key, StoreFixture.seconds(seconds), "at " + seconds);
    entry.outcome(new RequestId(1, seconds, seconds * 1000), 0, KEY);
  }

  @SeededTest(runs = 5)
  void flushesRestartsAndGarbageCollectionMakeNoDifference(RandomGenerator random) {
    for (long seconds = 10; seconds <= LATE_SECONDS; seconds += 10) {
      long now = seconds;
      String key = "k" + random.nextInt(8);
      boolean deletes = random.nextInt(5) == 0;
      onBoth(entry -> {
        if (deletes) {
          entry.delete(StoreFixture.bytes(key), StoreFixture.seconds(now));
        } else {
          write(entry, key, now);
        }
      });
      StoreFixture db = random.nextBoolean() ? one : other;
      switch (random.nextInt(25)) {
        case 0 -> db.store.flush();
        case 1 -> db.reopen();
        case 2, 3 ->
            db.store
                .gc()
                .collectGarbage(
                    StoreFixture.seconds(random.nextLong(now) / 2), random.nextLong(now * 500));
        default -> {}
      }
    }
    StoreHash first = finish(one.store.hasher(() -> 0), 1 + random.nextInt(200));

    assertThat(differing(first, hash(other))).isEmpty();
    assertThat(first.comparableWith(List.of(hash(other))))
        .extracting(StoreHash.Part::family)
        .contains("newest", "history", "outcomes");
  }

  @Test
  void whatIsAppliedOrCollectedWhileHashingMakesNoDifference() {
    for (long seconds : List.of(10L, 20L, LATE_SECONDS)) {
      onBoth(entry -> write(entry, "k", seconds));
      one.store.flush();
    }
    StoreHasher hasher = one.store.hasher(() -> 0);
    hasher.step(1);

    one.apply(entry -> write(entry, "k", LATE_SECONDS + 1));
    one.store.gc().collectGarbage(StoreFixture.seconds(500), 500_000);

    assertThat(differing(finish(hasher, 1), hash(other))).isEmpty();
  }

  /// Batches cannot be written as plain records, so `StoredBatchesTest` covers their family.
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "BATCHES")
  void aRecordOfAnyFamilyThatDiffersIsFound(ColumnFamily family) {
    byte[] key = new byte[32];
    Arrays.fill(key, (byte) 1);
    byte last = 0;
    for (StoreFixture db : List.of(one, other)) {
      byte[] value = new byte[32];
      value[31] = last++;
      db.apply(entry -> {
        if (family == ColumnFamily.META) {
          entry.meta(KEY, value);
        } else {
          entry.putRecord(family.code(), key, key.length, value);
        }
      });
    }

    assertThat(differing(hash(one), hash(other))).containsExactly(family.familyName());
  }

  @Test
  void aStoreClosesUnderAnUnfinishedHash() {
    one.put("k", 1, "v");
    StoreHasher hasher = one.store.hasher(() -> 0);

    one.reopen();

    assertThatThrownBy(() -> hasher.step(1)).isInstanceOf(HalcyonException.class);
    hasher.close();
    assertThat(one.newest("k")).isEqualTo("v");
  }
}
