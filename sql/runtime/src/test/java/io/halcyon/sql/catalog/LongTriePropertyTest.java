package io.halcyon.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

class LongTriePropertyTest {
  private record Version(LongTrie<Object> trie, NavigableMap<Long, Object> model) {}

  @SeededTest(runs = 20)
  void everyVersionBehavesLikeASortedMap(RandomGenerator random) {
    List<Version> versions =
        new ArrayList<>(List.of(new Version(LongTrie.empty(), new TreeMap<>())));
    for (int i = 0; i < 600; i++) {
      Version from = versions.get(Math.max(0, i - random.nextInt(3)));
      long key = (random.nextLong(4) << 61) | random.nextLong(random.nextBoolean() ? 40 : 400);
      Object value = random.nextInt(3) == 0 ? null : new Object();
      NavigableMap<Long, Object> model = new TreeMap<>(from.model());
      model.compute(key, (_, _) -> value);
      LongTrie<Object> trie = from.trie().with(key, value);
      versions.add(new Version(trie, model));

      assertThat(trie.get(key)).isSameAs(value);
      List<Object> near = new ArrayList<>();
      int bits = random.nextInt(10);
      long mask = (1L << bits) - 1;
      trie.subtree(key, bits).forEach((_, each) -> near.add(each));
      assertThat(near)
          .containsExactlyElementsOf(model.subMap(key & ~mask, true, key | mask, true).values());
      Version other = versions.get(random.nextInt(versions.size()));
      List<Long> changed = new ArrayList<>();
      trie.diff(other.trie(), changed::add);
      assertThat(changed)
          .isEqualTo(
              Stream.concat(model.keySet().stream(), other.model().keySet().stream())
                  .distinct()
                  .sorted()
                  .filter(each -> !Objects.equals(model.get(each), other.model().get(each)))
                  .toList());
    }
  }
}
