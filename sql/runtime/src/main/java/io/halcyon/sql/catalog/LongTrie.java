package io.halcyon.sql.catalog;

import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A persistent map with non-negative `long` keys: a binary radix trie with path compression.
///
/// Its shape depends only on its keys, and an update copies one path. {@link #diff} therefore skips
/// the subtrees that two versions share, which library maps do not offer. Immutable.
@SuppressWarnings("ReferenceEquality") // identity detects shared subtrees
final class LongTrie<V> {
  private static final LongTrie<?> EMPTY = new LongTrie<>(0, 0, null, null, null, 0);

  // All keys below this node equal `prefix` except in their lowest `freeBits` bits. `freeBits` is 0
  // in a leaf.
  private final long prefix;
  private final int freeBits;
  private final @Nullable LongTrie<V> low;
  private final @Nullable LongTrie<V> high;
  private final @Nullable V value;
  private final int size;

  interface Visitor<V> {
    void visit(long key, V value);
  }

  private LongTrie(
      long prefix,
      int freeBits,
      @Nullable LongTrie<V> low,
      @Nullable LongTrie<V> high,
      @Nullable V value,
      int size) {
    this.prefix = prefix;
    this.freeBits = freeBits;
    this.low = low;
    this.high = high;
    this.value = value;
    this.size = size;
  }

  @SuppressWarnings("unchecked") // it holds no value
  static <V> LongTrie<V> empty() {
    return (LongTrie<V>) EMPTY;
  }

  int size() {
    return size;
  }

  @Nullable V get(long key) {
    return subtree(key, 0).value;
  }

  /// Returns the entries whose keys equal `key` except in their lowest `bits` bits.
  LongTrie<V> subtree(long key, int bits) {
    LongTrie<V> node = this;
    while (node.freeBits > bits) {
      node = node.child(node.isHigh(key));
    }
    return (node.prefix ^ key) >>> bits == 0 ? node : empty();
  }

  /// @param replacement null removes the key
  LongTrie<V> with(long key, @Nullable V replacement) {
    if (freeBits > 0 && covers(key)) {
      boolean side = isHigh(key);
      LongTrie<V> changed = child(side).with(key, replacement);
      return changed == child(side) ? this : join(changed, child(!side));
    }
    LongTrie<V> leaf =
        replacement == null ? empty() : new LongTrie<>(key, 0, null, null, replacement, 1);
    return covers(key) ? leaf : join(this, leaf);
  }

  /// Joins tries of which neither covers the other.
  private static <V> LongTrie<V> join(LongTrie<V> one, LongTrie<V> other) {
    if (one.size == 0 || other.size == 0) {
      return one.size == 0 ? other : one;
    }
    if (one.prefix > other.prefix) {
      return join(other, one);
    }
    int bits = Long.SIZE - Long.numberOfLeadingZeros(one.prefix ^ other.prefix);
    return new LongTrie<>(
        one.prefix >>> bits << bits, bits, one, other, null, one.size + other.size);
  }

  /// Visits the entries in key order.
  void forEach(Visitor<V> visitor) {
    if (value != null) {
      visitor.visit(prefix, value);
    } else if (size > 0) {
      child(false).forEach(visitor);
      child(true).forEach(visitor);
    }
  }

  /// Reports, in order, the keys for which two tries do not hold the same instance.
  void diff(LongTrie<V> other, LongConsumer changed) {
    if (this == other) {
      return;
    }
    if (freeBits < other.freeBits) {
      other.diff(this, changed);
    } else if (size == 0 || other.size == 0 || !covers(other.prefix)) {
      join(this, other).forEach((key, _) -> changed.accept(key));
    } else if (freeBits > 0) {
      child(false).diff(other.subtree(prefix, freeBits - 1), changed);
      child(true).diff(other.subtree(child(true).prefix, freeBits - 1), changed);
    } else if (value != other.value) {
      changed.accept(prefix);
    }
  }

  private boolean covers(long key) {
    return (prefix ^ key) >>> freeBits == 0;
  }

  private boolean isHigh(long key) {
    return ((key >>> (freeBits - 1)) & 1) != 0;
  }

  private LongTrie<V> child(boolean isHigh) {
    return Objects.requireNonNull(isHigh ? high : low);
  }
}
