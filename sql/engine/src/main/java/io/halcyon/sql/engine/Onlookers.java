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

/// What the functions that look at tables are to see of the change that calls them: a volatile one
/// the rows that were changed before its own, any other none (PostgreSQL's documentation, section
/// 38.7).
///
/// @param ofEarlierRows whether there are some of the first kind
/// @param ofNoRows whether there are some of the second
record Onlookers(boolean ofEarlierRows, boolean ofNoRows) {
  private static final Onlookers NONE = new Onlookers(false, false);

  /// @param calls gives the ids of functions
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

  /// Returns those among what a change sets, checks and returns.
  static Onlookers of(CatalogSnapshot catalog, BoundChange change) {
    return among(catalog, () -> UserCalls.in(change.computed()));
  }

  /// Returns those, and what triggers may call between its rows.
  static Onlookers withTriggers(CatalogSnapshot catalog, BoundChange change) {
    return of(catalog, change).and(among(catalog, () -> triggers(catalog, change)));
  }

  /// Returns the functions that triggers may call between its rows.
  static List<Integer> triggers(CatalogSnapshot catalog, BoundChange change) {
    return catalog.find((int) change.target().relation().id()) instanceof TableDescriptor table
        ? catalog.routines().betweenRows(table)
        : List.of();
  }

  Onlookers and(Onlookers others) {
    return new Onlookers(ofEarlierRows || others.ofEarlierRows, ofNoRows || others.ofNoRows);
  }

  /// Returns whether writes are to be held back. Where there are both kinds, the first has its way.
  boolean wantWritesHeld() {
    return ofNoRows && !ofEarlierRows;
  }
}
