package io.halcyon.raftstorage.engine.read;

import static io.halcyon.raftstorage.engine.StoreFixture.bytes;
import static io.halcyon.raftstorage.engine.StoreFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.halcyon.raftstorage.engine.StoreFixture;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class BlockSamplerTest {
  private static final int ROWS = 60_000;
  private static final int DRAWS = 300;

  /// The mean of several samples shows a bias that the variance of one would hide.
  private static final int SAMPLES = 10;

  private final Random random = new Random(1);
  private StoreFixture store;
  private long timestamp;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = new StoreFixture(directory);
    store.put("a", ++timestamp, "before");
    store.put("z", ++timestamp, "after");
  }

  @AfterEach
  void close() {
    store.close();
  }

  /// Keys ascend with their numbers.
  enum Keys {
    DENSE,
    SPARSE,
    LONG_PREFIX,
    COMPOSITE;

    String of(int i) {
      return "k"
          + switch (this) {
            case DENSE -> "" + (char) (i >> 16) + (char) (i >> 8 & 0xFF) + (char) (i & 0xFF);
            case SPARSE -> Long.toString(1_000_000_000_000_000L + (long) i * i * i);
            case LONG_PREFIX -> "/path".repeat(30) + (1_000_000 + i);
            case COMPOSITE -> (1_000 + (int) Math.log(1 + i)) + "/common/middle/" + (1_000_000 + i);
          };
    }
  }

  private void write(int from, int to, IntFunction<String> key, IntFunction<String> value) {
    for (int first = from; first < to; first += 1_000) {
      IntStream rows = IntStream.range(first, Math.min(to, first + 1_000));
      long at = ++timestamp;
      store.apply(
          entry -> rows.forEach(i -> StoreFixture.put(entry, key.apply(i), at, value.apply(i))));
    }
  }

  private void delete(IntPredicate which) {
    long at = ++timestamp;
    store.apply(entry ->
        IntStream.range(0, ROWS)
            .filter(which)
            .forEach(i -> entry.delete(bytes(Keys.DENSE.of(i)), at)));
  }

  private String noise(int length) {
    StringBuilder text = new StringBuilder();
    random.ints(length, 0, 256).forEach(each -> text.append((char) each));
    return text.toString();
  }

  private List<KeyBlock> sample(int draws) {
    List<KeyBlock> blocks = new ArrayList<>();
    store.store.sampleBlocks(bytes("k"), bytes("l"), draws, random, blocks::add);
    return blocks;
  }

  /// Checks the estimated numbers of all keys, and of those below another.
  private void estimates(int rows, String limit, int below) {
    double all = 0;
    double lower = 0;
    for (int i = 0; i < SAMPLES; i++) {
      for (KeyBlock block : sample(DRAWS)) {
        all += block.weight() * block.keys().size();
        lower +=
            block.weight()
                * block.keys().stream().filter(key -> text(key).compareTo(limit) < 0).count();
      }
    }
    assertThat(all / SAMPLES).isCloseTo(rows, withinPercentage(5));
    assertThat(lower / SAMPLES).isCloseTo(below, withinPercentage(10));
  }

  private long keysRead() {
    return sample(100).stream().mapToLong(block -> block.keys().size()).sum();
  }

  @ParameterizedTest
  @EnumSource
  void estimatesHoldInFilesAndMemtables(Keys keys) {
    write(0, ROWS * 3 / 4, keys::of, _ -> noise(60));
    store.store.flush();
    write(ROWS * 3 / 4, ROWS, keys::of, _ -> noise(60));

    estimates(ROWS, keys.of(ROWS / 4), ROWS / 4);
    assertThat(keysRead()).isLessThan(15_000);
  }

  @Test
  void fiveTimesTheRowsCostNoMoreReads() {
    write(0, 30_000, Keys.DENSE::of, _ -> noise(60));
    store.store.flush();
    long few = keysRead();

    write(30_000, 150_000, Keys.DENSE::of, _ -> noise(60));
    store.store.flush();

    assertThat(few).isBetween(5_000L, 15_000L);
    assertThat(keysRead()).isBetween(5_000L, 15_000L);
  }

  @Test
  void rowSizesAndCompressionDoNotBiasTheEstimates() {
    write(
        0,
        ROWS,
        Keys.DENSE::of,
        i -> i < 50 ? noise(100_000) : i < ROWS / 4 ? noise(400) : "x".repeat(50));
    store.store.flush();

    estimates(ROWS, Keys.DENSE.of(ROWS / 4), ROWS / 4);
  }

  @Test
  void deletedAndOverwrittenKeysDoNotCount() {
    write(0, ROWS, Keys.DENSE::of, _ -> noise(60));
    store.store.flush();
    write(ROWS / 2, ROWS * 3 / 4, Keys.DENSE::of, _ -> noise(60));
    store.store.flush();

    delete(i -> i < ROWS / 2 || i % 3 == 0);

    estimates(ROWS / 3, Keys.DENSE.of(ROWS * 3 / 4), ROWS / 6);
  }

  @Test
  void aShortRangeIsReadExactly() {
    assertThat(sample(DRAWS)).singleElement().matches(block -> block.keys().isEmpty());
    write(0, 2_000, Keys.DENSE::of, _ -> noise(60));
    store.store.flush();

    List<KeyBlock> blocks = sample(DRAWS);

    assertThat(blocks).allMatch(block -> block.weight() == 1);
    assertThat(blocks.getFirst().following().getFirst()).isEqualTo(blocks.get(1).keys().getFirst());
    assertThat(blocks.getLast().following()).isEmpty();
    assertThat(blocks.stream().flatMap(block -> block.keys().stream()).map(StoreFixture::text))
        .containsExactlyElementsOf(IntStream.range(0, 2_000).mapToObj(Keys.DENSE::of).toList());
  }
}
