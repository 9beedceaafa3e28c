package io.halcyon.sql.fragment;

import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Evaluates one page of a fragment that has a {@link Lookup}. Unlike other runs, it reads its
/// entries itself. Single use.
public sealed interface LookupRun permits RowFetch, OffsetCount {
  /// A page ends after about this many entries and rows, so that no request holds its thread for
  /// long.
  int EXAMINED_MAX = 100_000;

  /// @param resume where the next request starts; null if there is none, or the output names it
  record Result(byte[] output, byte @Nullable [] resume, PageCounts counts) {}

  /// Returns null if the run's fragment has no lookup.
  ///
  /// @param range that of the request
  /// @throws io.halcyon.sql.error.SqlError if the lookup does not fit the fragment's table
  static @Nullable LookupRun of(FragmentRun run, KeyRange range, LocalEntries local) {
    Lookup lookup = run.fragment().lookup();
    if (lookup == null) {
      return null;
    }
    EntryLayout rows = run.entries();
    boolean reverse = lookup.order() == Lookup.Order.DESCENDING;
    boolean ordered = lookup.order() != Lookup.Order.ANY;
    return switch (lookup.source()) {
      case Lookup.Offset() -> new OffsetCount(run, range, reverse, local);
      case Lookup.Entries(int index) ->
          new RowFetch(
              run,
              new EntryRowKeys(indexOf(rows, index), rows, range, reverse, local),
              ordered,
              local);
      case Lookup.Terms terms ->
          new RowFetch(
              run,
              new TermRowKeys(indexOf(rows, terms.index()), terms, range, local),
              ordered,
              local);
    };
  }

  private static EntryLayout indexOf(EntryLayout rows, int number) {
    IndexDescriptor index = rows.table().indexNumbered(number);
    if (index == null || !rows.index().primary()) {
      throw ValueCodec.corrupted("fragment");
    }
    return new EntryLayout(rows.table(), index, rows.codec());
  }

  /// Returns the ranges that it scans. Their intents must be decided before it is evaluated.
  List<KeyRange> scannedRanges();

  /// @param hasTime whether the page may go on; throws to end the run
  /// @throws io.halcyon.sql.error.SqlError if an expression fails, or an entry is corrupt
  Result evaluate(BooleanSupplier hasTime);
}
