package io.halcyon.sql.storage;

import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/// What one session has to do with tables, so that an operator can be told for whom a change of the
/// schema waits, and who waits for it. The locks do not tell: a lease stands for many sessions, and
/// who waits lets go again and again. Nothing is decided by this. Thread-safe.
public final class TableUses {
  public enum Kind {
    /// Changes of their schema wait until its transaction has ended.
    USES,
    AWAITS_USE,
    /// It keeps others away from them.
    CHANGES,
    AWAITS_CHANGE
  }

  private record Use(Kind kind, List<Integer> tables) {}

  private final IdentityHashMap<Object, Use> byHolder = new IdentityHashMap<>();

  /// Replaces what a holder has noted before.
  ///
  /// @param tables their ids, negated for the lock that only writers share
  public synchronized void note(Object holder, Kind kind, Collection<Integer> tables) {
    byHolder.put(holder, new Use(kind, List.copyOf(tables)));
  }

  public synchronized void forget(Object holder) {
    byHolder.remove(holder);
  }

  /// Returns the ids of tables.
  public List<Integer> tables(Kind kind) {
    return noted(kind).stream().map(Math::abs).distinct().toList();
  }

  /// Returns those of the {@link #tables} that it writes to, or from which it keeps only writers.
  public List<Integer> writing(Kind kind) {
    Set<Integer> noted = Set.copyOf(noted(kind));
    boolean uses = kind == Kind.USES || kind == Kind.AWAITS_USE;
    return noted.stream()
        .filter(id -> id < 0 && (uses || !noted.contains(-id)))
        .map(Math::abs)
        .toList();
  }

  private synchronized List<Integer> noted(Kind kind) {
    return byHolder.values().stream()
        .filter(use -> use.kind() == kind)
        .flatMap(use -> use.tables().stream())
        .toList();
  }
}
