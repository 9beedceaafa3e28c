package io.halcyon.core.tenant;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;

/// A map whose entries last as long as their values are in use. A holder of a tenant's memory holds
/// its counters, so they need no closing and cannot leak. Thread-safe; a hit takes no lock.
public final class WeakValues<K, V> {
  private final ConcurrentMap<K, Entry<K, V>> entries = new ConcurrentHashMap<>();
  private final ReferenceQueue<V> collected = new ReferenceQueue<>();
  private final Function<K, V> create;

  private static final class Entry<K, V> extends WeakReference<V> {
    private final K key;

    Entry(K key, V value, ReferenceQueue<V> queue) {
      super(value, queue);
      this.key = key;
    }
  }

  public WeakValues(Function<K, V> create) {
    this.create = create;
  }

  /// Returns the value of a key, which is created if there is none.
  public V get(K key) {
    while (true) {
      Entry<K, V> entry = entries.get(key);
      V value = entry == null ? null : entry.get();
      if (value != null) {
        return value;
      }
      removeCollected();
      value = create.apply(key);
      Entry<K, V> created = new Entry<>(key, value, collected);
      if (entry == null
          ? entries.putIfAbsent(key, created) == null
          : entries.replace(key, entry, created)) {
        return value;
      }
    }
  }

  List<V> values() {
    return entries.values().stream().map(Entry::get).filter(Objects::nonNull).toList();
  }

  /// Returns the number of entries, including those that the next miss removes.
  int size() {
    return entries.size();
  }

  private void removeCollected() {
    for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
      entries.remove(((Entry<?, ?>) gone).key, gone);
    }
  }
}
