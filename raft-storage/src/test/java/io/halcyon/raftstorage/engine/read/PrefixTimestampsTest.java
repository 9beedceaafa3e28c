package io.halcyon.raftstorage.engine.read;

import static io.halcyon.raftstorage.engine.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.raftstorage.engine.StoreFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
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
  void writesElsewhereLeaveAMarkAloneAndLoadsRaiseAll() {
    PrefixTimestamps timestamps = new PrefixTimestamps(1);
    timestamps.raise(
        StoreFixture.entry(1, entry -> StoreFixture.put(entry, "table-a1", 5, "v")), 5);
    assertThat(timestamps.lastWrite(bytes("table-a"), bytes("table-b"))).isEqualTo(5);
    assertThat(timestamps.lastWrite(bytes("table-b"), bytes("table-c"))).isEqualTo(1);
    timestamps.raise(StoreFixture.entry(1, entry -> entry.load(new byte[0], 7)), 7);
    assertThat(timestamps.lastWrite(bytes("table-b"), bytes("table-c"))).isEqualTo(7);
  }
}
