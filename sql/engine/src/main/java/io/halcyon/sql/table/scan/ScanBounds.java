package io.halcyon.sql.table.scan;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.evaluate.ExecutorState;
import io.halcyon.sql.index.IndexMatch;
import io.halcyon.sql.index.TermScan;
import io.halcyon.sql.table.TableLayout;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How the predicates of an access bound the keys of an index, whatever their values. Immutable.
///
/// @param boundingCount how many predicates the key ranges enforce
/// @param terms null unless the path is through an inverted index
record ScanBounds(
    TableLayout layout,
    int indexNumber,
    IndexMatch match,
    @Nullable KeysetBound keyset,
    int boundingCount,
    @Nullable TermScan terms) {
  private static final ExecutorState.Kind<TableAccess, ScanBounds> KIND =
      new ExecutorState.Kind<>(access -> ExecutorState.nodes(access.conditions()));

  static ScanBounds of(
      TableLayout layout, int indexNumber, TableAccess access, ExecutorState state) {
    ScanBounds kept = state.get(KIND, access, _ -> derive(layout, indexNumber, access));
    return kept.layout.equals(layout) && kept.indexNumber == indexNumber
        ? kept
        : derive(layout, indexNumber, access);
  }

  private static ScanBounds derive(TableLayout layout, int indexNumber, TableAccess access) {
    List<BoundExpression> conditions = access.conditions();
    IndexMatch match =
        layout.indexed().scannedIndex(indexNumber).match(Comparison.among(conditions));
    KeysetBound keyset = KeysetBound.of(match, conditions);
    // Only a scan with a limit asks for the count.
    int bounding =
        access.rowsMax() == Long.MAX_VALUE
            ? 0
            : match.boundingPredicates(conditions).size()
                + (keyset != null && keyset.whole() ? 1 : 0);
    return new ScanBounds(
        layout,
        indexNumber,
        match,
        keyset,
        bounding,
        TermScan.of(layout.indexNumbered(indexNumber), conditions));
  }
}
