package io.halcyon.router.feed;

import com.google.protobuf.ByteString;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.v1.FeedEvent;
import io.halcyon.router.feed.ChangefeedEventBuilder.Version;
import io.halcyon.router.txn.sql.TransactionStorage;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.ChangefeedRowDecoder;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads a {@link Source.Backlog} by pages: all data of a source, or its differences from an
/// earlier timestamp. Nothing that existed only between the two timestamps is read.
///
/// @param earlier null to read all data
record BacklogScan(
    TransactionStorage storage, ChangefeedEventBuilder events, State now, @Nullable State earlier) {
  private static final int PAGE_ROWS = 1_000;
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  /// A source as of a timestamp.
  ///
  /// @param prefix of equal length in both states, which have the same keys after it
  /// @param table null for key-value pairs
  record State(ByteString prefix, long timestamp, @Nullable ChangefeedRowDecoder table) {
    static State of(ChangefeedRowDecoder table, long timestamp) {
      return new State(ByteString.copyFrom(table.prefix()), timestamp, table);
    }
  }

  /// Receives the events of a page.
  interface Output {
    /// @param key the stored key, as of `now`
    /// @param outOfLineBytes the size of the out-of-line values that are read to build the event
    /// @param event returns null if the row turns out to be unchanged
    void accept(ByteString key, long outOfLineBytes, Supplier<@Nullable FeedEvent> event);
  }

  /// The versions of one state by the part of their keys after the prefix.
  ///
  /// @param last null if there are no more
  private record Page(NavigableMap<ByteString, Version> versions, @Nullable ByteString last) {}

  /// Reads one page, and returns the stored key up to which it reaches; empty after the last page.
  ///
  /// @param scanned the previous result; empty for the first page
  ByteString next(ByteString scanned, MessageReservation reservation, Output output) {
    int length = now.prefix().size();
    ByteString from =
        scanned.size() < length
            ? ByteString.EMPTY
            : scanned.substring(length).concat(ByteString.copyFrom(new byte[1]));
    Page after = read(now, from, reservation);
    Page before =
        earlier == null ? new Page(new TreeMap<>(ORDER), null) : read(earlier, from, reservation);
    ByteString last = after.last();
    if (last == null || (before.last() != null && ORDER.compare(before.last(), last) < 0)) {
      last = before.last();
    }
    NavigableSet<ByteString> keys = new TreeSet<>(ORDER);
    keys.addAll(after.versions().keySet());
    keys.addAll(before.versions().keySet());
    for (ByteString key : last == null ? keys : keys.headSet(last, true)) {
      Version was = before.versions().get(key);
      Version is = after.versions().get(key);
      if (was == null
          || is == null
          || !was.key().equals(is.key())
          || !was.value().equals(is.value())) {
        output.accept(
            now.prefix().concat(key),
            outOfLineBytes(was) + outOfLineBytes(is),
            () -> event(was, is));
      }
    }
    return last == null ? ByteString.EMPTY : now.prefix().concat(last);
  }

  private static long outOfLineBytes(@Nullable Version version) {
    return version == null ? 0 : version.outOfLineBytes();
  }

  private @Nullable FeedEvent event(@Nullable Version was, @Nullable Version is) {
    if (earlier == null) {
      return events.read(Objects.requireNonNull(is));
    }
    // A rebuild may store the same row with other bytes.
    if (was != null && is != null && !was.key().equals(is.key()) && events.isSameRow(was, is)) {
      return null;
    }
    return events.ofChange(now.timestamp(), is, was, now.table());
  }

  private Page read(State state, ByteString from, MessageReservation reservation) {
    byte[] end = Objects.requireNonNull(StoredKey.prefixEnd(state.prefix().toByteArray()));
    byte[] start = state.prefix().concat(from).toByteArray();
    StorageTransaction transaction = storage.beginAt(state.timestamp(), reservation);
    ScanPage page;
    try {
      page = transaction.scan(new ScanRequest(start, end, null, PAGE_ROWS, false));
    } finally {
      transaction.rollback();
    }
    NavigableMap<ByteString, Version> versions = new TreeMap<>(ORDER);
    for (int row = 0; row < page.keys().size(); row++) {
      ByteString key = ByteString.copyFrom(page.keys().get(row));
      versions.put(
          key.substring(state.prefix().size()),
          new Version(
              key, ByteString.copyFrom(page.values().get(row)), state.timestamp(), state.table()));
    }
    return new Page(versions, page.more() ? versions.lastKey() : null);
  }
}
