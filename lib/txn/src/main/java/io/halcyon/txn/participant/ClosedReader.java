package io.halcyon.txn.participant;

import io.halcyon.txn.record.Span;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads at a closed timestamp, which needs no participant and so no leader
/// (docs/internals/read-write-path.md#follower-reads). Stateless.
public final class ClosedReader {
  private ClosedReader() {}

  /// Returns the rows, without those of an index join. Returns null if only the leader can serve
  /// the read: the timestamp is not closed, or an intent at or below it is unresolved.
  ///
  /// @param snapshot must not change during the call
  /// @param closed a closed timestamp that was applied before the snapshot was taken
  public static Response.@Nullable Rows read(ShardState snapshot, long closed, Request.Read read) {
    if (read.readAt() == 0 || read.readAt() > closed) {
      return null;
    }
    // A follower has no index of intents.
    Map<Span, Span> intents = new HashMap<>();
    read.spans().forEach(span -> intents.put(span, span));
    var admitted = new RowReader.Admitted(read, read.readAt(), List.of(), intents);
    RowReader.Result found = new RowReader(snapshot, admitted).read();
    // The leader must also encounter decided intents, or it would not resolve them.
    return found.response() instanceof Response.Rows rows && found.decidedHere().isEmpty()
        ? rows
        : null;
  }
}
