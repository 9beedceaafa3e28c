package io.halcyon.txn.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

class SpanIndexTest {
  private record Item(int number, Span span) {}

  private static Key key(int number) {
    return new Key(new byte[] {(byte) number});
  }

  private static Span span(RandomGenerator random) {
    int start = random.nextInt(40);
    return new Span(
        key(start), random.nextInt(10) == 0 ? null : key(start + 1 + random.nextInt(9)));
  }

  @SeededTest(runs = 10)
  void findsWhatAListFinds(RandomGenerator random) {
    List<Item> model = new ArrayList<>();
    SpanIndex<Item> index = SpanIndex.empty();
    for (int step = 0; step < 200; step++) {
      if (model.size() > random.nextInt(30)) {
        Item item = model.remove(random.nextInt(model.size()));
        index = index.without(item.span(), item::equals);
      } else {
        Item item = new Item(step, span(random));
        model.add(item);
        index = index.with(item.span(), item);
      }
      check(index, model, span(random));
    }
  }

  private static void check(SpanIndex<Item> index, List<Item> model, Span span) {
    assertThat(index.isEmpty()).isEqualTo(model.isEmpty());
    assertThat(index.containing(span.start()))
        .containsExactlyInAnyOrderElementsOf(
            model.stream().filter(item -> item.span().contains(span.start())).toList());
    List<Item> overlapping = model.stream().filter(item -> item.span().overlaps(span)).toList();
    assertThat(index.runs(span).stream().flatMap(List::stream))
        .containsExactlyInAnyOrderElementsOf(overlapping);
    for (List<Item> run : index.runs(span)) {
      assertThat(run).isSortedAccordingTo(Comparator.comparing(item -> item.span().start()));
    }
    Span hull = overlapping.stream().map(Item::span).reduce(Span::hull).orElse(null);
    assertThat(index.within(span)).isEqualTo(Span.intersection(hull, span));
  }
}
