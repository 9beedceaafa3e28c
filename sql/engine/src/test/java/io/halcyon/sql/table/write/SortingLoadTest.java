package io.halcyon.sql.table.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.storage.KeyLoad;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SortingLoadTest {
  private final List<String> written = new ArrayList<>();
  private final KeyLoad target =
      new KeyLoad() {
        @Override
        public void put(byte[] key, byte[] value) {
          written.add(
              new String(key, StandardCharsets.ISO_8859_1)
                  + " "
                  + new String(value, StandardCharsets.ISO_8859_1));
        }

        @Override
        public void finish() {}

        @Override
        public void close() {}
      };

  @Test
  void keysThatComeInOrderAreNotHeldBack() {
    put(new SortingLoad(target, 1000), List.of("a 1", "b ", "ba 3"));

    assertThat(written).containsExactly("a 1", "b ", "ba 3");
  }

  @Test
  void whatFitsIntoARunIsWrittenInOrder() {
    KeyLoad load = new SortingLoad(target, 1 << 20);
    put(load, List.of("\u00ff\u00ff greatest"));
    List<String> pairs = shuffled();
    put(load, pairs);
    load.finish();

    assertThat(written.subList(1, written.size())).isEqualTo(pairs.stream().sorted().toList());
  }

  @Test
  void everyPairIsWrittenOnceWhateverTheBound() {
    for (int bytesMax : new int[] {1, 100, 5_000}) {
      written.clear();
      KeyLoad load = new SortingLoad(target, bytesMax);
      List<String> pairs = shuffled();
      put(load, pairs.subList(0, 700));
      load.finish();
      assertThat(written).hasSize(700);
      put(load, pairs.subList(700, pairs.size()));
      load.finish();

      assertThat(written.stream().sorted()).isEqualTo(pairs.stream().sorted().toList());
    }
  }

  /// Returns pairs whose keys are alike for short and for long, and have bytes above 127.
  private static List<String> shuffled() {
    var random = Randomness.seeded(3);
    return IntStream.range(0, 2_000)
        .mapToObj(i ->
            (char) (120 + random.nextInt(20))
                + "-".repeat(7 * random.nextInt(4))
                + random.nextInt(9)
                + "/"
                + i
                + " "
                + "v".repeat(i % 5))
        .toList();
  }

  private static void put(KeyLoad load, List<String> pairs) {
    for (String pair : pairs) {
      String[] parts = pair.split(" ", 2);
      load.put(
          parts[0].getBytes(StandardCharsets.ISO_8859_1),
          parts[1].getBytes(StandardCharsets.ISO_8859_1));
    }
  }
}
