package io.halcyon.raftstorage.engine.read;

import static io.halcyon.raftstorage.engine.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.core.wire.PairWriter;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.entry.Ingestion;
import io.halcyon.raftstorage.entry.SstFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Whether a range has changed is answered rightly, be it by the marks or by a walk.
class PrefixTimestampsTest {
  private static final List<String> PREFIXES = List.of("table-a", "table-b", "table-c");

  @TempDir Path directory;

  private record Written(String key, long at) {}

  @SeededTest(runs = 5)
  void aRangeHasChangedIfAndOnlyIfAKeyInItHas(RandomGenerator random) throws IOException {
    try (StoreFixture fixture = new StoreFixture(Files.createTempDirectory(directory, "run"))) {
      List<Written> written = new ArrayList<>();
      for (long now = 1; now < 200; now++) {
        String key = prefix(random) + random.nextInt(4);
        if (fixture.newest(key) != null && random.nextBoolean()) {
          fixture.delete(key, now);
        } else {
          fixture.put(key, now, "v");
        }
        written.add(new Written(key, now));
        if (random.nextInt(70) == 0) {
          fixture.store.flush();
          fixture.reopen();
        }
        String start = prefix(random) + random.nextInt(2);
        String end = random.nextBoolean() ? start.substring(0, 7) + "9" : "table-d";
        long after = Math.max(0, now - random.nextInt(6));
        assertThat(
                fixture
                    .store
                    .history()
                    .changed(bytes(start), bytes(end), after, now, Integer.MAX_VALUE, _ -> true)
                    .changed())
            .as("%s to %s after %d", start, end, after)
            .isEqualTo(
                written.stream()
                    .anyMatch(each ->
                        each.at() > after
                            && each.key().compareTo(start) >= 0
                            && each.key().compareTo(end) < 0));
      }
    }
  }

  @SeededTest(runs = 5)
  void aScanOfThePastFindsWhatOneFoundThen(RandomGenerator random) throws IOException {
    try (StoreFixture fixture = new StoreFixture(Files.createTempDirectory(directory, "run"))) {
      List<String> found = new ArrayList<>();
      for (int now = 1; now < 200; now++) {
        String key = prefix(random) + random.nextInt(4);
        if (random.nextInt(3) == 0) {
          fixture.delete(key, now);
        } else {
          fixture.put(key, now, "v" + now);
        }
        found.add(fixture.scan("table-a", "table-b", false, now, 3));
        int past = Math.max(1, now - random.nextInt(6));
        assertThat(fixture.scan("table-a", "table-b", false, past, 3))
            .isEqualTo(found.get(past - 1));
      }
    }
  }

  private static String prefix(RandomGenerator random) {
    return PREFIXES.get(random.nextInt(PREFIXES.size()));
  }

  @Test
  void writesAndLoadsElsewhereLeaveAMarkAlone() {
    PrefixTimestamps timestamps = new PrefixTimestamps(1);
    timestamps.raise(
        StoreFixture.entry(1, entry -> StoreFixture.put(entry, "table-a1", 5, "v")), 5);
    assertThat(timestamps.lastWrite(bytes("table-a"), bytes("table-b"))).isEqualTo(5);
    assertThat(timestamps.lastWrite(bytes("table-b"), bytes("table-c"))).isEqualTo(1);
    PairWriter pairs = new PairWriter();
    pairs.add(bytes("table-d1"), bytes("v"));
    pairs.add(bytes("table-b1"), bytes("v"));
    timestamps.raise(StoreFixture.entry(1, entry -> entry.load(pairs.toBytes(), 7)), 7);
    assertThat(marks(timestamps)).containsExactly(5L, 7L, 1L, 7L, 1L);
  }

  @Test
  void aFileRaisesTheMarksOfAllKeysThatItMayHave() {
    PrefixTimestamps timestamps = new PrefixTimestamps(1);

    ingest(timestamps, "table-b5", "table-d1", 2);
    assertThat(marks(timestamps)).containsExactly(1L, 2L, 2L, 2L, 1L);
    ingest(timestamps, "table-e1", "table-e2", 3);
    assertThat(marks(timestamps)).containsExactly(1L, 2L, 2L, 2L, 3L);
    ingest(timestamps, "table+z", "table.a", 4);
    assertThat(marks(timestamps)).containsOnly(4L);
    ingest(timestamps, "table-", "table-z", 5);
    assertThat(marks(timestamps)).containsOnly(5L);
  }

  private static void ingest(PrefixTimestamps timestamps, String first, String last, long at) {
    var file = new Ingestion(new SstFile(1, 1, 0), at, bytes(first), bytes(last));
    timestamps.raise(StoreFixture.entry(1, entry -> entry.ingest(file)), at);
  }

  private static List<Long> marks(PrefixTimestamps timestamps) {
    return Stream.of("a", "b", "c", "d", "e")
        .map(each -> timestamps.lastWrite(bytes("table-" + each), bytes("table-" + each + "9")))
        .toList();
  }
}
