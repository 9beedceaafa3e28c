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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Converts stored keys and values into change feed events.
///
/// @param before whether events include the previous value
/// @param storage reads out-of-line values
record ChangefeedEventBuilder(boolean before, Storage storage) {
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
    boolean deleted = change.getKind() == WatchEvent.Kind.DELETE;
    Operation operation =
        deleted ? Operation.DELETE : change.hasReplaced() ? Operation.UPDATE : Operation.INSERT;
    return event(
        operation,
        change.getTimestamp(),
        change.getKey(),
        deleted ? null : change.getValue(),
        change.hasReplaced() ? change.getReplaced() : null,
        tables);
  }

  /// Returns the event for a row or pair that a scan read at a timestamp.
  FeedEvent read(byte[] key, byte[] value, long at, ChangefeedTables tables) {
    return event(
        Operation.READ, at, ByteString.copyFrom(key), ByteString.copyFrom(value), null, tables);
  }

  private FeedEvent event(
      Operation operation,
      long at,
      ByteString key,
      @Nullable ByteString value,
      @Nullable ByteString replaced,
      ChangefeedTables tables) {
    FeedEvent.Builder event = FeedEvent.newBuilder().setOperation(operation).setTimestamp(at);
    if (key.byteAt(0) == StoredKey.KV) {
      event.setKey(UserKeys.user(key));
      if (value != null) {
        event.setAfter(value);
      }
      if (before && replaced != null) {
        event.setBefore(replaced);
      }
      return event.build();
    }
    ChangefeedRowDecoder table = tables.of(key);
    event.setTable(table.name());
    if (value != null) {
      ChangefeedRowDecoder.RowJson row =
          table.read(key.toByteArray(), value.toByteArray(), true, asOf(at));
      event.setKey(ByteString.copyFromUtf8(row.key())).setAfter(ByteString.copyFromUtf8(row.row()));
    }
    // Some key columns have their exact value only in the row.
    if (replaced != null && (before || value == null)) {
      ChangefeedRowDecoder.RowJson row =
          table.read(key.toByteArray(), replaced.toByteArray(), before, asOf(at - 1));
      event.setKey(ByteString.copyFromUtf8(row.key()));
      if (before) {
        event.setBefore(ByteString.copyFromUtf8(row.row()));
      }
    }
    return event.build();
  }

  private Function<List<byte[]>, List<byte @Nullable []>> asOf(long timestamp) {
    return keys -> storage.readSnapshotAt(timestamp, then -> then.get(keys));
  }
}
