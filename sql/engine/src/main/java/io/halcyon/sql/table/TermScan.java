package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.TableLayout.IndexLayout;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A way to a table's rows by an inverted index (docs/adr/0073). They are read as by the primary
/// index, in its order and within the bounds that conditions set to its keys; but those are passed
/// over that lack terms.
///
/// @param conditions one at least
record TermScan(IndexLayout index, List<TermCondition> conditions) {
  /// No statistics tell of terms: PostgreSQL's usual share for equality.
  static final double SHARE = 0.005;

  /// What a row costs, of an entry, if a shard checks such conditions on it.
  private static final double SHARD_ROW_COST = 0.25;

  /// A search is given up when it has cost this share of going through all rows. If what it finds
  /// is spread evenly, it then takes 1.6 times as long as the better of the two ways, at the worst.
  private static final double PATIENCE = 0.25;

  private static final double PATIENCE_MIN = 8_000;

  /// Returns the way by an index; null if it serves none of some conditions.
  static @Nullable TermScan of(IndexLayout index, List<BoundExpression> conditions) {
    List<TermCondition> served =
        index.index().inverted() && index.index().vector() == null
            ? TermCondition.among(conditions, index)
            : List.of();
    return served.isEmpty() ? null : new TermScan(index, served);
  }

  /// Returns what a search may cost before all rows that are left are gone through instead.
  ///
  /// @param rows of the table
  double patience(double rows, boolean inAnyOrder) {
    // That operator goes by a setting of the session.
    boolean atShards =
        inAnyOrder && !Lists.any(conditions, each -> each.kind() == TermCondition.Kind.IS_SIMILAR);
    return Math.max(PATIENCE_MIN, PATIENCE * rows * (atShards ? SHARD_ROW_COST : 1));
  }

  /// Returns what reads the rows in a transaction.
  ///
  /// @param ranges of the primary index
  /// @param patience see {@link #patience}
  Function<StorageTransaction, EntrySource> rows(
      List<KeyRange> ranges, long rowsMax, double patience, EvaluationContext context) {
    TermSearch search = TermSearch.of(conditions, context);
    if (search == null || ranges.isEmpty() || ranges.getFirst().end() == null) {
      return in ->
          new EntrySource(
              in, ranges, new EntrySource.Manner(false, rowsMax, Integer.MAX_VALUE), null);
    }
    KeyRange within =
        ranges.size() == 1
            ? ranges.getFirst()
            : new KeyRange(ranges.getFirst().start(), ranges.getLast().end(), null);
    return in ->
        EntrySource.of(in, new Postings(in, index.entries(), search, within, patience), rowsMax);
  }
}
