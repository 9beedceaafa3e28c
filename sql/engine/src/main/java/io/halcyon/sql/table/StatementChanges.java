package io.halcyon.sql.table;

import io.halcyon.sql.context.Firing;
import io.halcyon.sql.storage.SpillingMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// What is left to do about the changes of one statement, and what functions that it has called
/// have done to its rows meanwhile. Owned by the session's thread.
final class StatementChanges {
  /// What foreign keys do about rows that went.
  final Deque<Runnable> consequences = new ArrayDeque<>(0);

  /// The checks of its {@linkplain DisplacedEntries displaced entries}.
  final List<Deferrals.Due> displaced = new ArrayList<>(0);

  /// By the ids of exclusion constraints.
  final Map<Integer, Exclusions.Unchecked> unchecked = new LinkedHashMap<>();

  /// The rows that it has changed, by table and event, where triggers read them.
  final Map<List<Object>, Firing.Transitions> transitions = new HashMap<>();

  /// Calls of triggers.
  final Deque<Runnable> afterRows = new ArrayDeque<>(0);

  final Deque<Runnable> afterStatement = new ArrayDeque<>(0);

  /// The tables and events whose statement triggers have fired.
  final Set<List<Object>> begun = new HashSet<>();

  /// The tables of which it holds writes back.
  final Set<Integer> held = new HashSet<>();

  /// The primary keys of rows that statements within it have changed or removed; null for none.
  @Nullable SpillingMap overtaken;

  /// While a function runs: is told each table before that writes to it.
  IntConsumer beforeWrite = _ -> {};

  /// Whether a foreign key is changing rows at the moment.
  boolean cascading;

  /// How many rows it has changed.
  long rows;

  /// The rows that foreign keys and triggers still need; null until there are any.
  @Nullable RetainedRows retained;

  /// The sets of keys that its parts have asked for.
  final List<SpillingMap> keySets = new ArrayList<>(0);

  /// Gives back its temporary files and memory.
  void release() {
    rows = 0;
    keySets.forEach(SpillingMap::close);
    if (retained != null) {
      retained.close();
    }
  }

  /// Has a foreign key change rows. The triggers before that run as their table's owner, as the
  /// statement's user need neither have rights on that table nor trust it.
  void cascade(Runnable change) {
    cascading = true;
    try {
      change.run();
    } finally {
      cascading = false;
    }
  }

  /// Runs what is due, also if it comes to be meanwhile.
  static void drain(Deque<Runnable> due) {
    for (Runnable next = due.poll(); next != null; next = due.poll()) {
      next.run();
    }
  }
}
