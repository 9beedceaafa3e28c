package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A persistent map keyed by object id, in id order. The cost of an update or a comparison of
/// versions depends only on the differences. Immutable.
public final class IdMap<V> extends AbstractMap<Integer, V> {
  private final LongTrie<V> trie;

  private IdMap(LongTrie<V> trie) {
    this.trie = trie;
  }

  public static <V> IdMap<V> empty() {
    return new IdMap<>(LongTrie.<V>empty());
  }

  /// Returns `map` itself if it already is an `IdMap`.
  static <V> IdMap<V> copyOf(Map<Integer, V> map) {
    if (map instanceof IdMap<V> same) {
      return same;
    }
    IdMap<V> copy = empty();
    for (Map.Entry<Integer, V> entry : map.entrySet()) {
      copy = copy.with(entry.getKey(), entry.getValue());
    }
    return copy;
  }

  /// @param value null removes the id
  public IdMap<V> with(int id, @Nullable V value) {
    return new IdMap<>(trie.with(Integer.toUnsignedLong(id), value));
  }

  /// Returns, in order, the ids for which two maps do not hold the same instance.
  List<Integer> diff(IdMap<V> other) {
    List<Integer> ids = new ArrayList<>();
    trie.diff(other.trie, id -> ids.add((int) id));
    return ids;
  }

  public @Nullable V find(int id) {
    return trie.get(Integer.toUnsignedLong(id));
  }

  @Override
  public @Nullable V get(@Nullable Object key) {
    return key instanceof Integer id ? find(id) : null;
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return get(key) != null;
  }

  @Override
  public int size() {
    return trie.size();
  }

  @Override
  public Set<Map.Entry<Integer, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public int size() {
        return trie.size();
      }

      @Override
      public Iterator<Map.Entry<Integer, V>> iterator() {
        List<Map.Entry<Integer, V>> entries = new ArrayList<>(trie.size());
        trie.forEach((id, value) -> entries.add(Map.entry((int) id, value)));
        return Collections.unmodifiableList(entries).iterator();
      }
    };
  }

  @Override
  @SuppressWarnings("unchecked") // values are only compared
  public boolean equals(@Nullable Object other) {
    return other instanceof IdMap<?> map
        ? size() == map.size()
            && !Lists.any(diff((IdMap<V>) map), id -> !Objects.equals(find(id), map.find(id)))
        : super.equals(other);
  }

  @Override
  public int hashCode() {
    return entrySet().hashCode();
  }
}
