package io.halcyon.router.feed;

import com.google.protobuf.ByteString;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.v1.FeedEvent;
import io.halcyon.proto.v1.FeedEvent.Operation;
import io.halcyon.proto.v1.WatchEvent;
import io.halcyon.router.kv.UserKeys;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.ChangefeedRowDecoder;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Converts stored keys and values into change feed events.
///
/// @param before whether events include the previous value
/// @param storage reads out-of-line values
record ChangefeedEventBuilder(boolean before, Storage storage) {
  /// A stored row or key-value pair.
  ///
  /// @param timestamp one at which it was current
  /// @param table null for a pair
  record Version(
      ByteString key, ByteString value, long timestamp, @Nullable ChangefeedRowDecoder table) {
    long outOfLineBytes() {
      return ChangefeedEventBuilder.outOfLineBytes(key, value);
    }
  }

  /// Returns how many bytes of out-of-line values must be read to build the event for a change.
  long outOfLineBytes(WatchEvent change) {
    return outOfLineBytes(change.getKey(), change.getValue())
        + (before ? outOfLineBytes(change.getKey(), change.getReplaced()) : 0);
  }

  private static long outOfLineBytes(ByteString key, ByteString value) {
    return key.byteAt(0) == StoredKey.KV
        ? 0
        : ChangefeedRowDecoder.outOfLineBytes(value.toByteArray());
  }

  /// Returns the event for a change of a row or key-value pair.
  FeedEvent of(WatchEvent change, ChangefeedTables tables) {
    ByteString key = change.getKey();
    long at = change.getTimestamp();
    ChangefeedRowDecoder table = key.byteAt(0) == StoredKey.KV ? null : tables.of(key);
    Version is =
        change.getKind() == WatchEvent.Kind.DELETE
            ? null
            : new Version(key, change.getValue(), at, table);
    Version was =
        change.hasReplaced() ? new Version(key, change.getReplaced(), at - 1, table) : null;
    return event(operation(is, was), at, key, table, is, was);
  }

  /// Returns the event that turns one version into another; null stands for an absent one.
  FeedEvent ofChange(
      long at, @Nullable Version is, @Nullable Version was, @Nullable ChangefeedRowDecoder table) {
    return event(
        operation(is, was),
        at,
        Objects.requireNonNull(is == null ? was : is).key(),
        table,
        is,
        was);
  }

  /// Returns the event for a row or pair that a scan has read.
  FeedEvent read(Version is) {
    return event(Operation.READ, is.timestamp(), is.key(), is.table(), is, null);
  }

  boolean isSameRow(Version one, Version other) {
    return json(one, true).equals(json(other, true));
  }

  private static Operation operation(@Nullable Version is, @Nullable Version was) {
    return is == null ? Operation.DELETE : was == null ? Operation.INSERT : Operation.UPDATE;
  }

  private FeedEvent event(
      Operation operation,
      long at,
      ByteString key,
      @Nullable ChangefeedRowDecoder table,
      @Nullable Version is,
      @Nullable Version was) {
    FeedEvent.Builder event = FeedEvent.newBuilder().setOperation(operation).setTimestamp(at);
    if (table == null) {
      event.setKey(UserKeys.user(key));
      if (is != null) {
        event.setAfter(is.value());
      }
      if (before && was != null) {
        event.setBefore(was.value());
      }
      return event.build();
    }
    event.setTable(table.name());
    if (is != null) {
      ChangefeedRowDecoder.RowJson row = json(is, true);
      event.setKey(ByteString.copyFromUtf8(row.key())).setAfter(ByteString.copyFromUtf8(row.row()));
    }
    // Some key columns have their exact value only in the row.
    if (was != null && (before || is == null)) {
      ChangefeedRowDecoder.RowJson row = json(was, before);
      event.setKey(ByteString.copyFromUtf8(row.key()));
      if (before) {
        event.setBefore(ByteString.copyFromUtf8(row.row()));
      }
    }
    return event.build();
  }

  private ChangefeedRowDecoder.RowJson json(Version row, boolean whole) {
    return Objects.requireNonNull(row.table())
        .read(row.key().toByteArray(), row.value().toByteArray(), whole, asOf(row.timestamp()));
  }

  private Function<List<byte[]>, List<byte @Nullable []>> asOf(long timestamp) {
    return keys -> storage.readSnapshotAt(timestamp, then -> then.get(keys));
  }
}
