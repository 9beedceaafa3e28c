package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.participant.IndexJoin;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Divides a read of several ranges among shards, and groups the returned rows by range. Stateless.
final class ShardRanges {
  private ShardRanges() {}

  /// One request: some of a shard's ranges, and its share of the row limit.
  record Piece(ShardId shard, List<Span> spans, int limit) {}

  /// All requests of a read, and the index join for each of them.
  record Division(List<Piece> pieces, @Nullable IndexJoin join) {}

  /// What the shards have returned of one range.
  ///
  /// @param unread the part that at least one shard has not returned; null for none
  /// @param rows those of the other part, in the order of the read
  record Received(Span span, @Nullable Span unread, List<Row> rows) {}

  /// @param wanted the parts of the ranges to fetch
  /// @param pieceBytesMax limits the keys of one request, unless it has only one range
  static Division divide(
      TxnCommand.Ranges ranges, List<Span> wanted, Routing routing, long pieceBytesMax) {
    Map<ShardId, List<Span>> byShard = new LinkedHashMap<>();
    int asked = 0;
    for (Span span : wanted) {
      for (ShardId shard : routing.shardsOf(span)) {
        byShard.computeIfAbsent(shard, _ -> new ArrayList<>()).add(span);
        asked++;
      }
    }
    // Any shard may have all the leading rows of a range that spans several.
    boolean spread = asked > wanted.size();
    List<Piece> pieces = new ArrayList<>();
    byShard.forEach((shard, spans) -> {
      int sharing = spread ? spans.size() : wanted.size();
      for (List<Span> piece : RequestChunker.split(spans, RequestChunker::size, pieceBytesMax)) {
        long limit = Math.ceilDiv((long) ranges.limit() * piece.size(), sharing);
        pieces.add(new Piece(shard, piece, (int) limit));
      }
    });
    int shardsEach = asked / Math.max(1, wanted.size());
    return new Division(pieces, ShardScans.join(ranges.join(), ranges.limit(), shardsEach));
  }

  /// Returns an entry for each range, in their order.
  ///
  /// @param found rows with distinct keys
  /// @param rests the spans that any shard has left unread
  static List<Received> byRange(TxnCommand.Ranges ranges, Collection<Row> found, List<Span> rests) {
    List<Row> existing = new ArrayList<>(found);
    existing.removeIf(row -> !row.version().exists());
    // Each shard's rows are in order already, so this sort only merges them.
    existing.sort(Comparator.comparing(Row::key));
    List<Key> keys = Lists.map(existing, Row::key);
    // The unread part of each range, by the range's start key.
    NavigableMap<Key, @Nullable Span> left = new TreeMap<>();
    ranges.spans().forEach(span -> left.put(span.start(), null));
    for (Span rest : rests) {
      left.merge(left.floorKey(rest.start()), rest, Span::hull);
    }
    return Lists.map(
        ranges.spans(),
        span -> {
          Span unread = left.get(span.start());
          List<Row> rows =
              span.equals(unread)
                  ? List.of()
                  : within(existing, keys, unread == null ? span : span.without(unread));
          return new Received(span, unread, ranges.reverse() ? rows.reversed() : rows);
        });
  }

  private static List<Row> within(List<Row> rows, List<Key> keys, Span span) {
    Key end = span.end();
    return rows.subList(
        countBefore(keys, span.start()), end == null ? keys.size() : countBefore(keys, end));
  }

  private static int countBefore(List<Key> sorted, Key key) {
    int at = Collections.binarySearch(sorted, key);
    return at < 0 ? -at - 1 : at;
  }
}
