package io.halcyon.router.watch;

import com.google.protobuf.ByteString;
import io.halcyon.proto.v1.WatchEvent;

/// A position in the stream of changes, which is ordered by timestamp and then by stored key.
///
/// @param resolved all changes at or below this timestamp have been emitted; 0 to start now
/// @param key the changes of the next timestamp have also been emitted up to this key; empty for
///   none
public record Cursor(long resolved, ByteString key) {
  /// Returns the cursor between a timestamp and the next.
  public static Cursor after(long resolved) {
    return new Cursor(resolved, ByteString.EMPTY);
  }

  /// Returns the cursor just after a change.
  public static Cursor afterEvent(WatchEvent event) {
    return new Cursor(event.getTimestamp() - 1, event.getKey());
  }

  /// Returns whether a change lies at or before this.
  boolean covers(WatchEvent event) {
    long timestamp = event.getTimestamp();
    return timestamp <= resolved
        || (timestamp == resolved + 1
            && !key.isEmpty()
            && ByteString.unsignedLexicographicalComparator().compare(event.getKey(), key) <= 0);
  }
}
