package io.halcyon.txn.coordinator;

import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.record.Key;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The locks that an attempt was granted and its commit must verify, with an undo log for
/// savepoints. Savepoints are named by their depth, as {@link WriteBuffer#depthOf} tells it.
final class HeldLocks {
  /// @param grant of the first time it was locked: an upgrade does not make up for a loss
  private record Held(LockMode mode, long grant) {}

  private record Undo(Key key, @Nullable Held before) {}

  private final Map<Key, Held> held = new LinkedHashMap<>();
  private final List<Undo> undo = new ArrayList<>();
  private final List<Integer> marks = new ArrayList<>();
  private long latest;
  // Goes on over restarts, as the locks do.
  private long sequence;

  /// Returns the number of the next statement that locks or unlocks.
  long nextSequence() {
    return ++sequence;
  }

  /// Keys are about to be asked for. Even a statement that is refused may have locked some.
  void asking(Collection<Key> keys, LockMode mode) {
    if (marks.isEmpty()) {
      return;
    }
    for (Key key : keys) {
      Held before = held.get(key);
      if (before == null || !before.mode.covers(mode)) {
        undo.add(new Undo(key, before));
      }
    }
  }

  /// @param at the timestamp at which the key was read
  void granted(Key key, LockMode mode, long grant, long at) {
    latest = Math.max(latest, at);
    held.merge(
        key,
        new Held(mode, grant),
        (before, _) -> before.mode.covers(mode) ? before : new Held(mode, before.grant));
  }

  /// Returns how a key is locked; null if it is not.
  @Nullable LockMode mode(Key key) {
    Held lock = held.get(key);
    return lock == null ? null : lock.mode;
  }

  /// Returns the grant number of a key's lock; 0 if it has none.
  long grant(Key key) {
    Held lock = held.get(key);
    return lock == null ? 0 : lock.grant;
  }

  /// Hands out each key with its grant number.
  void forEach(ObjLongConsumer<Key> taker) {
    held.forEach((key, lock) -> taker.accept(key, lock.grant));
  }

  /// Returns a timestamp at or above every version that the locks have shown.
  long latest() {
    return latest;
  }

  /// Returns the keys that were locked first.
  List<Key> first(int limit) {
    return held.keySet().stream().limit(limit).toList();
  }

  int count() {
    return held.size();
  }

  void savepoint() {
    marks.add(undo.size());
  }

  /// Forgets the savepoints from one on; their locks stay.
  void release(int depth) {
    marks.subList(depth, marks.size()).clear();
    if (marks.isEmpty()) {
      undo.clear();
    }
  }

  /// Goes back to a savepoint, which stays.
  ///
  /// @return the keys that were asked for since, each with the mode that stays; null for none
  Map<Key, @Nullable LockMode> rollbackTo(int depth) {
    Map<Key, @Nullable LockMode> kept = new LinkedHashMap<>();
    while (undo.size() > marks.get(depth)) {
      Undo last = undo.removeLast();
      if (last.before == null) {
        held.remove(last.key);
      } else {
        held.put(last.key, last.before);
      }
      kept.put(last.key, mode(last.key));
    }
    release(depth + 1);
    return kept;
  }

  void clear() {
    held.clear();
    undo.clear();
    marks.clear();
    latest = 0;
  }
}
