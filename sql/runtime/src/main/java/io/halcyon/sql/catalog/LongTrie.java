package io.halcyon.sql.catalog;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A persistent map with non-negative `long` keys: a binary radix trie with path compression, whose
/// leaves are sorted arrays. An entry takes about {@link #ENTRY_BYTES}.
///
/// Its shape depends only on its keys, and an update copies one path. {@link #diff} therefore skips
/// the subtrees that two versions share, which library maps do not offer. Immutable.
@SuppressWarnings("ReferenceEquality") // identity detects shared subtrees
final class LongTrie<V> {
  static final int ENTRY_BYTES = 20;

  /// A node is a leaf exactly if it has at most this many entries.
  private static final int LEAF_MAX = 32;

  private static final LongTrie<?> EMPTY = new LongTrie<>(new long[0], new Object[0]);

  // All keys below this node equal `prefix` except in their lowest `freeBits` bits.
  private final long prefix;
  private final int freeBits;
  private final int size;
  private final @Nullable LongTrie<V> low;
  private final @Nullable LongTrie<V> high;
  // Empty in a branch.
  private final long[] keys;
  private final Object[] values;

  interface Visitor<V> {
    void visit(long key, V value);
  }

  private LongTrie(long[] keys, Object[] values) {
    this.size = keys.length;
    this.freeBits = size == 0 ? 0 : differingBits(keys[0], keys[size - 1]);
    this.prefix = size == 0 ? 0 : keys[0] >>> freeBits << freeBits;
    this.low = null;
    this.high = null;
    this.keys = keys;
    this.values = values;
  }

  private LongTrie(LongTrie<V> low, LongTrie<V> high) {
    this.size = low.size + high.size;
    this.freeBits = differingBits(low.prefix, high.prefix);
    this.prefix = low.prefix >>> freeBits << freeBits;
    this.low = low;
    this.high = high;
    this.keys = EMPTY.keys;
    this.values = EMPTY.values;
  }

  private static int differingBits(long one, long other) {
    return Long.SIZE - Long.numberOfLeadingZeros(one ^ other);
  }

  @SuppressWarnings("unchecked") // it holds no value
  static <V> LongTrie<V> empty() {
    return (LongTrie<V>) EMPTY;
  }

  int size() {
    return size;
  }

  @Nullable V get(long key) {
    LongTrie<V> leaf = descend(key, 0);
    int at = Arrays.binarySearch(leaf.keys, key);
    return at < 0 ? null : leaf.value(at);
  }

  /// Returns the entries whose keys equal `key` except in their lowest `bits` bits.
  LongTrie<V> subtree(long key, int bits) {
    LongTrie<V> node = descend(key, bits);
    if (node.freeBits <= bits) {
      return (node.prefix ^ key) >>> bits == 0 ? node : empty();
    }
    long first = key >>> bits << bits;
    int from = node.position(first);
    int to = from;
    while (to < node.size && (node.keys[to] ^ key) >>> bits == 0) {
      to++;
    }
    return node.slice(from, to);
  }

  private LongTrie<V> descend(long key, int bits) {
    LongTrie<V> node = this;
    while (!node.isLeaf() && node.freeBits > bits) {
      node = node.child(node.isHigh(key));
    }
    return node;
  }

  /// @param replacement null removes the key
  LongTrie<V> with(long key, @Nullable V replacement) {
    if (isLeaf()) {
      return leafWith(key, replacement);
    }
    if (!covers(key)) {
      return join(this, LongTrie.<V>empty().leafWith(key, replacement));
    }
    boolean side = isHigh(key);
    LongTrie<V> changed = child(side).with(key, replacement);
    return changed == child(side) ? this : join(changed, child(!side));
  }

  private LongTrie<V> leafWith(long key, @Nullable V replacement) {
    int at = position(key);
    boolean present = at < size && keys[at] == key;
    if (replacement == (present ? values[at] : null)) {
      return this;
    }
    int rest = present ? at + 1 : at;
    int to = replacement == null ? at : at + 1;
    long[] newKeys = Arrays.copyOf(keys, to + size - rest);
    Object[] newValues = Arrays.copyOf(values, newKeys.length);
    System.arraycopy(keys, rest, newKeys, to, size - rest);
    System.arraycopy(values, rest, newValues, to, size - rest);
    if (replacement != null) {
      newKeys[at] = key;
      newValues[at] = replacement;
    }
    LongTrie<V> leaf = new LongTrie<>(newKeys, newValues);
    if (leaf.size <= LEAF_MAX) {
      return leaf;
    }
    int middle = leaf.position(leaf.prefix | (1L << (leaf.freeBits - 1)));
    return new LongTrie<>(leaf.slice(0, middle), leaf.slice(middle, leaf.size));
  }

  /// Joins tries of which neither covers the other.
  private static <V> LongTrie<V> join(LongTrie<V> one, LongTrie<V> other) {
    if (one.size == 0 || other.size == 0) {
      return one.size == 0 ? other : one;
    }
    LongTrie<V> branch =
        one.prefix < other.prefix ? new LongTrie<>(one, other) : new LongTrie<>(other, one);
    return branch.size > LEAF_MAX ? branch : branch.flattened();
  }

  /// Returns a leaf with the same entries, however many they are.
  private LongTrie<V> flattened() {
    if (isLeaf()) {
      return this;
    }
    long[] allKeys = new long[size];
    Object[] allValues = new Object[size];
    int[] next = {0};
    forEach((key, value) -> {
      allKeys[next[0]] = key;
      allValues[next[0]++] = value;
    });
    return new LongTrie<>(allKeys, allValues);
  }

  /// Visits the entries in key order.
  void forEach(Visitor<V> visitor) {
    if (isLeaf()) {
      for (int i = 0; i < size; i++) {
        visitor.visit(keys[i], value(i));
      }
    } else {
      child(false).forEach(visitor);
      child(true).forEach(visitor);
    }
  }

  /// Reports, in order, the keys for which two tries do not hold the same instance.
  void diff(LongTrie<V> other, LongConsumer changed) {
    if (this == other) {
      return;
    }
    if (isLeaf() || other.isLeaf()) {
      flattened().diffLeaves(other.flattened(), changed);
    } else if (freeBits < other.freeBits) {
      other.diff(this, changed);
    } else if (!covers(other.prefix)) {
      join(this, other).forEach((key, _) -> changed.accept(key));
    } else {
      child(false).diff(other.subtree(prefix, freeBits - 1), changed);
      child(true).diff(other.subtree(child(true).prefix, freeBits - 1), changed);
    }
  }

  private void diffLeaves(LongTrie<V> other, LongConsumer changed) {
    int own = 0;
    int theirs = 0;
    while (own < size || theirs < other.size) {
      if (theirs == other.size || (own < size && keys[own] < other.keys[theirs])) {
        changed.accept(keys[own++]);
      } else if (own == size || keys[own] > other.keys[theirs]) {
        changed.accept(other.keys[theirs++]);
      } else if (values[own++] != other.values[theirs++]) {
        changed.accept(keys[own - 1]);
      }
    }
  }

  /// Returns the position in a leaf of the first key that is not less than `key`.
  private int position(long key) {
    int at = Arrays.binarySearch(keys, key);
    return at < 0 ? -at - 1 : at;
  }

  private LongTrie<V> slice(int from, int to) {
    return from == to
        ? empty()
        : new LongTrie<>(Arrays.copyOfRange(keys, from, to), Arrays.copyOfRange(values, from, to));
  }

  @SuppressWarnings("unchecked") // only `with` adds values
  private V value(int at) {
    return (V) values[at];
  }

  private boolean isLeaf() {
    return low == null;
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
