package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// An event of a change feed: a change to a row, a key-value pair or a whole table.
///
/// @param timestamp the commit timestamp, which all events of a transaction share
/// @param table the table's name at that timestamp; empty for a key-value pair
/// @param key the key of a pair, or a row's primary key columns as a JSON object
/// @param after the new value, or the new row as a JSON object; null after a deletion. For `ALTER`,
///   the table's columns and their types
/// @param before the previous value or row; null unless it was requested and existed
public record FeedEvent(
    Operation operation,
    HlcTimestamp timestamp,
    String table,
    byte[] key,
    byte @Nullable [] after,
    byte @Nullable [] before) {
  /// The kind of change.
  public enum Operation {
    /// An existing row or pair, from the initial scan or from a table whose contents were replaced.
    READ,
    INSERT,
    UPDATE,
    DELETE,
    /// The table was emptied or rewritten. Its new rows, if any, follow as `READ` events.
    TRUNCATE,
    /// The table's columns or name changed.
    ALTER,
    /// The table was dropped.
    DROP
  }

  /// Returns the key read as UTF-8.
  public String keyText() {
    return text(key);
  }

  /// Returns the new value or row, decoded as UTF-8.
  public Optional<String> afterText() {
    return Optional.ofNullable(after).map(FeedEvent::text);
  }

  /// Returns the previous value or row, decoded as UTF-8.
  public Optional<String> beforeText() {
    return Optional.ofNullable(before).map(FeedEvent::text);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
