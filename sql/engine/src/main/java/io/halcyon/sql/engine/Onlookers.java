package io.halcyon.sql.engine;

import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.function.Function.Volatility;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/// Describes which writes of a DML statement must be visible to the table-reading functions that it
/// calls. A volatile function sees the rows modified before the current one; any other function
/// sees none (PostgreSQL's documentation, section 38.7).
///
/// @param ofEarlierRows whether a volatile function reads tables
/// @param ofNoRows whether a non-volatile function reads tables
record Onlookers(boolean ofEarlierRows, boolean ofNoRows) {
  private static final Onlookers NONE = new Onlookers(false, false);

  /// @param calls supplies the ids of the called functions
  static Onlookers among(CatalogSnapshot catalog, Supplier<? extends Collection<Integer>> calls) {
    Onlookers found = NONE;
    if (!catalog.routines().isEmpty()) {
      for (int id : calls.get()) {
        Routine routine = catalog.routines().of(id);
        boolean changing = routine.descriptor().volatility() == Volatility.VOLATILE;
        found =
            routine.reach() == Reach.NONE ? found : found.and(new Onlookers(changing, !changing));
      }
    }
    return found;
  }

  /// Returns the visibility needed by the functions in a DML operation's assignments, checks and
  /// `RETURNING`.
  static Onlookers of(CatalogSnapshot catalog, BoundChange change) {
    return among(catalog, () -> UserCalls.in(change.computed()));
  }

  /// Like {@link #of}, including the trigger functions that may run between rows.
  static Onlookers withTriggers(CatalogSnapshot catalog, BoundChange change) {
    return of(catalog, change).and(among(catalog, () -> triggers(catalog, change)));
  }

  /// Returns the trigger functions that may run between the rows of a DML operation.
  static List<Integer> triggers(CatalogSnapshot catalog, BoundChange change) {
    return catalog.find((int) change.target().relation().id()) instanceof TableDescriptor table
        ? catalog.routines().betweenRows(table)
        : List.of();
  }

  Onlookers and(Onlookers others) {
    return new Onlookers(ofEarlierRows || others.ofEarlierRows, ofNoRows || others.ofNoRows);
  }

  /// Returns whether writes must be deferred. If there are both kinds of function, the volatile
  /// ones take priority.
  boolean wantWritesHeld() {
    return ofNoRows && !ofEarlierRows;
  }
}
