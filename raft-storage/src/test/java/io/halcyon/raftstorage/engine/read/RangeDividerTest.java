package io.halcyon.raftstorage.engine.read;

import static io.halcyon.raftstorage.engine.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.wire.PairWriter;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.engine.TextVisitor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RangeDividerTest {
  private static final int BATCH = 300;
  private static final int ROWS = 12_000;
  private static final int FIRST = 100_000;
  private static final int KEYS_MIN = 1_000;

  private final TextVisitor visitor = new TextVisitor(BATCH);
  private StoreFixture db;

  @BeforeEach
  void load(@TempDir Path directory) {
    db = new StoreFixture(directory);
    Random random = new Random(1);
    PairWriter pairs = new PairWriter();
    for (int row = 0; row < ROWS; row++) {
      pairs.add(bytes(key(row)), bytes(HexFormat.of().toHexDigits(random.nextLong()).repeat(2)));
    }
    db.apply(entry -> entry.load(pairs.toBytes(), 10));
    db.store.flush();
  }

  @AfterEach
  void close() {
    db.close();
  }

  private static String key(int row) {
    return "k" + (FIRST + row);
  }

  /// Returns the rows at which the subranges begin, and the one after the last subrange.
  private List<Integer> bounds(int from, int to, int threads) {
    RangeDivision division =
        Objects.requireNonNull(
            db.store.divide(bytes(key(from)), bytes(key(to)), threads, KEYS_MIN, () -> true));
    List<Integer> bounds = new ArrayList<>(List.of(from));
    division.boundaries().forEach(boundary -> bounds.add(row(boundary)));
    byte[] resume = division.resumeKey();
    bounds.add(resume == null ? to : row(resume));
    assertThat(bounds).isSorted().doesNotHaveDuplicates();
    return bounds;
  }

  private static int row(byte[] key) {
    return Integer.parseInt(StoreFixture.text(key).substring(1)) - FIRST;
  }

  /// Scans subranges, and returns how many rows were not cached.
  private int scan(List<Integer> bounds) {
    int read = 0;
    for (int i = 1; i < bounds.size(); i++) {
      var _ = visitor.walk(db.store, key(bounds.get(i - 1)), key(bounds.get(i)), 20, ROWS);
      read += visitor.read;
    }
    return read;
  }

  @Test
  void cachedRowsAreDividedEvenlyBetweenRuns() {
    scan(List.of(0, ROWS));

    assertThat(bounds(0, ROWS, 2)).containsExactly(0, 6_000, ROWS);
    assertThat(bounds(0, ROWS, 4)).containsExactly(0, 3_000, 6_000, 9_000, ROWS);
    assertThat(bounds(0, ROWS, 64)).hasSize(1 + ROWS / KEYS_MIN);
    assertThat(scan(bounds(0, ROWS, 7))).isZero();
    assertThat(scan(bounds(150, ROWS - 100, 3))).isEqualTo(150 + 200);
  }

  @Test
  void otherRowsAreDividedBySizeAndCachedAsTheyAreRead() {
    List<Integer> bounds = bounds(0, ROWS, 2);

    assertThat(bounds).hasSize(3);
    assertThat(bounds.get(1)).isBetween(ROWS / 3, 2 * ROWS / 3);
    assertThat(scan(bounds)).isEqualTo(ROWS);
    assertThat(scan(bounds(0, ROWS, 3))).isLessThan(BATCH);
  }

  @Test
  void aLongUncachedPartIsDividedSeparately() {
    scan(List.of(3_900, 8_100));

    assertThat(bounds(0, ROWS, 2)).hasSize(3).endsWith(3_900);
    assertThat(bounds(3_900, ROWS, 2)).containsExactly(3_900, 6_000, 8_100);
    assertThat(bounds(7_800, ROWS, 2).get(1)).isGreaterThan(8_100);
  }

  @Test
  void aShortRangeIsNotDivided() {
    byte[] start = bytes(key(0));
    assertThat(db.store.divide(start, bytes(key(500)), 8, KEYS_MIN, () -> true)).isNull();
    scan(List.of(0, ROWS));
    assertThat(db.store.divide(start, bytes(key(1_800)), 8, KEYS_MIN, () -> true)).isNull();
    assertThat(db.store.divide(bytes("z"), start, 8, KEYS_MIN, () -> true)).isNull();
  }
}
