package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.coordinator.ShardRanges.Piece;
import io.halcyon.txn.participant.IndexJoin;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Executes the reads of a transaction that never writes or locks, as long as each read takes one
/// round of requests. It has no id, read set or write buffer, and it neither retries nor pushes. A
/// read that needs more falls back to a {@link Coordinator} that starts at {@link #readAt}.
///
/// Owned by one thread, except `readAt`.
public final class SnapshotReader {
  /// Larger key sets fall back to a coordinator, which splits them into messages.
  private static final long KEY_BYTES_MAX = 256 << 10;

  private final Routing routing;
  private final JoinedRows joined = new JoinedRows();
  private volatile long readAt;

  public SnapshotReader(Routing routing) {
    this(routing, 0);
  }

  /// @param readAt the snapshot; 0 to let the first read take one
  public SnapshotReader(Routing routing, long readAt) {
    this.readAt = readAt;
    this.routing = routing;
  }

  /// One read, which consists of zero or more requests that are sent in parallel.
  public final class Round {
    private final List<Effect.Send> sends;
    private final Function<List<Response.Rows>, TxnResult.@Nullable Rows> merge;
    private final long bytesMax;

    private Round(
        List<Effect.Send> sends,
        Function<List<Response.Rows>, TxnResult.@Nullable Rows> merge,
        long bytesMax) {
      this.sends = sends;
      this.merge = merge;
      this.bytesMax = bytesMax;
    }

    public List<Effect.Send> sends() {
      return sends;
    }

    /// Returns the result; null if a coordinator must repeat the read.
    ///
    /// @param responses one for each request; null for a request that failed
    public TxnResult.@Nullable Rows finish(List<@Nullable Response> responses) {
      List<Response.Rows> pages = new ArrayList<>(responses.size());
      long least = readAt;
      for (Response response : responses) {
        if (!(response instanceof Response.Rows page)) {
          return null;
        }
        pages.add(page);
        least = least == 0 ? page.readAt() : Math.min(least, page.readAt());
      }
      readAt = least;
      TxnResult.Rows result =
          Lists.any(pages, page -> !page.holdsAt(readAt)) ? null : merge.apply(pages);
      if (result == null || ReadTask.size(result.rows()) > bytesMax) {
        return null;
      }
      pages.forEach(page -> joined.add(page.joined(), readAt));
      return result;
    }
  }

  /// Returns the snapshot; 0 until one is chosen.
  public long readAt() {
    return readAt;
  }

  /// Begins a read; returns null if it needs a coordinator.
  public @Nullable Round start(TxnCommand command) {
    Map<Key, Row> known = joined.take(readAt);
    return switch (command) {
      case TxnCommand.Get get -> get(get, known);
      case TxnCommand.Scan scan -> scan(scan);
      case TxnCommand.Ranges ranges -> ranges(ranges);
      default -> null;
    };
  }

  private @Nullable Round get(TxnCommand.Get get, Map<Key, Row> known) {
    Map<ShardId, List<Span>> byShard = new LinkedHashMap<>();
    long bytes = 0;
    for (Key key : get.keys()) {
      if (!known.containsKey(key)) {
        bytes += RequestChunker.size(key);
        byShard.computeIfAbsent(routing.shardOf(key), _ -> new ArrayList<>()).add(Span.point(key));
      }
    }
    List<Piece> pieces = new ArrayList<>(byShard.size());
    byShard.forEach((shard, spans) -> pieces.add(new Piece(shard, spans, 0)));
    List<Effect.Send> sends = sends(pieces, 0, false, get.join());
    return sends == null || bytes > KEY_BYTES_MAX
        ? null
        : new Round(sends, pages -> result(points(get.keys(), known, pages)), get.bytesMax());
  }

  private TxnResult.@Nullable Rows result(@Nullable List<Row> rows) {
    return rows == null ? null : new TxnResult.Rows(readAt, rows);
  }

  private static @Nullable List<Row> points(
      List<Key> keys, Map<Key, Row> known, List<Response.Rows> pages) {
    if (Lists.any(pages, page -> !page.rest().isEmpty())) {
      return null;
    }
    if (known.isEmpty() && pages.size() == 1) {
      return pages.getFirst().rows();
    }
    Map<Key, Row> found = new HashMap<>(known);
    pages.forEach(page -> page.rows().forEach(row -> found.put(row.key(), row)));
    return Lists.map(keys, key -> Objects.requireNonNull(found.get(key)));
  }

  private @Nullable Round scan(TxnCommand.Scan scan) {
    Collection<ShardId> shards = routing.shardsOf(scan.span());
    int limit = ShardScans.firstLimit(scan, shards.size());
    List<Piece> pieces = new ArrayList<>(shards.size());
    shards.forEach(shard -> pieces.add(new Piece(shard, List.of(scan.span()), limit)));
    List<Effect.Send> sends =
        sends(pieces, 0, scan.reverse(), ShardScans.join(scan.join(), scan.limit(), shards.size()));
    return sends == null
        ? null
        : new Round(sends, pages -> result(range(scan, pages)), scan.bytesMax());
  }

  private static @Nullable List<Row> range(TxnCommand.Scan scan, List<Response.Rows> pages) {
    List<Row> found = new ArrayList<>();
    List<@Nullable Span> rests = new ArrayList<>();
    for (Response.Rows page : pages) {
      found.addAll(page.rows());
      rests.addAll(page.rest());
    }
    List<Row> rows = ShardScans.merged(found, ShardScans.covered(scan, rests), scan.reverse());
    if (rows.size() >= scan.limit()) {
      return rows.subList(0, scan.limit());
    }
    return rests.isEmpty() ? rows : null;
  }

  private @Nullable Round ranges(TxnCommand.Ranges ranges) {
    long bytes = 0;
    for (Span span : ranges.spans()) {
      bytes += RequestChunker.size(span);
    }
    if (bytes > KEY_BYTES_MAX) {
      return null;
    }
    ShardRanges.Division division =
        ShardRanges.divide(ranges, ranges.spans(), routing, KEY_BYTES_MAX);
    List<Effect.Send> sends =
        sends(division.pieces(), ranges.limitEach(), ranges.reverse(), division.join());
    return sends == null ? null : new Round(sends, pages -> parts(ranges, pages), Long.MAX_VALUE);
  }

  private TxnResult.Rows parts(TxnCommand.Ranges ranges, List<Response.Rows> pages) {
    List<Row> found = new ArrayList<>();
    List<Span> unread = new ArrayList<>();
    for (Response.Rows page : pages) {
      found.addAll(page.rows());
      unread.addAll(page.rest());
    }
    List<Row> rows = new ArrayList<>();
    List<Span> rests = new ArrayList<>();
    for (ShardRanges.Received range : ShardRanges.byRange(ranges, found, unread)) {
      int count = Math.min(range.rows().size(), ranges.limitEach());
      rows.addAll(range.rows().subList(0, count));
      if (range.unread() != null && count < ranges.limitEach()) {
        rests.add(range.unread());
      }
    }
    return new TxnResult.Rows(readAt, rows, false, rests);
  }

  /// Returns null if one shard must assign the snapshot before the others are queried.
  private @Nullable List<Effect.Send> sends(
      List<Piece> pieces, int limitEach, boolean reverse, @Nullable IndexJoin wanted) {
    boolean provisional = readAt == 0 && pieces.size() > 1;
    if (provisional && !routing.hasSqlKeys()) {
      return null;
    }
    IndexJoin join = routing.hasSqlKeys() ? wanted : null;
    List<Effect.Send> sends = new ArrayList<>(pieces.size());
    for (Piece piece : pieces) {
      var read =
          new Request.Read(
              null,
              readAt,
              piece.spans(),
              piece.limit(),
              reverse,
              List.of(),
              limitEach,
              provisional,
              join);
      sends.add(new Effect.Send(sends.size(), piece.shard(), read));
    }
    return sends;
  }
}
