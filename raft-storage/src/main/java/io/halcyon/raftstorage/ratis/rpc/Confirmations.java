package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.raftstorage.ratis.Internals;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/// Sees to it that a replica confirms only entries that are on its disk
/// (docs/internals/raft-and-ratis.md#disk-faults).
///
/// Ratis waits for the disk only on behalf of entries that are new to its log. One that is sent
/// again, because the first answer took too long, it would confirm from memory.
///
/// One for each time that a replica is opened. {@link #append} and {@link #notice} are called by
/// the holder of its {@link Lane}, {@link #isWriting} by anybody.
final class Confirmations {
  private final RaftServer.Division division;
  private final AtomicBoolean started;

  /// The answer to the last append that has changed the log. The log's writer keeps the order.
  private volatile CompletableFuture<?> writing = CompletableFuture.completedFuture(null);

  /// Where the log began, at most, of the leader for which a snapshot is being fetched; else 0.
  private long fetchingFor;

  Confirmations(RaftServer.Division division) {
    this.division = division;
    this.started = (AtomicBoolean) Internals.get(division, "startComplete");
  }

  RaftServer.Division division() {
    return division;
  }

  /// Returns whether the replica has started. Before that Ratis refuses appends, each with an error
  /// in the log, but acts on a notice, and the start fails.
  boolean started() {
    return started.get();
  }

  /// Returns whether something of a leader's is on its way to the disk. That may be a cut of the
  /// log; until it is made, Ratis's flush index is that of the entries which are to go.
  boolean isWriting() {
    return !writing.isDone();
  }

  /// Hands a notice to fetch a snapshot to Ratis. While one is being fetched, that would refuse all
  /// notices of a leader whose log begins earlier, and never install it.
  InstallSnapshotReplyProto notice(InstallSnapshotRequestProto request) throws IOException {
    InstallSnapshotRequestProto.Builder notice = request.toBuilder();
    var first = notice.getNotificationBuilder().getFirstAvailableTermIndexBuilder();
    first.setIndex(Math.max(first.getIndex(), fetchingFor));
    InstallSnapshotReplyProto reply = division.getRaftServer().installSnapshot(notice.build());
    if (reply.getResult() != InstallSnapshotResult.NOT_LEADER) {
      fetchingFor = reply.getResult() == InstallSnapshotResult.IN_PROGRESS ? first.getIndex() : 0;
    }
    TermIndex wanted = TermIndex.valueOf(request.getNotification().getFirstAvailableTermIndex());
    // A leader that has missed confirmations would go on asking for what its log begins with.
    return reply.getResult() == InstallSnapshotResult.SNAPSHOT_UNAVAILABLE && isOnDisk(wanted)
        ? reply.toBuilder()
            .setResult(InstallSnapshotResult.ALREADY_INSTALLED)
            .setSnapshotIndex(wanted.getIndex())
            .build()
        : reply;
  }

  private boolean isOnDisk(TermIndex entry) {
    RaftLog log = division.getRaftLog();
    return !isWriting() && log.contains(entry) && log.getFlushIndex() >= entry.getIndex();
  }

  /// Hands an append to Ratis. The answer is a failure if it would confirm too much; the leader
  /// tries again then.
  CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
      throws IOException {
    RaftServer server = division.getRaftServer();
    if (request.getEntriesCount() == 0) {
      return server.appendEntriesAsync(request);
    }
    FileReplication.claimFiles(division, request.getEntriesList());
    RaftLog log = division.getRaftLog();
    TermIndex last = TermIndex.valueOf(request.getEntries(request.getEntriesCount() - 1));
    TermIndex before = log.getLastEntryTermIndex();
    CompletableFuture<AppendEntriesReplyProto> answer = server.appendEntriesAsync(request);
    boolean changed = !last.equals(before) && last.equals(log.getLastEntryTermIndex());
    boolean overtakes = !changed && isWriting();
    if (changed) {
      writing = answer;
    }
    return answer.thenApply(reply -> {
      if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
          && (overtakes || log.getFlushIndex() < reply.getMatchIndex())) {
        throw new CompletionException(new IOException(last + " is not on the disk yet"));
      }
      return reply;
    });
  }
}
