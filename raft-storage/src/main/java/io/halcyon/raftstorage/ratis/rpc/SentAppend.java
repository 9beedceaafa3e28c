package io.halcyon.raftstorage.ratis.rpc;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.Timestamp;

/// The state of an append that is in flight. Compared by identity.
final class SentAppend {
  private final long firstIndex;
  private final long afterPrevious;
  private final long bytes;
  private final long matchIndex;
  private final Timestamp sentAt = Timestamp.currentTime();

  /// @param matchIndex the last entry that the follower has acknowledged so far
  SentAppend(AppendEntriesRequestProto request, long matchIndex) {
    this.matchIndex = matchIndex;
    this.firstIndex =
        request.getEntriesCount() > 0
            ? request.getEntries(0).getIndex()
            : RaftLog.INVALID_LOG_INDEX;
    this.afterPrevious =
        request.hasPreviousLog() ? request.getPreviousLog().getIndex() + 1 : firstIndex;
    this.bytes = request.getSerializedSize();
  }

  boolean isHeartbeat() {
    return firstIndex == RaftLog.INVALID_LOG_INDEX;
  }

  /// Returns the index of the first entry, or `RaftLog.INVALID_LOG_INDEX` for a heartbeat.
  long firstIndex() {
    return firstIndex;
  }

  /// Returns whether the entries begin at an index, or would if there were any.
  boolean beginsAt(long index) {
    return index == afterPrevious && index != RaftLog.INVALID_LOG_INDEX;
  }

  /// Returns whether the append follows an entry at or above an index.
  boolean follows(long index) {
    return afterPrevious > index;
  }

  /// Returns whether the follower had acknowledged an entry before the append was sent. Otherwise a
  /// rejection may be older than the acknowledgement, even if it arrives later.
  boolean wasSentAfterAcknowledgementOf(long index) {
    return index <= matchIndex;
  }

  long bytes() {
    return bytes;
  }

  Timestamp sentAt() {
    return sentAt;
  }

  long elapsedNanos() {
    return sentAt.elapsedTime().toLong(TimeUnit.NANOSECONDS);
  }
}
