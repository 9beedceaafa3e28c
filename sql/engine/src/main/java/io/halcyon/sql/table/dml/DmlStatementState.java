package io.halcyon.sql.table.dml;

import io.halcyon.sql.context.TriggerContext;
import io.halcyon.sql.storage.SpillingMap;
import io.halcyon.sql.table.write.DeferredConstraints;
import io.halcyon.sql.table.write.RetainedRows;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The state of one DML statement: its pending actions, checks and triggers, and the tables that
/// its functions have written. Owned by the session's thread.
final class DmlStatementState {
  /// The pending foreign key actions for deleted or updated parent rows.
  final Deque<Runnable> referentialActions = new ArrayDeque<>(0);

  /// The pending checks of the statement's {@linkplain DeferredUniqueEntries displaced entries}.
  final List<DeferredConstraints.PendingAction> uniqueChecks = new ArrayList<>(0);

  /// The unchecked entries, by exclusion constraint id.
  final Map<Integer, ExclusionConstraints.UncheckedEntries> unchecked = new LinkedHashMap<>();

  final Map<Integer, ReleasedEntries> released = new LinkedHashMap<>();

  /// The transition tables that triggers read, by table and event.
  final Map<List<Object>, TriggerContext.Transitions> transitions = new HashMap<>();

  /// The pending calls of the `AFTER` row triggers for the statement's own rows.
  private final Deque<Runnable> afterRows = new ArrayDeque<>(0);

  /// The pending calls that follow: the statement's `AFTER` statement triggers, then the row and
  /// statement triggers of each foreign key action. Statement triggers are keyed by table and
  /// event, so that a later action can replace them; other calls are their own keys.
  final SequencedMap<Object, Runnable> afterStatement = new LinkedHashMap<>();

  /// The tables and events whose statement triggers have fired.
  final Set<List<Object>> firedStatementTriggers = new HashSet<>();

  /// Whether the statement has several parts, or is a `MERGE`.
  boolean multiPart;

  /// The ids of the tables that its functions have written, with their ancestors.
  final Set<Integer> writtenByFunctions = new HashSet<>();

  /// How many of the last actions belong to the rows whose `AFTER` triggers are scheduled next.
  int actionsOfLastRows;

  /// Whether a foreign key action is running.
  boolean cascading;

  /// The number of rows that the statement has modified.
  long modifiedRows;

  /// The rows that foreign keys and triggers still need; null until there are any.
  @Nullable RetainedRows retained;

  /// The key sets that the statement's parts have allocated.
  final List<SpillingMap> keySets = new ArrayList<>(0);

  /// Releases the statement's temporary files and memory.
  void release() {
    modifiedRows = 0;
    keySets.forEach(SpillingMap::close);
    if (retained != null) {
      retained.close();
    }
  }

  /// Runs a foreign key action. Its `BEFORE` triggers run as their table's owner, because the
  /// statement's user need not have privileges on that table or trust it.
  void cascade(Runnable change) {
    cascading = true;
    try {
      change.run();
    } finally {
      cascading = false;
    }
  }

  /// Queues calls of `AFTER` row triggers.
  void addAfterRows(Runnable calls) {
    if (cascading) {
      afterStatement.putLast(calls, calls);
    } else {
      afterRows.add(calls);
    }
  }

  /// Queues calls of `AFTER` row triggers on both sides of the foreign key actions of their rows.
  void addAroundActions(Runnable before, Runnable after) {
    Deque<Runnable> own = new ArrayDeque<>();
    while (own.size() < actionsOfLastRows) {
      own.push(referentialActions.removeLast());
    }
    referentialActions.add(before);
    referentialActions.addAll(own);
    referentialActions.add(after);
  }

  /// Runs the pending calls of `AFTER` triggers.
  void fireAfterTriggers() {
    while (!afterRows.isEmpty()) {
      afterRows.remove().run();
    }
    while (!afterStatement.isEmpty()) {
      afterStatement.pollFirstEntry().getValue().run();
    }
  }
}
