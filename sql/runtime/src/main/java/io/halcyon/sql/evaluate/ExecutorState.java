package io.halcyon.sql.evaluate;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// What the executions of one prepared statement derive from its plans and expressions and can
/// share, such as compiled expressions. An entry is immutable, and holds nothing of an execution or
/// a session, so any number of executions may use it at once.
///
/// Entries are keyed by the identity of the object from which they are derived. A key is admitted
/// once a second execution asks for it. Objects that are built for one execution, and may contain
/// its values, are therefore not retained, and a statement that runs once pays nothing.
///
/// Owned by the session's thread.
public final class ExecutorState {
  /// Keeps nothing. Thread-safe, because no execution is ever begun in it.
  public static final ExecutorState NONE = new ExecutorState(_ -> false);

  private static final int ENTRIES_MAX = 512;
  private static final int CANDIDATES_MAX = 128;
  private static final int ENTRY_BYTES = 160;
  private static final int NODE_BYTES = 96;

  /// An entry is evicted after at least this many executions that have not used it.
  private static final int UNUSED_EXECUTIONS = 256;

  /// A kind of entry. Compared by identity.
  ///
  /// @param <K> the type of the keys
  /// @param <V> the type of the entries
  @SuppressWarnings("UnusedTypeParameter") // it types the result of `find`
  public static final class Kind<K, V> {
    private final ToIntFunction<K> nodes;

    /// @param nodes returns the size of an entry, in expression nodes
    public Kind(ToIntFunction<K> nodes) {
      this.nodes = nodes;
    }
  }

  private record Key(Kind<?, ?> kind, Object source) {
    @Override
    @SuppressWarnings("ReferenceEquality") // equal expressions may differ, as 1.0 and 1.00 do
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key && key.kind == kind && key.source == source;
    }

    @Override
    public int hashCode() {
      return 31 * System.identityHashCode(source) + kind.hashCode();
    }
  }

  private static final class Entry {
    final Object value;
    final long bytes;
    boolean used = true;

    Entry(Object value, long bytes) {
      this.value = value;
      this.bytes = bytes;
    }
  }

  private final LongPredicate memory;
  private final Map<Key, Entry> entries = new HashMap<>();
  // A ring with the hashes of the keys that were last refused.
  private int[] candidates = {};
  private long candidateCount;
  private long earlierCandidateCount;
  private long executions;
  private long bytes;

  /// @param memory receives the size of all entries in bytes, and returns whether they may be kept
  public ExecutorState(LongPredicate memory) {
    this.memory = memory;
  }

  public void beginExecution() {
    executions++;
    earlierCandidateCount = candidateCount;
    if (executions % UNUSED_EXECUTIONS == 0) {
      entries.values().removeIf(entry -> !entry.used);
      entries.values().forEach(entry -> entry.used = false);
      bytes = entries.values().stream().mapToLong(entry -> entry.bytes).sum();
    }
  }

  /// Returns whether entries may be kept, which they are not in the first execution.
  public boolean isActive() {
    return executions > 1;
  }

  /// Returns the entry for a key, or null if the key is not admitted.
  ///
  /// @param derive must depend on nothing but the key and the statement's catalog
  @SuppressWarnings("unchecked") // the kind is part of the key
  public <K, V> @Nullable V find(Kind<K, V> kind, K source, Function<K, V> derive) {
    if (!isActive()) {
      return null;
    }
    Key key = new Key(kind, source);
    Entry entry = entries.get(key);
    if (entry == null) {
      if (entries.size() >= ENTRIES_MAX || !wasCandidate(key.hashCode())) {
        return null;
      }
      long size = ENTRY_BYTES + (long) NODE_BYTES * kind.nodes.applyAsInt(source);
      if (!memory.test(bytes + size)) {
        return null;
      }
      entry = new Entry(derive.apply(source), size);
      entries.put(key, entry);
      bytes += size;
    }
    entry.used = true;
    return (V) entry.value;
  }

  /// Like {@link #find}, but derives the value again if the key is not admitted.
  public <K, V> V get(Kind<K, V> kind, K source, Function<K, V> derive) {
    V kept = find(kind, source, derive);
    return kept == null ? derive.apply(source) : kept;
  }

  /// Returns whether an earlier execution has asked for a key, and otherwise notes it.
  private boolean wasCandidate(int hash) {
    for (long i = Math.max(0, candidateCount - CANDIDATES_MAX); i < earlierCandidateCount; i++) {
      if (candidates[(int) (i % CANDIDATES_MAX)] == hash) {
        return true;
      }
    }
    // An execution leaves half of the ring to the previous one.
    if (candidateCount - earlierCandidateCount < CANDIDATES_MAX / 2) {
      candidates = candidates.length == 0 ? new int[CANDIDATES_MAX] : candidates;
      candidates[(int) (candidateCount++ % CANDIDATES_MAX)] = hash;
    }
    return false;
  }

  /// Returns the estimated size of the entries.
  public long bytes() {
    return bytes;
  }

  public void clear() {
    entries.clear();
    bytes = 0;
  }

  /// Returns the number of nodes of some expressions.
  public static int nodes(List<BoundExpression> expressions) {
    int count = expressions.size();
    for (BoundExpression each : expressions) {
      count += nodes(BoundTrees.children(each));
    }
    return count;
  }
}
