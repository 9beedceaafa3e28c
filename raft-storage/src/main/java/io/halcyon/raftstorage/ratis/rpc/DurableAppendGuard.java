package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.raftstorage.ratis.internal.RatisInternals;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/// Ensures that a follower acknowledges only entries that are on its disk
/// (docs/internals/raft-and-ratis.md#disk-faults).
///
/// Ratis waits for the disk only for entries that are new to its log. If the leader resends an
/// entry because the first response was slow, Ratis would acknowledge it from memory.
///
/// There is one instance per opening of a replica. Only the holder of the replica's {@link
/// ReplicaSerializer} calls {@link #append} and {@link #handleSnapshotNotice}. Any thread may call
/// {@link #writing}.
///
/// Without its workarounds for Ratis, these tests fail:
/// - `DurableAppendGuardIT#anEntryThatIsSentAgainIsNotConfirmedFromMemory`
/// - `TermOrderTest#anAppendIsNotAcknowledgedAfterItsTermHasEnded`
/// - `TermOrderTest#aCheckpointIsNotInstalledWhileEntriesWaitForTheDisk`
/// - `HalcyonRpcIT#aReplicaTakesNoNoticeToFetchASnapshotBeforeItHasStarted`
/// - `LongFetchIT#aNoticeSavesItsMembersWithoutWritingRatissFile`
final class DurableAppendGuard {
  private final RaftServer.Division division;
  private final BooleanSupplier started;
  private final KnownCommit knownCommit = new KnownCommit();

  /// The response to the last append that changed the log. The log writer completes appends in
  /// order.
  private volatile CompletableFuture<?> writing = CompletableFuture.completedFuture(null);

  /// While a snapshot is being fetched, an upper bound on the first log index of the leader that
  /// requested it; otherwise 0.
  private long fetchingFor;

  DurableAppendGuard(RaftServer.Division division) {
    this.division = division;
    this.started = RatisInternals.startCompleted(division);
  }

  RaftServer.Division division() {
    return division;
  }

  KnownCommit knownCommit() {
    return knownCommit;
  }

  /// Returns whether the replica has started. Before that, Ratis rejects appends and logs an error
  /// for each, but it acts on a snapshot notice, which fails the start.
  boolean started() {
    return started.getAsBoolean();
  }

  /// Completes when the last change from a leader has been written to disk. The change may be a
  /// truncation. Until that completes, Ratis's flush index refers to the entries being removed.
  CompletableFuture<?> writing() {
    return writing;
  }

  /// Passes a snapshot notice to Ratis. During a fetch, Ratis would reject all notices from a
  /// leader whose log begins earlier, and never install the snapshot.
  InstallSnapshotReplyProto handleSnapshotNotice(InstallSnapshotRequestProto request)
      throws IOException {
    TermIndex last = division.getRaftLog().getLastEntryTermIndex();
    if (last != null && !isOnDisk(last)) {
      // Any notice may install a snapshot, which empties the log writer's queue.
      throw new IOException(last + " is still being written");
    }
    InstallSnapshotRequestProto.Builder notice =
        request.toBuilder().clearLastRaftConfigurationLogEntryProto();
    var first = notice.getNotificationBuilder().getFirstAvailableTermIndexBuilder();
    first.setIndex(Math.max(first.getIndex(), fetchingFor));
    InstallSnapshotReplyProto reply = division.getRaftServer().installSnapshot(notice.build());
    if (reply.getResult() != InstallSnapshotResult.NOT_LEADER) {
      fetchingFor = reply.getResult() == InstallSnapshotResult.IN_PROGRESS ? first.getIndex() : 0;
      if (request.hasLastRaftConfigurationLogEntryProto()) {
        adoptMembers(request.getLastRaftConfigurationLogEntryProto());
      }
    }
    TermIndex wanted = TermIndex.valueOf(request.getNotification().getFirstAvailableTermIndex());
    // A leader that has missed acknowledgements would keep sending notices for the start of its
    // log.
    return reply.getResult() == InstallSnapshotResult.SNAPSHOT_UNAVAILABLE && isOnDisk(wanted)
        ? reply.toBuilder()
            .setResult(InstallSnapshotResult.ALREADY_INSTALLED)
            .setSnapshotIndex(wanted.getIndex())
            .build()
        : reply;
  }

  /// Ratis would also write its file of members, which the apply thread may be writing. The state
  /// machine saves them in a copy of its own.
  private void adoptMembers(LogEntryProto entry) throws IOException {
    RatisInternals.setConfiguration(division, entry);
    division
        .getStateMachine()
        .event()
        .notifyConfigurationChanged(
            entry.getTerm(), entry.getIndex(), entry.getConfigurationEntry());
  }

  private boolean isOnDisk(TermIndex entry) {
    RaftLog log = division.getRaftLog();
    return writing.isDone() && log.contains(entry) && log.getFlushIndex() >= entry.getIndex();
  }

  /// Passes an append to Ratis. The response fails if it would acknowledge entries that are not on
  /// disk, and the leader then retries. It acknowledges nothing once a later term has begun.
  CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
      throws IOException {
    RaftServer server = division.getRaftServer();
    knownCommit.note(request);
    if (request.getEntriesCount() == 0) {
      return server.appendEntriesAsync(request).thenApply(reply -> inCurrentTerm(request, reply));
    }
    FileReplication.claimFiles(division, request.getEntriesList());
    RaftLog log = division.getRaftLog();
    TermIndex last = TermIndex.valueOf(request.getEntries(request.getEntriesCount() - 1));
    TermIndex before = log.getLastEntryTermIndex();
    CompletableFuture<AppendEntriesReplyProto> response = server.appendEntriesAsync(request);
    boolean changed = !last.equals(before) && last.equals(log.getLastEntryTermIndex());
    boolean overtakes = !changed && !writing.isDone();
    if (changed) {
      writing = response;
    }
    return response.thenApply(written -> {
      AppendEntriesReplyProto reply = inCurrentTerm(request, written);
      if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
          && (overtakes || log.getFlushIndex() < reply.getMatchIndex())) {
        throw new CompletionException(new IOException(last + " is not on the disk yet"));
      }
      return reply;
    });
  }

  private AppendEntriesReplyProto inCurrentTerm(
      AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
    long term = division.getInfo().getCurrentTerm();
    return term <= request.getLeaderTerm()
        ? reply
        : reply.toBuilder()
            .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
            .setResult(AppendEntriesReplyProto.AppendResult.NOT_LEADER)
            .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
            .setTerm(term)
            .build();
  }
}
