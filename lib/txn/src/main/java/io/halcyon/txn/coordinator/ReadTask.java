package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.participant.IndexJoin;
import io.halcyon.txn.participant.PushResult;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Executes one non-locking read command.
///
/// If there is no snapshot yet, all shards read *provisionally* at their own clocks, and the lowest
/// timestamp becomes the snapshot (docs/internals/two-phase-commit.md#choosing-the-snapshot). If
/// the routing does not allow that, the first leader assigns the snapshot before the other shards
/// are queried.
final class ReadTask {

  /// The maximum number of buffered writes examined to compute a shard's row limit.
  private static final int WRITES_COUNTED_MAX = 16_000;

  /// Longer pages are not cached, because they would evict rows that are read again.
  private static final int SCANNED_ROWS_KEPT_MAX = 64;

  private final CoordinatorContext context;
  private final Pusher pusher;
  // In arrival order, so the rows form sorted runs.
  private final Map<Key, Row> found = new LinkedHashMap<>();
  private final Deque<ShardRead> unsent = new ArrayDeque<>();
  // For the current scan: the span that each shard has not returned yet.
  private Map<ShardId, @Nullable Span> rests = new LinkedHashMap<>();
  // For the current scan: the result so far, and the number of shard rows consumed for it.
  private final List<Row> scanned = new ArrayList<>();
  private long consumed;
  // For a multi-range read: the spans that shards have not returned yet.
  private final List<Span> unreadSpans = new ArrayList<>();
  private long bytesMax = Long.MAX_VALUE;
  private long bytes;
  private int pendingRequests;
  private long routingVersion;
  private Continuation restart = _ -> {};
  private boolean asLocked;
  private @Nullable IndexJoin join;
  // The rows that were returned with the index entries of the previous command.
  private Map<Key, Row> joined = Map.of();
  // Responses that are held until the snapshot is chosen.
  private final List<Provisional> provisional = new ArrayList<>();

  private record Provisional(ShardRead piece, Response response) {
    long readAt() {
      return switch (response) {
        case Response.Rows rows -> rows.readAt();
        case Response.Blocked blocked -> blocked.readAt();
        default -> throw UnexpectedResponse.error(Request.Read.class, response);
      };
    }
  }

  /// One request to one shard.
  private record ShardRead(
      ShardId shard, List<Span> spans, int limit, int limitEach, boolean reverse) {
    /// Creates a request for keys or for one range.
    ShardRead(ShardId shard, List<Span> spans, int limit, boolean reverse) {
      this(shard, spans, limit, 0, reverse);
    }
  }

  ReadTask(CoordinatorContext context, Pusher pusher) {
    this.context = context;
    this.pusher = pusher;
  }

  /// Reads keys.
  ///
  /// @param locked rows that were just read under a lock
  void get(CoordinatorStep step, TxnCommand.Get get, Map<Key, Row> locked) {
    reset(next -> get(next, get, locked));
    List<Key> keys = get.keys();
    bytesMax = get.bytesMax();
    join = get.join();
    found.putAll(joined);
    // The caller of an unvalidated read relies on its timestamp, and a cached row provides none.
    boolean needsSnapshot =
        get.validation() == TxnCommand.Validation.NEVER && context.attempt().readAt() == 0;
    Map<ShardId, List<Span>> byShard = new LinkedHashMap<>();
    for (Key key : keys) {
      if (context.attempt().writes().get(key) != null
          || locked.containsKey(key)
          || joined.containsKey(key)) {
        continue;
      }
      Row held = needsSnapshot ? null : context.attempt().cachedRow(key);
      if (held != null && bytes + size(held) <= bytesMax) {
        bytes += size(held);
        found.put(key, held);
      } else {
        byShard
            .computeIfAbsent(context.routing().shardOf(key), _ -> new ArrayList<>())
            .add(Span.point(key));
      }
    }
    found.putAll(locked);
    byShard.forEach((shard, spans) ->
        RequestChunker.split(spans, RequestChunker::size, context.config().pieceBytesMax())
            .forEach(piece -> unsent.add(new ShardRead(shard, piece, 0, false))));
    sendNext(step, next -> completeGet(next, get));
  }

  /// Executes a lock command as a plain read, for an attempt that cannot commit.
  void readInsteadOfLock(CoordinatorStep step, TxnCommand.Lock lock) {
    asLocked = true;
    get(step, new TxnCommand.Get(lock.keys().stream().distinct().toList()), Map.of());
  }

  private void reset(Continuation from) {
    restart = from;
    routingVersion = context.routing().version();
    found.clear();
    scanned.clear();
    consumed = 0;
    unsent.clear();
    provisional.clear();
    joined = context.attempt().joined().take(context.attempt().readAt());
    bytes = 0;
    pendingRequests = 0;
  }

  private void completeGet(CoordinatorStep step, TxnCommand.Get get) {
    long at = context.attempt().readAt();
    List<Row> rows = new ArrayList<>();
    for (Key key : get.keys()) {
      Version own = context.attempt().writes().get(key);
      Row row = found.get(key);
      if (own != null) {
        rows.add(new Row(key, new Version(at, own.value())));
      } else {
        rows.add(row == null ? new Row(key, Version.ABSENT) : row);
      }
      if (own == null
          && get.validation() != TxnCommand.Validation.NEVER
          && context.attempt().reads().lockedAt(key) == null) {
        read(Span.point(key), get.validation() == TxnCommand.Validation.ALWAYS);
      }
    }
    context.returnResult(
        step, asLocked ? new TxnResult.Locked(at, rows, List.of()) : new TxnResult.Rows(at, rows));
  }

  private void read(Span span, boolean validated) {
    context.attempt().snapshot().markRead();
    if (validated || context.attempt().isolation() == Isolation.SERIALIZABLE) {
      context.attempt().reads().read(span, context.attempt().readAt());
    }
  }

  /// Scans a range that may span many shards. Each shard is first asked for slightly more than its
  /// share of the rows. A shard is queried again while its remaining rows could sort before the
  /// last result row.
  void scan(CoordinatorStep step, TxnCommand.Scan scan) {
    reset(next -> scan(next, scan));
    Span span = scan.whole() ? scan.span() : skipDeleted(scan.span(), scan.reverse());
    if (span == null) {
      completeScan(step, scan, scan.span(), scanned, false);
      return;
    }
    Map<ShardId, @Nullable Span> rest = new LinkedHashMap<>();
    Collection<ShardId> shards = context.routing().shardsOf(scan.span());
    int wanted = ShardScans.firstLimit(scan, shards.size());
    join = ShardScans.join(scan.join(), scan.limit(), shards.size());
    for (ShardId shard : shards) {
      rest.put(shard, null);
      unsent.add(
          scan.whole()
              ? new ShardRead(shard, List.of(span), wanted, scan.reverse())
              : shardRead(shard, span, wanted, scan.reverse()));
    }
    continueScan(step, scan, span, rest);
  }

  /// Returns what a read of a span must fetch and merge; null for nothing. The part that it skips
  /// still counts as read.
  private @Nullable Span skipDeleted(Span span, boolean reverse) {
    return context.attempt().deletedSpans().skip(span, reverse, context.attempt().readAt());
  }

  /// Raises the row limit by the rows that the transaction has deleted. Only nearby deletions are
  /// counted, not all those of a long range for each page. Where deletions are dense, each round
  /// reads about as many rows as all earlier rounds together.
  private ShardRead shardRead(ShardId shard, Span span, int rows, boolean reverse) {
    long near =
        (long) rows + ShardScans.EXTRA_ROWS + Math.min(consumed + found.size(), WRITES_COUNTED_MAX);
    int deleted = context.attempt().writes().deletedIn(span, reverse, near);
    int limit = (int) Math.min(Integer.MAX_VALUE, (long) rows + deleted);
    return new ShardRead(shard, List.of(span), limit, reverse);
  }

  /// @param unmerged the part of the span whose rows are not in the result yet
  private void continueScan(
      CoordinatorStep step,
      TxnCommand.Scan scan,
      Span unmerged,
      Map<ShardId, @Nullable Span> rest) {
    unsent.forEach(piece -> rest.put(piece.shard(), null));
    rests = rest;
    sendNext(
        step,
        next -> {
          Span covered = ShardScans.covered(scan, rest.values());
          Span part =
              scan.reverse()
                  ? new Span(covered.start(), unmerged.end())
                  : new Span(unmerged.start(), covered.end());
          boolean cut = merge(part, scan);
          boolean enough =
              cut || scanned.size() >= scan.limit() || fitting(scanned, scan) < scanned.size();
          if (enough || scan.whole() || covered.equals(scan.span())) {
            completeScan(next, scan, covered, scanned, cut);
            return;
          }
          Span unread =
              skipDeleted(remainder(scan.span(), covered, scan.reverse()), scan.reverse());
          if (unread == null) {
            completeScan(next, scan, scan.span(), scanned, false);
            return;
          }
          // Otherwise a scan would keep all the rows that the transaction has deleted in memory.
          join = null;
          int before = found.size();
          found.keySet().removeIf(key -> !unread.contains(key));
          consumed += before - found.size();
          rest.replaceAll((_, left) -> Span.intersection(left, unread));
          Span passed = ShardScans.covered(scan, rest.values());
          rest.forEach((shard, left) -> {
            if (left != null && !isAheadOfFrontier(left, passed, scan)) {
              unsent.add(shardRead(shard, left, scan.limit(), scan.reverse()));
            }
          });
          continueScan(next, scan, unread, rest);
        });
  }

  private static boolean isAheadOfFrontier(Span left, Span covered, TxnCommand.Scan scan) {
    // Only the shards that hold back the merge frontier are queried again.
    return scan.reverse()
        ? left.end() != null && !left.end().equals(covered.start())
        : !left.start().equals(covered.end());
  }

  /// Adds the rows of a span to the result; returns whether the byte limit cut them short.
  private boolean merge(Span covered, TxnCommand.Scan scan) {
    List<Row> rows = ShardScans.merged(found.values(), covered, scan.reverse());
    WriteBuffer.Overlaid overlaid =
        overlay(rows, covered, scan.reverse(), scan.limit() - scanned.size(), scan.bytesMax());
    scanned.addAll(overlaid.rows());
    return overlaid.truncated();
  }

  /// Does [WriteBuffer#overlay], and remembers the spans that deletions have emptied.
  private WriteBuffer.Overlaid overlay(
      List<Row> rows, Span covered, boolean reverse, int limit, long ownBytesMax) {
    Attempt attempt = context.attempt();
    WriteBuffer.Overlaid overlaid =
        attempt.writes().overlay(rows, covered, attempt.readAt(), reverse, limit, ownBytesMax);
    if (!attempt.writes().isEmpty()) {
      List<Row> visible = overlaid.rows();
      boolean cut = overlaid.truncated() || visible.size() == limit;
      Span read = cut ? upTo(covered, visible.getLast().key(), reverse) : covered;
      attempt.deletedSpans().onRead(read, reverse, attempt.readAt(), rows, visible);
    }
    return overlaid;
  }

  private void completeScan(
      CoordinatorStep step,
      TxnCommand.Scan scan,
      Span covered,
      List<Row> rows,
      boolean incomplete) {
    int fitting = fitting(rows, scan);
    List<Row> cut = rows.subList(0, Math.min(fitting, scan.limit()));
    boolean early = incomplete || fitting < Math.min(rows.size(), scan.limit());
    Span seen = scan.whole() ? scan.span() : covered;
    if (!scan.whole() && !cut.isEmpty() && (early || cut.size() == scan.limit())) {
      seen = upTo(covered, cut.getLast().key(), scan.reverse());
    }
    read(seen, scan.validated());
    context.returnResult(step, new TxnResult.Rows(context.attempt().readAt(), cut, early));
  }

  /// Returns how many of the rows fit within the scan's byte limit, at least one.
  private static int fitting(List<Row> rows, TxnCommand.Scan scan) {
    long bytes = 0;
    for (int i = 0; i < rows.size(); i++) {
      bytes += size(rows.get(i));
      if (bytes > scan.bytesMax() && i > 0) {
        return i;
      }
    }
    return rows.size();
  }

  static long size(Row row) {
    Value value = row.version().value();
    return RequestChunker.size(row.key()) + (value == null ? 0L : value.bytes().length);
  }

  /// Reads ranges that may be on different shards. Each shard is queried once, for its share of the
  /// row limit.
  void ranges(CoordinatorStep step, TxnCommand.Ranges ranges) {
    reset(next -> ranges(next, ranges));
    unreadSpans.clear();
    WriteBuffer writes = context.attempt().writes();
    List<Span> spans =
        ranges.spans().stream()
            .map(span -> skipDeleted(span, ranges.reverse()))
            .filter(Objects::nonNull)
            .toList();
    int deleted = 0;
    if (ranges.limitEach() < Integer.MAX_VALUE) {
      for (Span span : spans) {
        deleted =
            writes.hasMoreThan(WRITES_COUNTED_MAX, span)
                ? Integer.MAX_VALUE
                : Math.max(deleted, writes.deletedIn(span, false, WRITES_COUNTED_MAX));
      }
    }
    int each = (int) Math.min(Integer.MAX_VALUE, (long) ranges.limitEach() + deleted);
    ShardRanges.Division division =
        ShardRanges.divide(ranges, spans, context.routing(), context.config().pieceBytesMax());
    join = division.join();
    for (ShardRanges.Piece piece : division.pieces()) {
      unsent.add(
          new ShardRead(piece.shard(), piece.spans(), piece.limit(), each, ranges.reverse()));
    }
    sendNext(step, next -> completeRanges(next, ranges));
  }

  private void completeRanges(CoordinatorStep step, TxnCommand.Ranges ranges) {
    long at = context.attempt().readAt();
    WriteBuffer writes = context.attempt().writes();
    List<Row> rows = new ArrayList<>();
    List<Span> rest = new ArrayList<>();
    // Spilled writes may exceed the size of one result.
    long ownBytesLeft = writes.hasSpilled() ? context.config().pieceBytesMax() : Long.MAX_VALUE;
    for (ShardRanges.Received received : ShardRanges.byRange(ranges, found.values(), unreadSpans)) {
      Span span = received.span();
      Span unread = received.unread();
      if (span.equals(unread) || ownBytesLeft < 0) {
        rest.add(span);
        continue;
      }
      Span read = unread == null ? span : span.without(unread);
      List<Row> of = received.rows();
      Span merged = skipDeleted(read, ranges.reverse());
      WriteBuffer.Overlaid overlaid =
          merged == null
              ? new WriteBuffer.Overlaid(List.of(), false)
              : overlay(of, merged, ranges.reverse(), ranges.limitEach(), ownBytesLeft);
      ownBytesLeft -= writes.hasSpilled() ? Math.max(0, size(overlaid.rows()) - size(of)) : 0;
      of = overlaid.rows();
      if (of.size() == ranges.limitEach()) {
        read = upTo(read, of.getLast().key(), ranges.reverse());
      } else if (overlaid.truncated()) {
        read = upTo(read, of.getLast().key(), ranges.reverse());
        rest.add(remainder(span, read, ranges.reverse()));
        ownBytesLeft = -1;
      } else if (unread != null) {
        rest.add(unread);
      }
      rows.addAll(of);
      read(read, ranges.validated());
    }
    context.returnResult(step, new TxnResult.Rows(at, rows, false, rest));
  }

  /// Returns the part of a span that was read up to a key.
  private static Span upTo(Span span, Key last, boolean reverse) {
    return reverse ? new Span(last, span.end()) : new Span(span.start(), last.next());
  }

  /// Returns the part of a span that follows the part that was read.
  private static Span remainder(Span span, Span read, boolean reverse) {
    return reverse
        ? new Span(span.start(), read.start())
        : new Span(Objects.requireNonNull(read.end()), span.end());
  }

  /// A callback that runs when all requests have been answered.
  private interface Continuation {
    void run(CoordinatorStep step);
  }

  private void sendNext(CoordinatorStep step, Continuation then) {
    if (!context.isBusy()) {
      return; // the command has already completed
    }
    if (restartIfKeysMoved(step)) {
      return;
    }
    if (unsent.isEmpty()) {
      if (pendingRequests == 0) {
        then.run(step);
      }
      return;
    }
    boolean unassigned = context.attempt().readAt() == 0;
    if (unassigned && (unsent.size() == 1 || !context.routing().hasSqlKeys())) {
      if (pendingRequests == 0) {
        send(step, unsent.remove(), pusher.earlierPushes(), false, then);
      }
      return;
    }
    while (!unsent.isEmpty()) {
      send(step, unsent.remove(), pusher.earlierPushes(), unassigned, then);
    }
  }

  /// Restarts the read if keys have moved, because parts read before and after a move cannot be
  /// combined.
  private boolean restartIfKeysMoved(CoordinatorStep step) {
    if (context.routing().version() == routingVersion) {
      return false;
    }
    context.requests().cancelCommand();
    restart.run(step);
    return true;
  }

  private void send(
      CoordinatorStep step,
      ShardRead piece,
      List<PushResult> known,
      boolean provisionally,
      Continuation then) {
    pendingRequests++;
    Attempt attempt = context.attempt();
    Request.Read read =
        new Request.Read(
            attempt.id(),
            attempt.readAt(),
            piece.spans(),
            piece.limit(),
            piece.reverse(),
            known,
            piece.limitEach(),
            provisionally,
            context.routing().hasSqlKeys() ? join : null);
    context
        .requests()
        .send(
            step,
            PendingRequests.Scope.COMMAND,
            () -> piece.shard(),
            read,
            new PendingRequests.ResponseHandler() {
              @Override
              public void answered(CoordinatorStep next, Response response) {
                pendingRequests--;
                if (!provisionally) {
                  onResponse(next, piece, known, response, then);
                  return;
                }
                provisional.add(new Provisional(piece, response));
                if (pendingRequests == 0 || attempt.readAt() != 0) {
                  chooseSnapshot(next, then);
                }
              }

              @Override
              public boolean retryAfterFailure(CoordinatorStep next) {
                if (restartIfKeysMoved(next)) {
                  return false;
                }
                // Only a chosen snapshot is protected from garbage collection during an outage.
                if (!provisional.isEmpty()) {
                  chooseSnapshot(next, then);
                }
                return context.isBusy();
              }
            });
  }

  /// Accepts the provisional responses that are valid at the snapshot, and queries the other shards
  /// again.
  private void chooseSnapshot(CoordinatorStep step, Continuation then) {
    Attempt attempt = context.attempt();
    if (attempt.readAt() == 0) {
      attempt
          .snapshot()
          .moveTo(provisional.stream().mapToLong(Provisional::readAt).min().orElseThrow());
    }
    long at = attempt.readAt();
    for (int i = 0; i < provisional.size() && context.isBusy(); i++) {
      ShardRead piece = provisional.get(i).piece();
      switch (provisional.get(i).response()) {
        case Response.Rows rows when rows.holdsAt(at) -> onRows(step, piece, rows);
        case Response.Blocked blocked ->
            onResponse(
                step, piece, pusher.earlierPushes(), new Response.Blocked(at, blocked.by()), then);
        default -> unsent.add(piece);
      }
    }
    provisional.clear();
    sendNext(step, then);
  }

  private void onRows(CoordinatorStep step, ShardRead piece, Response.Rows rows) {
    rows.rows().forEach(row -> found.put(row.key(), row));
    context.attempt().joined().add(rows.joined(), context.attempt().readAt());
    boolean keys = piece.limit() == 0;
    if (keys || rows.rows().size() <= SCANNED_ROWS_KEPT_MAX) {
      context.attempt().rows().read(rows.rows(), context.attempt().readAt());
    }
    if (!rows.rest().isEmpty() && keys) {
      // The response was full, so request the remaining keys from the same shard.
      unsent.add(new ShardRead(piece.shard(), rows.rest(), 0, false));
    } else if (piece.limitEach() > 0) {
      unreadSpans.addAll(rows.rest());
    } else if (!rows.rest().isEmpty()) {
      rests.put(piece.shard(), rows.rest().getFirst());
    }
    bytes += keys ? size(rows.rows()) : 0;
    if (bytes > bytesMax) {
      context.returnResult(
          step,
          new TxnResult.Failed(
              TxnResult.Reason.INVALID,
              "the values exceed " + bytesMax + " bytes; get fewer keys at once",
              null));
    }
  }

  private void onResponse(
      CoordinatorStep step,
      ShardRead piece,
      List<PushResult> known,
      Response response,
      Continuation then) {
    if (response instanceof Response.Rows rows) {
      context.attempt().snapshot().moveTo(rows.readAt());
      onRows(step, piece, rows);
      sendNext(step, then);
    } else if (response instanceof Response.Blocked blocked) {
      // The first leader's read timestamp becomes the snapshot, even if its read was blocked.
      context.attempt().snapshot().moveTo(blocked.readAt());
      pendingRequests++;
      pusher.push(
          step,
          blocked,
          (next, pushResults) -> {
            pendingRequests--;
            List<PushResult> all = new ArrayList<>(known);
            all.addAll(pushResults);
            send(next, piece, all, false, then);
            sendNext(next, then);
          });
    } else {
      throw UnexpectedResponse.error(Request.Read.class, response);
    }
  }

  static long size(List<Row> rows) {
    long bytes = 0;
    for (Row row : rows) {
      bytes += size(row);
    }
    return bytes;
  }
}
