package io.halcyon.sql.text.scalar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.Numeric;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A stored value, which is parsed on demand, behaves like the tree that was written.
class StoredJsonPropertyTest {
  private static final List<String> PIECES =
      List.of(
          "a", "b", "ab", "\"", "\\", "n", "\n", "\u0001", ": ", ", ", "{", "}", "[", "]", "é",
          "😀");

  @SeededTest(runs = 5)
  void lookupsFindWhatWasWritten(RandomGenerator random) {
    for (int i = 0; i < 300; i++) {
      Json tree = object(random, 3);
      Json stored = JsonText.readStored(JsonText.write(tree));
      for (int lookups = random.nextInt(1, 30); lookups > 0; lookups--) {
        descend(tree, stored, random);
      }
    }
  }

  private static void descend(@Nullable Json tree, @Nullable Json stored, RandomGenerator random) {
    assertThat(text(stored)).isEqualTo(text(tree));
    if (tree instanceof Json.Members(var expected) && stored instanceof Json.Members(var actual)) {
      List<String> keys = new ArrayList<>(expected.keySet());
      keys.add(string(random));
      String key = keys.get(random.nextInt(keys.size()));
      assertThat(actual.containsKey(key)).isEqualTo(expected.containsKey(key));
      descend(expected.get(key), actual.get(key), random);
    } else {
      assertThat(stored).isEqualTo(tree);
    }
  }

  private static @Nullable String text(@Nullable Json json) {
    return json == null ? null : JsonText.write(json);
  }

  @SeededTest(runs = 5)
  void equalityOrderAndSizeAreThoseOfTheTree(RandomGenerator random) {
    for (int i = 0; i < 300; i++) {
      Json tree = value(random, 3);
      Json other = value(random, 1);
      assertThat(stored(tree)).isEqualTo(tree).isEqualTo(stored(tree)).hasSameHashCodeAs(tree);
      assertThat(tree).isEqualTo(stored(tree));
      assertThat(stored(tree).equals(stored(other))).isEqualTo(tree.equals(other));
      assertThat(stored(tree).compareTo(stored(other))).isEqualTo(tree.compareTo(other));
      assertThat(JsonText.write(new Json.Array(List.of(stored(tree), stored(other)))))
          .isEqualTo(JsonText.write(new Json.Array(List.of(tree, other))));
      assertThat(SizeEstimator.ofValue(stored(tree)))
          .isGreaterThanOrEqualTo(SizeEstimator.ofValue(tree));
    }
  }

  @Test
  void numbersOfDifferentScalesAreEqual() {
    assertThat(JsonText.readStored("{\"a\": [1.0]}"))
        .isEqualTo(JsonText.readStored("{\"a\": [1]}"));
  }

  @Test
  void storedLevelsCountTowardsTheDepthLimit() {
    String text = "[".repeat(JsonParser.DEPTH_MAX - 1) + "]".repeat(JsonParser.DEPTH_MAX - 1);
    Json deepest = new Json.Array(List.of(JsonText.readStored(text)));

    assertThat(JsonText.write(deepest)).isEqualTo("[" + text + "]");
    assertThatThrownBy(() -> JsonText.write(new Json.Array(List.of(deepest))))
        .isInstanceOf(SqlError.class);
  }

  private static Json stored(Json tree) {
    return JsonText.readStored(JsonText.write(tree));
  }

  private static Json value(RandomGenerator random, int levels) {
    return switch (random.nextInt(levels == 0 ? 4 : 8)) {
      case 0 -> new Json.Null();
      case 1 -> new Json.Bool(random.nextBoolean());
      case 2 ->
          new Json.Numeral(Numeric.of(random.nextLong() >> random.nextInt(64), random.nextInt(3)));
      case 3 -> new Json.Text(string(random));
      case 4 ->
          new Json.Array(
              random.ints(random.nextInt(4)).mapToObj(_ -> value(random, levels - 1)).toList());
      default -> object(random, levels);
    };
  }

  private static Json object(RandomGenerator random, int levels) {
    SortedMap<String, Json> members = new TreeMap<>();
    for (int count = random.nextInt(5); count > 0; count--) {
      members.put(string(random), value(random, levels - 1));
    }
    return new Json.Members(members);
  }

  private static String string(RandomGenerator random) {
    return String.join(
        "", random.ints(random.nextInt(4), 0, PIECES.size()).mapToObj(PIECES::get).toList());
  }
}
