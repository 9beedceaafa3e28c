package io.halcyon.sql.table.scan;

import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.evaluate.ExecutorState;
import io.halcyon.sql.table.TableLayout;
import java.util.Set;

/// The columns that an access decodes from an index. Immutable.
///
/// @param fetches whether the index lacks some, so that rows are fetched
record ScanColumns(EntryLayout index, boolean fetches, RowDecoder.Selection selection) {
  private static final ExecutorState.Kind<TableAccess, ScanColumns> KIND =
      new ExecutorState.Kind<>(access -> 1 + access.relation().columns().size() / 16);

  @SuppressWarnings("ReferenceEquality") // each version of a table has layouts of its own
  static ScanColumns of(
      TableLayout layout, EntryLayout index, TableAccess access, ExecutorState state) {
    ScanColumns kept = state.get(KIND, access, _ -> derive(layout, index, access));
    return kept.index == index ? kept : derive(layout, index, access);
  }

  private static ScanColumns derive(TableLayout layout, EntryLayout index, TableAccess access) {
    Set<Integer> needed = access.neededColumns();
    boolean fetches = !index.covers(needed);
    if (access.lock() != null) {
      layout.rows().parts().forEach(part -> needed.add(part.ordinal()));
    }
    return new ScanColumns(index, fetches, new RowDecoder.Selection(layout.rows(), needed));
  }
}
