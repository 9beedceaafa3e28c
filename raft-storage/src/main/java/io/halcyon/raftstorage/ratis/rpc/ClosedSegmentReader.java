package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.raftstorage.ratis.internal.OpenSegmentStart;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/// Reads entries of closed segments in the background, for a lagging follower. The reads may hit
/// the disk, and the event loop must not block, because it carries the entries and clocks of all
/// shards.
///
/// Owned by the follower's event loop, for one term of its leader.
///
/// Without its workaround for Ratis, this test fails:
/// - `LongFetchIT#writesGoOnWhileOldEntriesAreReadForAFollower`
final class ClosedSegmentReader {
  /// The maximum size of a batch, unless its first entry is larger.
  private static final int BYTES_MAX = 1 << 20;

  /// The follower appends a batch in one iteration of its own event loop.
  private static final int COUNT_MAX = 512;

  private final RaftLog log;
  private final Executor blocking;
  private final Runnable arrived;
  private final OpenSegmentStart openStart;

  private long readFrom;
  private @Nullable CompletableFuture<List<LogEntryProto>> reading;

  /// @param arrived called on any thread when {@link #take} should be called again
  ClosedSegmentReader(RaftLog log, Executor blocking, Runnable arrived) {
    this.log = log;
    this.blocking = blocking;
    this.arrived = arrived;
    this.openStart = new OpenSegmentStart(log);
  }

  /// Returns whether an entry precedes the open segment, whose entries Ratis keeps on the heap.
  boolean includes(long index) {
    return index < openStart.index();
  }

  /// Returns a batch of entries that begins at an index. Returns an empty list while the batch is
  /// being read, or if the entries have been purged.
  ///
  /// @throws CompletionException if the log could not be read
  List<LogEntryProto> take(long index) {
    CompletableFuture<List<LogEntryProto>> last = reading;
    if (last != null && !last.isDone()) {
      return List.of();
    }
    if (last != null && readFrom == index) {
      reading = null;
      return last.join();
    }
    readFrom = index;
    reading = CompletableFuture.supplyAsync(() -> read(index), blocking);
    var _ = reading.whenComplete((_, _) -> arrived.run());
    return List.of();
  }

  private List<LogEntryProto> read(long from) {
    List<LogEntryProto> batch = new ArrayList<>();
    long bytes = 0;
    try {
      while (batch.size() < COUNT_MAX) {
        LogEntryProto entry = log.get(from + batch.size());
        if (entry == null) {
          break;
        }
        bytes += entry.getSerializedSize();
        if (bytes > BYTES_MAX && !batch.isEmpty()) {
          break;
        }
        batch.add(entry);
      }
    } catch (RaftLogIOException e) {
      throw new CompletionException(e);
    }
    return batch;
  }
}
