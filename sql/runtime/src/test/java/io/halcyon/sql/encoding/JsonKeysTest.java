package io.halcyon.sql.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.text.scalar.JsonText;
import io.halcyon.sql.value.Json;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JsonKeysTest {
  private static final List<String> SCALARS =
      List.of(
          "null",
          "true",
          "false",
          "0",
          "0.0",
          "-1",
          "1",
          "1.00",
          "1e100",
          "-1e-100",
          "\"\"",
          "\"a\"",
          "\"a\\u0001\"",
          "\"aa\"",
          "\"ﬀ\"",
          "\"😀\"");
  private static final List<String> NAMES = List.of("\"\"", "\"a\"", "\"b\"", "\"aa\"", "\"é\"");

  @Test
  void keysAreInTheOrderOfTheirValues() {
    RandomGenerator random = Randomness.seeded(1);
    for (int i = 0; i < 20_000; i++) {
      Json one = JsonText.read(document(random, 2));
      Json other = JsonText.read(document(random, 2));

      assertThat(Integer.signum(Arrays.compareUnsigned(JsonKeys.of(one), JsonKeys.of(other))))
          .as("%s and %s", one, other)
          .isEqualTo(Integer.signum(one.compareTo(other)));
    }
  }

  private static String document(RandomGenerator random, int depth) {
    int kind = depth == 0 ? 0 : random.nextInt(3);
    if (kind == 0) {
      return SCALARS.get(random.nextInt(SCALARS.size()));
    }
    return IntStream.range(0, random.nextInt(3))
        .mapToObj(_ ->
            (kind == 1 ? "" : NAMES.get(random.nextInt(NAMES.size())) + ":")
                + document(random, depth - 1))
        .collect(Collectors.joining(",", kind == 1 ? "[" : "{", kind == 1 ? "]" : "}"));
  }
}
