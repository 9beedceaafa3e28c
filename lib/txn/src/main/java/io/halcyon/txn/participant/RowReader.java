package io.halcyon.txn.participant;

import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the rows of an admitted read, merging versions with intents. It uses only the shard state,
/// so it can run within a step or on a snapshot. Single-use.
final class RowReader {
  /// Points beyond this size are left for the next request, so that the response fits in a message.
  private static final long POINT_BYTES_MAX = 1 << 20;

  /// Ranges have a lower limit, because a single range may add a page as large as the limit for
  /// points.
  private static final long RANGE_BYTES_MAX = POINT_BYTES_MAX / 2;

  /// A request stops reading ranges after this many bytes of intents.
  private static final long INTENT_BYTES_MAX = POINT_BYTES_MAX / 4;

  /// If intents delete all rows of a short page, the next page is larger by this factor.
  private static final int PAGE_GROWTH = 8;

  /// A read, with the participant's knowledge of intents at the time of admission.
  ///
  /// @param intents for each span that may hold intents, the part that may hold them
  record Admitted(
      Request.Read read, long readAt, List<PushResult> known, Map<Span, Span> intents) {}

  /// @param shown the greatest timestamp that the response depends on
  record Result(Response response, long shown, Map<TxnRef, IntentVisibility.Decided> decidedHere) {}

  private final ShardState state;
  private final Request.Read read;
  private final long readAt;
  private final Map<Span, Span> intents;
  private final IntentVisibility visibility;
  private final List<Row> rows = new ArrayList<>();
  private final List<Span> unread = new ArrayList<>();
  private long shown;
  private long bytes;
  private long intentBytes;

  RowReader(ShardState state, Admitted admitted) {
    this.state = state;
    this.read = admitted.read();
    this.readAt = admitted.readAt();
    this.intents = admitted.intents();
    this.visibility = new IntentVisibility(state, read.reader(), readAt, admitted.known());
  }

  Result read() {
    int left = read.limit();
    for (Span span : read.spans()) {
      Span withIntents = intents.isEmpty() ? null : intents.get(span);
      if (bytes > POINT_BYTES_MAX) {
        unread.add(span);
      } else if (span.isPoint()) {
        point(span.start(), withIntents != null);
      } else if (left <= 0 || bytes > RANGE_BYTES_MAX || intentBytes > INTENT_BYTES_MAX) {
        unread.add(span);
      } else {
        left -= range(span, withIntents, left);
      }
    }
    Response blocked = visibility.blocked();
    return blocked == null
        ? new Result(new Response.Rows(readAt, rows, unread), shown, visibility.decidedHere())
        : new Result(blocked, 0, visibility.decidedHere());
  }

  private void add(Row row) {
    shown = Math.max(shown, row.version().timestamp());
    bytes += row.bytes();
    rows.add(row);
  }

  private void point(Key key, boolean mayHaveIntent) {
    Version stored = state.at(key, readAt, mayHaveIntent);
    Intent intent = mayHaveIntent ? state.intent(key) : null;
    add(
        new Row(
            key, intent == null ? stored : later(stored, intent, visibility.visibleAt(intent))));
  }

  private static Version later(Version stored, Intent intent, long committedAt) {
    return committedAt > stored.timestamp() ? new Version(committedAt, intent.value()) : stored;
  }

  /// Reads the first rows of a range, and returns how many there were.
  private int range(Span span, @Nullable Span withIntents, int left) {
    int wanted = read.limitEach() == 0 ? Integer.MAX_VALUE : read.limitEach();
    int limit = Math.min(left, wanted);
    ShardState.Page page = nonEmptyPage(span, withIntents, limit);
    page.rows().forEach(this::add);
    Span rest = page.rest();
    if (rest != null && page.rows().size() < wanted) {
      unread.add(rest);
    }
    return page.rows().size();
  }

  /// Continues past rows that intents have deleted. Otherwise `LIMIT 1` would take a round trip for
  /// each such row.
  private ShardState.Page nonEmptyPage(Span span, @Nullable Span withIntents, int limit) {
    long before = intentBytes;
    ShardState.Page page = page(span, withIntents, limit);
    int length = limit;
    while (page.rows().isEmpty()
        && page.rest() != null
        && intentBytes > before
        && intentBytes <= INTENT_BYTES_MAX) {
      before = intentBytes;
      length = Math.clamp((long) length * PAGE_GROWTH, 1, state.limits().pageKeys());
      page = page(page.rest(), withIntents, length);
      if (page.rows().size() > limit) {
        return new ShardState.Page(
            page.rows().subList(0, limit), shown, from(span, page.rows().get(limit).key()));
      }
    }
    return page;
  }

  private ShardState.Page page(Span span, @Nullable Span withIntents, int limit) {
    ShardState.Page page = state.scan(span, readAt, limit, read.reverse());
    shown = Math.max(shown, page.shown());
    Span rest = page.rest();
    Span overlaid = Span.intersection(withIntents, rest == null ? span : span.without(rest));
    if (overlaid == null) {
      return page;
    }
    Comparator<Key> order = read.reverse() ? Comparator.reverseOrder() : Comparator.naturalOrder();
    TreeMap<Key, Row> merged = new TreeMap<>(order);
    page.rows().forEach(row -> merged.put(row.key(), row));
    for (Iterator<Intent> all = state.intents(overlaid, read.reverse()).iterator();
        all.hasNext(); ) {
      Intent intent = all.next();
      if (intentBytes > INTENT_BYTES_MAX) {
        merged.tailMap(intent.key(), true).clear();
        rest = from(span, intent.key());
        break;
      }
      intentBytes += IntentPage.bytes(intent);
      overlay(merged, intent);
    }
    return new ShardState.Page(List.copyOf(merged.values()), shown, rest);
  }

  private void overlay(Map<Key, Row> merged, Intent intent) {
    long committedAt = visibility.visibleAt(intent);
    if (committedAt == 0) {
      return;
    }
    Key key = intent.key();
    Row stored = merged.remove(key);
    Version seen =
        later(stored == null ? state.at(key, readAt) : stored.version(), intent, committedAt);
    shown = Math.max(shown, seen.timestamp());
    if (seen.exists()) {
      merged.put(key, new Row(key, seen));
    }
  }

  /// Returns the unread part of a span, starting at `key`.
  private Span from(Span span, Key key) {
    return read.reverse() ? new Span(span.start(), key.next()) : new Span(key, span.end());
  }
}
