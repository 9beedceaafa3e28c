package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.participant.IndexJoin;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.participant.Verdict;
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
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One statement that reads without locking.
///
/// Without a snapshot, all shards read *provisionally* at their own clocks, and the least of these
/// becomes the snapshot (docs/internals/two-phase-commit.md#choosing-the-snapshot). Where routing
/// does not allow that, the first leader assigns the snapshot before the others are asked.
final class ReadTask {

  /// Own writes that are looked at to tell how many rows a shard is asked for.
  private static final int WRITES_COUNTED_MAX = 16_000;

  /// The rows of a longer page would only displace those that are read again.
  private static final int SCANNED_ROWS_KEPT_MAX = 64;

  private final Desk desk;
  private final Pusher pusher;
  // In the order in which they came: runs that are sorted already.
  private final Map<Key, Row> found = new LinkedHashMap<>();
  private final Deque<Piece> unsent = new ArrayDeque<>();
  // Of the scan under way: what each shard has not told yet.
  private Map<ShardId, @Nullable Span> rests = new LinkedHashMap<>();
  // Of the scan under way: its result so far, and how many rows of shards that has used up.
  private final List<Row> scanned = new ArrayList<>();
  private long consumed;
  // Of several ranges: what a shard has not told yet.
  private final List<Span> untold = new ArrayList<>();
  private long bytesMax = Long.MAX_VALUE;
  private long bytes;
  private int open;
  private long version;
  private Then begin = _ -> {};
  private boolean asLocked;
  private @Nullable IndexJoin join;
  // The rows that came with the index entries of the statement before.
  private Map<Key, Row> joined = Map.of();
  // Answers that wait for the snapshot to be chosen.
  private final List<Provisional> provisional = new ArrayList<>();

  private record Provisional(Piece piece, Response response) {
    long readAt() {
      return switch (response) {
        case Response.Rows rows -> rows.readAt();
        case Response.Blocked blocked -> blocked.readAt();
        default -> throw Unexpected.answer(Request.Read.class, response);
      };
    }
  }

  /// What one shard is asked.
  private record Piece(ShardId shard, List<Span> spans, int limit, int limitEach, boolean reverse) {
    /// Of keys, or of one range.
    Piece(ShardId shard, List<Span> spans, int limit, boolean reverse) {
      this(shard, spans, limit, 0, reverse);
    }
  }

  ReadTask(Desk desk, Pusher pusher) {
    this.desk = desk;
    this.pusher = pusher;
  }

  /// Reads keys.
  ///
  /// @param locked rows that were just read under a lock
  void get(Turn turn, Statement.Get get, Map<Key, Row> locked) {
    begins(next -> get(next, get, locked));
    List<Key> keys = get.keys();
    bytesMax = get.bytesMax();
    join = get.join();
    found.putAll(joined);
    // The caller of an unvalidated read relies on its timestamp, and a held row gives none.
    boolean needsSnapshot =
        get.validation() == Statement.Validation.NEVER && desk.attempt().readAt() == 0;
    Map<ShardId, List<Span>> byShard = new LinkedHashMap<>();
    for (Key key : keys) {
      if (desk.attempt().writes().get(key) != null
          || locked.containsKey(key)
          || joined.containsKey(key)) {
        continue;
      }
      Row held = needsSnapshot ? null : desk.attempt().held(key);
      if (held != null && bytes + size(held) <= bytesMax) {
        bytes += size(held);
        found.put(key, held);
      } else {
        byShard
            .computeIfAbsent(desk.routing().shardOf(key), _ -> new ArrayList<>())
            .add(Span.point(key));
      }
    }
    found.putAll(locked);
    byShard.forEach((shard, spans) ->
        Pieces.of(spans, Pieces::size, desk.config().pieceBytesMax())
            .forEach(piece -> unsent.add(new Piece(shard, piece, 0, false))));
    sendNext(turn, next -> answerGet(next, get));
  }

  /// Answers a lock by reading alone, for an attempt that cannot commit.
  void insteadOf(Turn turn, Statement.Lock lock) {
    asLocked = true;
    get(turn, new Statement.Get(lock.keys().stream().distinct().toList()), Map.of());
  }

  private void begins(Then from) {
    begin = from;
    version = desk.routing().version();
    found.clear();
    scanned.clear();
    consumed = 0;
    unsent.clear();
    provisional.clear();
    joined = desk.attempt().joined().take(desk.attempt().readAt());
    bytes = 0;
    open = 0;
  }

  private void answerGet(Turn turn, Statement.Get get) {
    long at = desk.attempt().readAt();
    List<Row> rows = new ArrayList<>();
    for (Key key : get.keys()) {
      Version own = desk.attempt().writes().get(key);
      Row row = found.get(key);
      if (own != null) {
        rows.add(new Row(key, new Version(at, own.value())));
      } else {
        rows.add(row == null ? new Row(key, Version.ABSENT) : row);
      }
      if (own == null
          && get.validation() != Statement.Validation.NEVER
          && desk.attempt().reads().lockedAt(key) == null) {
        read(Span.point(key), get.validation() == Statement.Validation.ALWAYS);
      }
    }
    desk.tell(turn, asLocked ? new Answer.Locked(at, rows, List.of()) : new Answer.Rows(at, rows));
  }

  private void read(Span span, boolean validated) {
    desk.attempt().sawSnapshot();
    if (validated || desk.attempt().isolation() == Isolation.SERIALIZABLE) {
      desk.attempt().reads().read(span, desk.attempt().readAt());
    }
  }

  /// Reads a range that may lie on many shards: each is asked for a little more than its share of
  /// the rows, and for more as long as what it has not told yet could come before the last row.
  void scan(Turn turn, Statement.Scan scan) {
    begins(next -> scan(next, scan));
    Map<ShardId, @Nullable Span> rest = new LinkedHashMap<>();
    Collection<ShardId> shards = desk.routing().shardsOf(scan.span());
    int wanted = ShardScans.firstLimit(scan.limit(), shards.size());
    join = ShardScans.join(scan.join(), scan.limit(), shards.size());
    for (ShardId shard : shards) {
      rest.put(shard, null);
      unsent.add(piece(shard, scan.span(), wanted, scan.reverse()));
    }
    scanOn(turn, scan, scan.span(), rest);
  }

  /// Asks for the rows that the transaction has deleted, too; but not for all of a long range with
  /// each of its pages. Where they are dense, each round reads about as many as all before it.
  private Piece piece(ShardId shard, Span span, int rows, boolean reverse) {
    long near =
        (long) rows + ShardScans.ROWS_SPARE + Math.min(consumed + found.size(), WRITES_COUNTED_MAX);
    int deleted = desk.attempt().writes().deletedIn(span, reverse, near);
    int limit = (int) Math.min(Integer.MAX_VALUE, (long) rows + deleted);
    return new Piece(shard, List.of(span), limit, reverse);
  }

  /// @param unmerged the part of the span whose rows are not in the result yet
  private void scanOn(
      Turn turn, Statement.Scan scan, Span unmerged, Map<ShardId, @Nullable Span> rest) {
    unsent.forEach(piece -> rest.put(piece.shard(), null));
    rests = rest;
    sendNext(
        turn,
        next -> {
          Span covered = ShardScans.covered(scan, rest.values());
          Span part =
              scan.reverse()
                  ? new Span(covered.start(), unmerged.end())
                  : new Span(unmerged.start(), covered.end());
          boolean cut = merge(part, scan);
          boolean enough =
              cut || scanned.size() >= scan.limit() || fitting(scanned, scan) < scanned.size();
          if (enough || covered.equals(scan.span())) {
            answerScan(next, scan, covered, scanned, cut);
            return;
          }
          // Else a scan would hold all the rows that the transaction has deleted.
          join = null;
          int before = found.size();
          found.keySet().removeIf(part::contains);
          consumed += before - found.size();
          rest.forEach((shard, left) -> {
            if (left != null && !toldFurther(left, covered, scan)) {
              unsent.add(piece(shard, left, scan.limit(), scan.reverse()));
            }
          });
          scanOn(next, scan, behind(scan.span(), covered, scan.reverse()), rest);
        });
  }

  private static boolean toldFurther(Span left, Span covered, Statement.Scan scan) {
    // Only those are asked for more that hold back the frontier.
    return scan.reverse()
        ? left.end() != null && !left.end().equals(covered.start())
        : !left.start().equals(covered.end());
  }

  /// Adds the rows of a part to the result; returns whether they end early, at the bound of bytes.
  private boolean merge(Span covered, Statement.Scan scan) {
    List<Row> rows = ShardScans.merged(found.values(), covered, scan.reverse());
    Attempt attempt = desk.attempt();
    WriteBuffer.Overlaid overlaid =
        attempt
            .writes()
            .over(
                rows,
                covered,
                attempt.readAt(),
                scan.reverse(),
                scan.limit() - scanned.size(),
                scan.bytesMax());
    scanned.addAll(overlaid.rows());
    return overlaid.cut();
  }

  private void answerScan(
      Turn turn, Statement.Scan scan, Span covered, List<Row> rows, boolean incomplete) {
    int fitting = fitting(rows, scan);
    List<Row> cut = rows.subList(0, Math.min(fitting, scan.limit()));
    boolean early = incomplete || fitting < Math.min(rows.size(), scan.limit());
    Span seen = scan.whole() ? scan.span() : covered;
    if (!scan.whole() && !cut.isEmpty() && (early || cut.size() == scan.limit())) {
      seen = upTo(covered, cut.getLast().key(), scan.reverse());
    }
    read(seen, scan.validated());
    desk.tell(turn, new Answer.Rows(desk.attempt().readAt(), cut, early));
  }

  /// Returns how many of the rows fit into the scan's bound of bytes, at least one.
  private static int fitting(List<Row> rows, Statement.Scan scan) {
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
    return Pieces.size(row.key()) + (value == null ? 0L : value.bytes().length);
  }

  /// Reads ranges that may lie on different shards, each of which is asked once: for its share of
  /// the rows that are wanted.
  void ranges(Turn turn, Statement.Ranges ranges) {
    begins(next -> ranges(next, ranges));
    untold.clear();
    WriteBuffer writes = desk.attempt().writes();
    Map<ShardId, List<Span>> byShard = new LinkedHashMap<>();
    int deleted = 0;
    for (Span span : ranges.spans()) {
      if (ranges.limitEach() < Integer.MAX_VALUE) {
        deleted =
            writes.hasMoreThan(WRITES_COUNTED_MAX, span)
                ? Integer.MAX_VALUE
                : Math.max(deleted, writes.deletedIn(span, false, WRITES_COUNTED_MAX));
      }
      for (ShardId shard : desk.routing().shardsOf(span)) {
        byShard.computeIfAbsent(shard, _ -> new ArrayList<>()).add(span);
      }
    }
    int asked = byShard.values().stream().mapToInt(List::size).sum();
    join =
        ShardScans.join(ranges.join(), ranges.limit(), asked / Math.max(1, ranges.spans().size()));
    int each = (int) Math.min(Integer.MAX_VALUE, (long) ranges.limitEach() + deleted);
    long pieceBytesMax = desk.routing().boundsRanges() ? desk.config().pieceBytesMax() : 0;
    byShard.forEach((shard, spans) -> {
      for (List<Span> piece : Pieces.of(spans, Pieces::size, pieceBytesMax)) {
        long limit = Math.ceilDiv((long) ranges.limit() * piece.size(), ranges.spans().size());
        unsent.add(new Piece(shard, piece, (int) limit, each, ranges.reverse()));
      }
    });
    sendNext(turn, next -> answerRanges(next, ranges));
  }

  private void answerRanges(Turn turn, Statement.Ranges ranges) {
    long at = desk.attempt().readAt();
    WriteBuffer writes = desk.attempt().writes();
    NavigableMap<Key, Row> told = new TreeMap<>();
    found.forEach((key, row) -> {
      if (row.version().exists()) {
        told.put(key, row);
      }
    });
    // What all shards together have not told of a range, by its start.
    NavigableMap<Key, @Nullable Span> left = new TreeMap<>();
    ranges.spans().forEach(span -> left.put(span.start(), null));
    for (Span rest : untold) {
      left.merge(left.floorKey(rest.start()), rest, Span::hull);
    }
    List<Row> rows = new ArrayList<>();
    List<Span> rest = new ArrayList<>();
    // Spilled writes may be more than an answer can hold.
    long ownBytesLeft = writes.hasSpilled() ? desk.config().pieceBytesMax() : Long.MAX_VALUE;
    for (Span span : ranges.spans()) {
      Span unread = left.get(span.start());
      if (span.equals(unread) || ownBytesLeft < 0) {
        rest.add(span);
        continue;
      }
      Span read = unread == null ? span : span.without(unread);
      List<Row> of = within(told, read);
      of = ranges.reverse() ? of.reversed() : of;
      WriteBuffer.Overlaid overlaid =
          writes.over(of, read, at, ranges.reverse(), ranges.limitEach(), ownBytesLeft);
      ownBytesLeft -= writes.hasSpilled() ? Math.max(0, size(overlaid.rows()) - size(of)) : 0;
      of = overlaid.rows();
      if (of.size() == ranges.limitEach()) {
        read = upTo(read, of.getLast().key(), ranges.reverse());
      } else if (overlaid.cut()) {
        read = upTo(read, of.getLast().key(), ranges.reverse());
        rest.add(behind(span, read, ranges.reverse()));
        ownBytesLeft = -1;
      } else if (unread != null) {
        rest.add(unread);
      }
      rows.addAll(of);
      read(read, ranges.validated());
    }
    desk.tell(turn, new Answer.Rows(at, rows, false, rest));
  }

  private static List<Row> within(NavigableMap<Key, Row> rows, Span span) {
    Key end = span.end();
    return List.copyOf(
        (end == null ? rows.tailMap(span.start(), true) : rows.subMap(span.start(), end)).values());
  }

  /// Returns the part of a span that was read up to a key.
  private static Span upTo(Span span, Key last, boolean reverse) {
    return reverse ? new Span(last, span.end()) : new Span(span.start(), last.next());
  }

  /// Returns the part of a span that follows the part that was read.
  private static Span behind(Span span, Span read, boolean reverse) {
    return reverse
        ? new Span(span.start(), read.start())
        : new Span(Objects.requireNonNull(read.end()), span.end());
  }

  /// What follows when everything that was asked has been told.
  private interface Then {
    void go(Turn turn);
  }

  private void sendNext(Turn turn, Then then) {
    if (!desk.busy()) {
      return; // it is answered already
    }
    if (beginsAnew(turn)) {
      return;
    }
    if (unsent.isEmpty()) {
      if (open == 0) {
        then.go(turn);
      }
      return;
    }
    boolean unassigned = desk.attempt().readAt() == 0;
    if (unassigned && (unsent.size() == 1 || !desk.routing().readsInOneRound())) {
      if (open == 0) {
        send(turn, unsent.remove(), pusher.pushed(), false, then);
      }
      return;
    }
    while (!unsent.isEmpty()) {
      send(turn, unsent.remove(), pusher.pushed(), unassigned, then);
    }
  }

  /// Parts that were read before and after keys have moved do not make a whole.
  private boolean beginsAnew(Turn turn) {
    if (desk.routing().version() == version) {
      return false;
    }
    desk.calls().cancelStatement();
    begin.go(turn);
    return true;
  }

  private void send(Turn turn, Piece piece, List<Verdict> known, boolean provisionally, Then then) {
    open++;
    Attempt attempt = desk.attempt();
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
            desk.routing().readsInOneRound() ? join : null);
    desk.calls()
        .send(
            turn,
            Calls.Scope.STATEMENT,
            () -> piece.shard(),
            read,
            new Calls.Reaction() {
              @Override
              public void answered(Turn next, Response response) {
                open--;
                if (!provisionally) {
                  take(next, piece, known, response, then);
                  return;
                }
                provisional.add(new Provisional(piece, response));
                if (open == 0 || attempt.readAt() != 0) {
                  chooseSnapshot(next, then);
                }
              }

              @Override
              public boolean again(Turn next) {
                if (beginsAnew(next)) {
                  return false;
                }
                // Only a chosen snapshot is protected from garbage collection during an outage.
                if (!provisional.isEmpty()) {
                  chooseSnapshot(next, then);
                }
                return desk.busy();
              }
            });
  }

  /// Takes the provisional answers that hold at the snapshot, and asks the other shards again.
  private void chooseSnapshot(Turn turn, Then then) {
    Attempt attempt = desk.attempt();
    if (attempt.readAt() == 0) {
      attempt.readAt(provisional.stream().mapToLong(Provisional::readAt).min().orElseThrow());
    }
    long at = attempt.readAt();
    for (int i = 0; i < provisional.size() && desk.busy(); i++) {
      Piece piece = provisional.get(i).piece();
      switch (provisional.get(i).response()) {
        case Response.Rows rows when rows.holdsAt(at) -> takeRows(turn, piece, rows);
        case Response.Blocked blocked ->
            take(turn, piece, pusher.pushed(), new Response.Blocked(at, blocked.by()), then);
        default -> unsent.add(piece);
      }
    }
    provisional.clear();
    sendNext(turn, then);
  }

  private void takeRows(Turn turn, Piece piece, Response.Rows rows) {
    rows.rows().forEach(row -> found.put(row.key(), row));
    desk.attempt().joined().add(rows.joined(), desk.attempt().readAt());
    boolean keys = piece.limit() == 0;
    if (desk.routing().keepsRows() && (keys || rows.rows().size() <= SCANNED_ROWS_KEPT_MAX)) {
      desk.attempt().rows().read(rows.rows(), desk.attempt().readAt());
    }
    if (!rows.rest().isEmpty() && keys) {
      // As much as fits into one answer; the shard has the rest as well.
      unsent.add(new Piece(piece.shard(), rows.rest(), 0, false));
    } else if (piece.limitEach() > 0) {
      untold.addAll(rows.rest());
    } else if (!rows.rest().isEmpty()) {
      rests.put(piece.shard(), rows.rest().getFirst());
    }
    bytes += keys ? size(rows.rows()) : 0;
    if (bytes > bytesMax) {
      desk.tell(
          turn,
          new Answer.Failed(
              Answer.Reason.INVALID,
              "the values exceed " + bytesMax + " bytes; get fewer keys at once",
              null));
    }
  }

  private void take(Turn turn, Piece piece, List<Verdict> known, Response response, Then then) {
    if (response instanceof Response.Rows rows) {
      desk.attempt().readAt(rows.readAt());
      takeRows(turn, piece, rows);
      sendNext(turn, then);
    } else if (response instanceof Response.Blocked blocked) {
      // The snapshot is what the first leader has read at, also if it could not finish.
      desk.attempt().readAt(blocked.readAt());
      open++;
      pusher.push(
          turn,
          blocked,
          (next, verdicts) -> {
            open--;
            List<Verdict> all = new ArrayList<>(known);
            all.addAll(verdicts);
            send(next, piece, all, false, then);
            sendNext(next, then);
          });
    } else {
      throw Unexpected.answer(Request.Read.class, response);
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
