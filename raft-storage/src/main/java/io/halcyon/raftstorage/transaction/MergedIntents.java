package io.halcyon.raftstorage.transaction;

import io.halcyon.txn.record.Intent;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// Merges sorted runs of intents lazily. No two runs have a key in common.
final class MergedIntents extends Spliterators.AbstractSpliterator<Intent> {
  private record Head(Intent intent, Iterator<Intent> rest) {}

  private final PriorityQueue<Head> heads;

  private MergedIntents(List<Iterator<Intent>> runs, Comparator<Intent> order) {
    super(Long.MAX_VALUE, Spliterator.ORDERED);
    heads = new PriorityQueue<>(Comparator.comparing(Head::intent, order));
    runs.forEach(this::offer);
  }

  static Stream<Intent> of(List<Iterator<Intent>> runs, Comparator<Intent> order) {
    return StreamSupport.stream(new MergedIntents(runs, order), false);
  }

  private void offer(Iterator<Intent> run) {
    if (run.hasNext()) {
      heads.add(new Head(run.next(), run));
    }
  }

  @Override
  public boolean tryAdvance(Consumer<? super Intent> action) {
    Head first = heads.poll();
    if (first == null) {
      return false;
    }
    offer(first.rest());
    action.accept(first.intent());
    return true;
  }
}
