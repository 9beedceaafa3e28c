package io.halcyon.sql.engine.prepare;

import io.halcyon.sql.bound.BoundDml;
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
/// @param seesEarlierRows whether a volatile function reads tables
/// @param seesNoRows whether a non-volatile function reads tables
public record CommandVisibility(boolean seesEarlierRows, boolean seesNoRows) {
  private static final CommandVisibility NONE = new CommandVisibility(false, false);

  /// @param calls supplies the ids of the called functions
  public static CommandVisibility ofCalls(
      CatalogSnapshot catalog, Supplier<? extends Collection<Integer>> calls) {
    CommandVisibility found = NONE;
    if (!catalog.routines().isEmpty()) {
      for (int id : calls.get()) {
        Routine routine = catalog.routines().of(id);
        boolean changing = routine.descriptor().volatility() == Volatility.VOLATILE;
        found =
            routine.reach() == Reach.NONE
                ? found
                : found.and(new CommandVisibility(changing, !changing));
      }
    }
    return found;
  }

  /// Returns the visibility needed by the functions in a DML operation's assignments, checks and
  /// `RETURNING`.
  public static CommandVisibility of(CatalogSnapshot catalog, BoundDml dml) {
    return ofCalls(catalog, () -> UserCalls.in(dml.computed()));
  }

  /// Like {@link #of}, including the trigger functions that may run between rows.
  public static CommandVisibility withTriggers(CatalogSnapshot catalog, BoundDml dml) {
    return of(catalog, dml).and(ofCalls(catalog, () -> triggers(catalog, dml)));
  }

  /// Returns the functions of the table that may run between the rows of a DML operation.
  public static List<Integer> triggers(CatalogSnapshot catalog, BoundDml dml) {
    return catalog.find((int) dml.target().relation().id()) instanceof TableDescriptor table
        ? catalog.routines().betweenRows(table)
        : List.of();
  }

  public CommandVisibility and(CommandVisibility others) {
    return new CommandVisibility(
        seesEarlierRows || others.seesEarlierRows, seesNoRows || others.seesNoRows);
  }

  /// Returns whether writes must be deferred. If there are both kinds of function, the volatile
  /// ones take priority.
  public boolean requiresDeferredWrites() {
    return seesNoRows && !seesEarlierRows;
  }
}
