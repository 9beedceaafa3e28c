package io.halcyon.txn.spill;

import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;

/// Merges sorted sequences of writes into one that has each key once.
final class MergedWrites implements Iterator<BufferedWrite> {
  private record Head(BufferedWrite write, int source) {}

  private final List<Iterator<BufferedWrite>> sources;
  private final PriorityQueue<Head> heads;

  /// @param sources the oldest first
  MergedWrites(List<Iterator<BufferedWrite>> sources, boolean reverse) {
    this.sources = sources;
    this.heads =
        new PriorityQueue<>((one, other) -> {
          int order =
              reverse
                  ? other.write.key().compareTo(one.write.key())
                  : one.write.key().compareTo(other.write.key());
          return order == 0 ? Integer.compare(one.source, other.source) : order;
        });
    for (int source = 0; source < sources.size(); source++) {
      advance(source);
    }
  }

  @Override
  public boolean hasNext() {
    return !heads.isEmpty();
  }

  @Override
  public BufferedWrite next() {
    BufferedWrite write = take();
    while (!heads.isEmpty() && heads.element().write.key().equals(write.key())) {
      write = take().after(write);
    }
    return write;
  }

  private BufferedWrite take() {
    Head head = heads.remove();
    advance(head.source);
    return head.write;
  }

  private void advance(int source) {
    if (sources.get(source).hasNext()) {
      heads.add(new Head(sources.get(source).next(), source));
    }
  }
}
