package io.halcyon.sql.bind;

import java.util.function.Predicate;

/// Tells whether a change looks at its own table. Stateless.
public final class OwnRows {
  private OwnRows() {}

  /// Returns whether a query within what a change sets or returns reads the table that is changed.
  public static boolean areReadBy(BoundChange change) {
    return ScanSearch.any(change.computed(), ofTarget(change));
  }

  /// Returns whether the rows that a change goes by come from the table that is changed.
  public static boolean areSourceOf(BoundChange change) {
    return ScanSearch.any(change.source(), ofTarget(change));
  }

  /// Returns what tells the scans of the table that is changed.
  public static Predicate<BoundQuery.Scan> ofTarget(BoundChange change) {
    return scan -> scan.relation().id() == change.target().relation().id();
  }
}
