package io.halcyon.raftstorage.engine.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.VersionSlice;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RowCacheTest {
  private final byte[] record = new byte[2 * RowCacheStripe.ROW_BYTES_MAX];

  @Test
  void whatIsFoundIsWhatItsOwnerWroteLast() {
    RowCache rows = new RowCache(64 * 1024);
    Map<String, byte[]> model = new HashMap<>();
    var random = Randomness.seeded(7);
    int hits = 0;
    for (int step = 0; step < 200_000; step++) {
      int owner = random.nextInt(2);
      String key = "key" + random.nextInt(300);
      int found = rows.get(name(owner, key), record);
      if (found != RowCacheStripe.MISSING) {
        hits++;
        assertThat(Arrays.copyOf(record, found)).isEqualTo(model.get(owner + key));
      }
      if (random.nextInt(4) == 0) {
        rows.remove(name(owner, key));
        model.remove(owner + key);
      } else {
        int longest = random.nextInt(50) == 0 ? RowCacheStripe.ROW_BYTES_MAX + 20 : 200;
        byte[] written = new byte[Layout.NEWEST_HEADER + random.nextInt(longest)];
        random.nextBytes(written);
        rows.put(
            name(owner, key), new VersionSlice().setNewest(written, written.length), () -> true);
        model.put(owner + key, written);
      }
    }
    assertThat(hits).isGreaterThan(10_000);
  }

  @Test
  void aRowThatDoesNotFitReplacesOneThatDid() {
    RowCache rows = new RowCache(64 * 1024);
    rows.put(name(1, "a"), row(10), () -> true);
    rows.put(name(1, "a"), row(5_000), () -> true);
    assertThat(rows.get(name(1, "a"), record)).isEqualTo(RowCacheStripe.MISSING);
  }

  @Test
  void aRowThatIsNoLongerCurrentIsNotKept() {
    RowCache rows = new RowCache(64 * 1024);
    rows.put(name(1, "a"), row(10), () -> false);
    assertThat(rows.get(name(1, "a"), record)).isEqualTo(RowCacheStripe.MISSING);
  }

  @Test
  void whoHasTooLittleRoomIsToldTheWholeLength() {
    RowCache rows = new RowCache(64 * 1024);
    rows.put(name(1, "a"), row(3_000), () -> true);
    assertThat(rows.get(name(1, "a"), new byte[100])).isEqualTo(Layout.NEWEST_HEADER + 3_000);
  }

  @Test
  void rowsThatFitTogetherAreAllKeptHoweverOftenTheyAreWritten() {
    RowCache rows = new RowCache(4 * 1024 * 1024);
    var random = Randomness.seeded(3);
    int keys = 25_000;
    for (int step = 0; step < 200_000; step++) {
      RowCacheStripe.CacheKey cacheKey =
          name(1, "user" + (step < keys ? step : random.nextInt(keys)));
      if (step >= keys) {
        rows.get(cacheKey, record);
      }
      rows.put(cacheKey, row(100), () -> true);
    }
    // But for a few that shared their set of places with too many others.
    assertThat(rows.misses()).isLessThan(rows.hits() / 50);
  }

  @Test
  void ofNoSizeItKeepsNothing() {
    RowCache rows = new RowCache(0);
    rows.put(name(1, "a"), row(1), () -> true);
    assertThat(rows.get(name(1, "a"), record)).isEqualTo(RowCacheStripe.MISSING);
  }

  private static RowCacheStripe.CacheKey name(int owner, String key) {
    byte[] bytes = key.getBytes(UTF_8);
    return new RowCacheStripe.CacheKey(owner, bytes, 0, bytes.length);
  }

  private static VersionSlice row(int valueBytes) {
    return new VersionSlice().set(1, 0, new byte[valueBytes], 0, valueBytes);
  }
}
