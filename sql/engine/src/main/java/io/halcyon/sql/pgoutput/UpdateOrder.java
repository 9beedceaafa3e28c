package io.halcyon.sql.pgoutput;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Orders simultaneous updates that change unique keys, because a subscriber checks its indexes
/// after each row. An update *waits* for the one that releases a key that it takes.
///
/// A Bloom filter of the released keys finds the updates that wait for none; they go first. The
/// others are sorted topologically. An update is replaced by a delete and an insert if it closes a
/// cycle, if its keys are unknown, or if too many wait. The result depends only on the updates and
/// their order.
final class UpdateOrder {
  static final int WAITING_MAX = 50_000;
  private static final int FILTER_BITS_MAX = 1 << 26;
  private static final int FILTER_BITS_PER_UPDATE = 32;

  private static final class Node {
    final long offset;
    final long[] taken;
    int nextKey;
    boolean visited;
    boolean done;
    boolean replaced;

    Node(long offset, long[] taken) {
      this.offset = offset;
      this.taken = taken;
    }
  }

  private final Consumer<KeyUpdate> keep;
  private final Consumer<KeyUpdate> replace;
  private final Runnable onProgress;
  private final List<Node> waiting = new ArrayList<>();
  private final Map<Long, Node> releasers = new HashMap<>();

  /// The keys that several waiting updates release.
  private final Set<Long> shared = new HashSet<>();

  /// @param keep receives the updates that stay, in a safe order
  /// @param replace receives the others
  UpdateOrder(Consumer<KeyUpdate> keep, Consumer<KeyUpdate> replace, Runnable onProgress) {
    this.keep = keep;
    this.replace = replace;
    this.onProgress = onProgress;
  }

  /// Returns whether no update takes a key that a later one releases.
  static boolean isSafe(List<UniqueKeys.Moved> updates) {
    Set<Long> taken = new HashSet<>();
    for (UniqueKeys.Moved update : updates) {
      if (update.isUnknown() || Arrays.stream(update.released()).anyMatch(taken::contains)) {
        return false;
      }
      Arrays.stream(update.taken()).forEach(taken::add);
    }
    return true;
  }

  void sort(MessageSpool updates) {
    int bits = Math.clamp(FILTER_BITS_PER_UPDATE * updates.count(), 1, FILTER_BITS_MAX);
    BitSet released = new BitSet(bits);
    updates.forEach((bytes, _) -> {
      onProgress.run();
      for (long key : KeyUpdate.of(bytes).keys().released()) {
        released.set(Math.floorMod((int) key, bits));
        released.set(Math.floorMod(key >>> 32, bits));
      }
    });
    updates.forEach((bytes, offset) -> {
      onProgress.run();
      KeyUpdate update = KeyUpdate.of(bytes);
      boolean waits =
          Arrays.stream(update.keys().taken())
              .anyMatch(key ->
                  released.get(Math.floorMod((int) key, bits))
                      && released.get(Math.floorMod(key >>> 32, bits)));
      if (update.keys().isUnknown()) {
        (updates.count() == 1 ? keep : replace).accept(update);
      } else if (!waits) {
        keep.accept(update);
      } else if (waiting.size() < WAITING_MAX) {
        addWaiting(update, offset);
      } else {
        replace.accept(update);
      }
    });
    LongFunction<byte[]> reader = updates.reader();
    waiting.forEach(node -> visit(node, reader));
  }

  private void addWaiting(KeyUpdate update, long offset) {
    Node node = new Node(offset, update.keys().taken());
    waiting.add(node);
    for (long key : update.keys().released()) {
      if (releasers.put(key, node) != null) {
        shared.add(key);
      }
    }
  }

  /// Emits an update after those that it waits for, by a depth-first search.
  private void visit(Node first, LongFunction<byte[]> reader) {
    Deque<Node> path = new ArrayDeque<>();
    if (!first.visited) {
      first.visited = true;
      path.push(first);
    }
    for (Node node = path.peek(); node != null; node = path.peek()) {
      if (node.nextKey == node.taken.length) {
        onProgress.run();
        path.pop().done = true;
        (node.replaced ? replace : keep).accept(KeyUpdate.of(reader.apply(node.offset)));
        continue;
      }
      long key = node.taken[node.nextKey++];
      Node releaser = releasers.get(key);
      if (shared.contains(key)) {
        node.replaced = true;
      } else if (releaser != null && !releaser.visited) {
        releaser.visited = true;
        path.push(releaser);
      } else if (releaser != null && !releaser.done && !releaser.equals(node)) {
        releaser.replaced = true;
      }
    }
  }
}
