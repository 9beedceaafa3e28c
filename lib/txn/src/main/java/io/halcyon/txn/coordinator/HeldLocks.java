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

/// The locks that an attempt was granted and that its commit must verify, with an undo log for
/// savepoints. A savepoint is identified by its depth, as returned by {@link WriteBuffer#depthOf}.
final class HeldLocks {
  /// @param grant the grant number of the first acquisition, so that an upgrade does not hide a
  ///   lost lock
  private record Held(LockMode mode, long grant) {}

  private record Undo(Key key, @Nullable Held before) {}

  private final Map<Key, Held> held = new LinkedHashMap<>();
  private final List<Undo> undo = new ArrayList<>();
  private final List<Integer> savepoints = new ArrayList<>();
  private long latest;
  // Continues across restarts, as the locks do.
  private long sequence;

  /// Returns the sequence number for the next lock or unlock command.
  long nextSequence() {
    return ++sequence;
  }

  /// Records keys that are about to be requested. Even a refused command may have locked some of
  /// them.
  void onRequested(Collection<Key> keys, LockMode mode) {
    if (savepoints.isEmpty()) {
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
  void onGranted(Key key, LockMode mode, long grant, long at) {
    latest = Math.max(latest, at);
    held.merge(
        key,
        new Held(mode, grant),
        (before, _) -> before.mode.covers(mode) ? before : new Held(mode, before.grant));
  }

  /// Returns a key's lock mode; null if it is not locked.
  @Nullable LockMode mode(Key key) {
    Held lock = held.get(key);
    return lock == null ? null : lock.mode;
  }

  /// Returns the grant number of a key's lock; 0 if it has none.
  long grant(Key key) {
    Held lock = held.get(key);
    return lock == null ? 0 : lock.grant;
  }

  /// Passes each key and its grant number to the consumer.
  void forEach(ObjLongConsumer<Key> taker) {
    held.forEach((key, lock) -> taker.accept(key, lock.grant));
  }

  void raiseLatest(long timestamp) {
    latest = Math.max(latest, timestamp);
  }

  /// Returns a timestamp at or above every version that lock requests have returned, except for the
  /// {@link NewerReferences}.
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
    savepoints.add(undo.size());
  }

  /// Releases the savepoints at and above a depth. Their locks are kept.
  void release(int depth) {
    savepoints.subList(depth, savepoints.size()).clear();
    if (savepoints.isEmpty()) {
      undo.clear();
    }
  }

  /// Rolls back to a savepoint, which remains valid.
  ///
  /// @return the keys requested since the savepoint, each with the mode to keep; null for none
  Map<Key, @Nullable LockMode> rollbackTo(int depth) {
    Map<Key, @Nullable LockMode> kept = new LinkedHashMap<>();
    while (undo.size() > savepoints.get(depth)) {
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
    savepoints.clear();
    latest = 0;
  }
}
