package io.halcyon.txn.coordinator;

import io.halcyon.txn.participant.IndexJoin;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Divides a range scan among shards and merges their pages. Stateless.
final class ShardScans {
  /// Each shard is asked for this many rows beyond its share, so that short scans take one round
  /// trip.
  static final int EXTRA_ROWS = 32;

  /// More shards share the extra rows of this many, because the coordinator holds them all.
  private static final int SHARDS_MAX = 64;

  private static final int EXTRA_ROWS_MIN = 8;

  private ShardScans() {}

  /// Returns the row limit of the first request to each shard.
  static int firstLimit(TxnCommand.Scan scan, int shards) {
    long share = scan.limit() / Math.max(1, shards);
    long extra = ((long) EXTRA_ROWS + scan.run()) * SHARDS_MAX / Math.max(SHARDS_MAX, shards);
    return (int) Math.min(scan.limit(), share + share / 4 + Math.max(EXTRA_ROWS_MIN, extra));
  }

  /// Returns the index join for each shard. A shard with more than its share of the entries cannot
  /// know which of them come first overall, so it returns no joined rows.
  static @Nullable IndexJoin join(@Nullable IndexJoin join, int limit, int shards) {
    return join == null || shards <= 1
        ? join
        : new IndexJoin(join.mapping(), join.rowsMax(), Math.ceilDiv(limit, shards));
  }

  /// Returns the part of the span that every shard has read.
  ///
  /// @param rests each shard's unread span; null for none
  static Span covered(TxnCommand.Scan scan, Collection<@Nullable Span> rests) {
    Key start = scan.span().start();
    Key end = scan.span().end();
    for (Span left : rests) {
      if (left == null) {
        continue;
      }
      Key leftEnd = left.end();
      if (scan.reverse() && leftEnd != null) {
        start = start.compareTo(leftEnd) < 0 ? leftEnd : start;
      } else if (!scan.reverse()) {
        end = end == null || left.start().compareTo(end) < 0 ? left.start() : end;
      }
    }
    return new Span(start, end);
  }

  /// Returns the rows within a span, in the order of the scan.
  static List<Row> merged(Collection<Row> found, Span covered, boolean reverse) {
    List<Row> rows = new ArrayList<>(found);
    // A single-key range is read as a point, which may return an absent row.
    rows.removeIf(row -> !row.version().exists() || !covered.contains(row.key()));
    Comparator<Row> ascending = Comparator.comparing(Row::key);
    rows.sort(reverse ? ascending.reversed() : ascending);
    return rows;
  }
}
