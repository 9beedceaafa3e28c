package io.halcyon.sql.storage;

import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/// The metadata locks that one session holds or awaits, so that an operator can see which sessions
/// block DDL and which wait for it. The real locks do not show that: one catalog lease stands for
/// many sessions, and a waiter releases its locks repeatedly. For monitoring only. Thread-safe.
public final class TableUses {
  public enum Kind {
    /// DDL on the tables waits until the session's transaction ends.
    USES,
    AWAITS_USE,
    /// The session holds exclusive locks on the tables.
    CHANGES,
    AWAITS_CHANGE
  }

  /// Lower ids are those of databases' locks, which every transaction holds.
  public static final int LOWEST_TABLE_LOCK = Integer.MIN_VALUE / 2;

  private record Use(Kind kind, List<Integer> tables) {}

  private final IdentityHashMap<Object, Use> byHolder = new IdentityHashMap<>();

  /// Replaces a holder's previous record.
  ///
  /// @param tables the table ids, negated for the writers' lock
  public synchronized void record(Object holder, Kind kind, Collection<Integer> tables) {
    byHolder.put(holder, new Use(kind, List.copyOf(tables)));
  }

  public synchronized void remove(Object holder) {
    byHolder.remove(holder);
  }

  /// Returns the ids of the tables with a kind of use.
  public List<Integer> tables(Kind kind) {
    return recorded(kind).stream().map(Math::abs).distinct().toList();
  }

  /// Returns those of the {@link #tables} that the session writes, or on which it blocks only
  /// writers.
  public List<Integer> writing(Kind kind) {
    Set<Integer> noted = Set.copyOf(recorded(kind));
    boolean uses = kind == Kind.USES || kind == Kind.AWAITS_USE;
    return noted.stream()
        .filter(id -> id < 0 && (uses || !noted.contains(-id)))
        .map(Math::abs)
        .toList();
  }

  private synchronized List<Integer> recorded(Kind kind) {
    return byHolder.values().stream()
        .filter(use -> use.kind() == kind)
        .flatMap(use -> use.tables().stream())
        .filter(id -> id >= LOWEST_TABLE_LOCK)
        .toList();
  }
}
