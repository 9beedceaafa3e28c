package io.halcyon.raftstorage.engine.read;

import static io.halcyon.raftstorage.engine.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.wire.PairWriter;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.engine.TextVisitor;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BatchScannerTest {
  @TempDir Path directory;

  /// Returns the keys and values of a range over all pages, as `StoreFixture.scan` does.
  private static String walk(ShardStore store, long ts, int examinedMax, int rowsMax) {
    TextVisitor visitor = new TextVisitor(rowsMax);
    visitor.stops = true;
    return visitor.walk(store, "a", "z", ts, examinedMax);
  }

  @Test
  void aWalkShowsWhatAScanShows() {
    try (StoreFixture store = new StoreFixture(directory)) {
      Random random = new Random(5);
      for (int ts = 1; ts <= 400; ts++) {
        String key = "k" + (char) ('a' + random.nextInt(20));
        if (random.nextInt(4) == 0) {
          store.delete(key, ts);
        } else {
          store.put(key, ts, "v" + ts);
        }
      }
      for (long ts : new long[] {0, 1, 57, 200, 399, 400, 1_000}) {
        String scanned = store.scan("a", "z", false, ts, 1_000).trim();
        for (int rows : new int[] {1, 3, 1_000}) {
          assertThat(walk(store.store, ts, 1_000, rows)).as("at %d", ts).isEqualTo(scanned);
          assertThat(walk(store.store, ts, 4, rows)).as("at %d", ts).isEqualTo(scanned);
        }
      }
    }
  }

  @Test
  void loadedKeysAreThereFromTheirTimestampOnAndCanBeDropped() {
    try (StoreFixture store = new StoreFixture(directory)) {
      PairWriter pairs = new PairWriter();
      pairs.add(bytes("b1"), bytes("x"));
      pairs.add(bytes("b2"), bytes("y"));
      pairs.add(bytes("c"), bytes("z"));
      store.apply(entry -> entry.load(pairs.toBytes(), 50));
      assertThat(store.read("b1", 49)).isNull();
      assertThat(store.read("b1", 50)).isEqualTo("x");
      assertThat(store.store.maxTimestamp()).isEqualTo(50);
      store.put("b2", 60, "changed");
      assertThat(walk(store.store, 55, 1_000, 1_000)).isEqualTo("b1=x b2=y c=z");
      assertThat(walk(store.store, 60, 1_000, 1_000)).isEqualTo("b1=x b2=changed c=z");
      store.apply(entry -> entry.drop(bytes("b"), bytes("c")));
      assertThat(walk(store.store, 70, 1_000, 1_000)).isEqualTo("c=z");
      store.put("b2", 80, "again");
      assertThat(store.read("b2", 80)).isEqualTo("again");
    }
  }
}
