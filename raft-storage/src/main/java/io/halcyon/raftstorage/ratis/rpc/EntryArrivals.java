package io.halcyon.raftstorage.ratis.rpc;

import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// Records for each group when entries of another leader last arrived, on the process's monotonic
/// clock.
///
/// The time is recorded before Ratis sees the entries, and after a checkpoint has been fetched.
/// Every entry in the log or the store was therefore proposed before that time. Thread-safe.
final class EntryArrivals {
  private final Map<ByteString, Long> lastNanos = new ConcurrentHashMap<>();
  private volatile OptionalLong begun = OptionalLong.empty();

  /// Records the server's start. The entries in its logs arrived earlier.
  void begin(long nowNanos) {
    begun = OptionalLong.of(nowNanos);
  }

  void note(ByteString group, long nowNanos) {
    lastNanos.merge(group, nowNanos, (a, b) -> b - a > 0 ? b : a);
  }

  /// Returns the time of the last arrival, or of the start if nothing has arrived since. Empty
  /// before the start.
  OptionalLong last(RaftGroupId group) {
    Long last = lastNanos.get(group.toByteString());
    return last == null ? begun : OptionalLong.of(last);
  }
}
