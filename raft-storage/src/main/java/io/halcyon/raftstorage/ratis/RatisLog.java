package io.halcyon.raftstorage.ratis;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.ingest.FileRetention;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.entry.Ingestion;
import io.halcyon.raftstorage.entry.SstFile;
import io.halcyon.raftstorage.log.LogStatus;
import io.halcyon.raftstorage.log.ReplicatedLog;
import io.halcyon.raftstorage.ratis.internal.PendingTransfer;
import io.halcyon.raftstorage.ratis.rpc.ElectionRequests;
import io.halcyon.raftstorage.ratis.rpc.FileReplication;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// A replica's log, implemented by one Ratis division of the process's {@link RatisHost}.
///
/// Entries are submitted directly to the division on the calling thread. Ratis's public API on the
/// server object would hand each entry to another thread and block for it. When {@link #propose}
/// returns, the entry has been appended under Ratis's lock, which preserves the order of one
/// thread's proposals.
final class RatisLog implements ReplicatedLog {
  private final ShardId shard;
  private final RatisHost host;
  private final ShardStateMachine machine;
  private final RaftServer.Division division;
  private final RaftClientAsynchronousProtocol submit;
  private final ProgressMonitor progressMonitor;

  RatisLog(ShardId shard, RatisHost host, ShardStateMachine machine, RaftServer.Division division) {
    this.shard = shard;
    this.host = host;
    this.machine = machine;
    this.division = division;
    this.submit =
        division instanceof RaftClientAsynchronousProtocol direct ? direct : host.server();
    this.progressMonitor = new ProgressMonitor(host.config().applyTimeout());
  }

  ShardStateMachine machine() {
    return machine;
  }

  @Override
  public CompletableFuture<Outcome> propose(byte[] entry) {
    if (entry.length > host.config().entryBytesMax() - RatisHost.ENTRY_OVERHEAD_BYTES) {
      return rejected(new Failure.Invalid("an entry of " + entry.length + " bytes is too large"));
    }
    long term = new EntryReader(entry, 0, entry.length).evaluatedTerm();
    SstFile file = Ingestion.fileOf(ByteBuffer.wrap(entry));
    return file == null ? append(entry, term) : appendIngestion(entry, term, file);
  }

  private CompletableFuture<Outcome> appendIngestion(byte[] entry, long term, SstFile file) {
    FileRetention retention = machine.staged().retention();
    if (!retention.pin(file)) {
      return rejected(new Failure.Unavailable("the entry's file is not staged at the leader"));
    }
    return append(entry, term)
        .whenComplete((outcome, _) -> {
          if (outcome instanceof Outcome.Applied applied) {
            var _ = retention.claim(file, applied.index());
          } else {
            retention.claimAnywhere(file);
          }
        });
  }

  @Override
  public CompletableFuture<Ingestion> stage(byte[] pairs, long timestamp) {
    try {
      Ingestion built = machine.staged().build(store(), pairs, timestamp);
      if (built.file().bytes() > host.config().entryBytesMax()) {
        // The transport is only guaranteed to carry messages up to the size of an entry.
        return CompletableFuture.failedFuture(
            new IOException(built.file() + " exceeds node.raft.entry-bytes-max"));
      }
      return FileReplication.of(host.server())
          .copyToMajority(division, built.file())
          .thenApply(_ -> built);
    } catch (IOException | HalcyonException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Appends an entry that every replica skips, if this replica leads and has committed its whole
  /// log. The entry's evaluated term is 0, which no leader has (S2).
  void appendNoOp() {
    var entries = division.getRaftLog();
    if (ready() && entries.getLastCommittedIndex() == entries.getNextIndex() - 1) {
      var _ = append(new EntryWriter().begin(0).finish(0, 0), division.getInfo().getCurrentTerm());
    }
  }

  private CompletableFuture<Outcome> append(byte[] entry, long term) {
    var proposal = new Proposal(entry, term);
    if (term != division.getInfo().getCurrentTerm()) {
      return rejected(new Failure.NotLeader(shard, leaderHint()));
    }
    var request =
        RaftClientRequest.newBuilder()
            .setClientId(host.client())
            .setServerId(division.getId())
            .setGroupId(division.getMemberId().getGroupId())
            .setCallId(host.nextCall())
            .setMessage(proposal)
            .setType(RaftClientRequest.writeRequestType())
            .build();
    try {
      var _ =
          submit
              .submitClientRequestAsync(request)
              .whenComplete((reply, thrown) -> onReply(proposal, reply, thrown));
    } catch (IOException | RuntimeException e) {
      proposal.complete(RatisReplies.outcome(shard, proposal.mayBeAppended(), e));
    }
    return proposal.outcome();
  }

  /// Handles Ratis's reply. If the entry was applied while this replica led, the apply thread has
  /// already completed the proposal.
  private void onReply(Proposal proposal, RaftClientReply reply, Throwable thrown) {
    if (!proposal.outcome().isDone()) {
      proposal.complete(
          RatisReplies.outcome(
              shard, proposal.mayBeAppended(), RatisReplies.problem(reply, thrown)));
    }
  }

  private static CompletableFuture<Outcome> rejected(Failure failure) {
    return CompletableFuture.completedFuture(new Outcome.Rejected(failure));
  }

  private @Nullable NodeId leaderHint() {
    var leader = division.getInfo().getLeaderId();
    return leader == null || leader.equals(division.getId()) ? null : GroupNames.node(leader);
  }

  @Override
  public LogStatus status() {
    return LogInspection.status(division, machine);
  }

  @Override
  public boolean ready() {
    return LogInspection.ready(division.getInfo());
  }

  @Override
  public long unsyncedIndex() {
    return LogInspection.unsyncedIndex(division);
  }

  @Override
  public OptionalLong lastArrivalNanos() {
    return host.transport().lastArrivalNanos(division.getMemberId().getGroupId());
  }

  @Override
  public boolean behind() {
    long due = host.transport().dueIndex(division.getMemberId().getGroupId());
    return machine.storeDir().receiving() || Math.max(machine.appliedIndex(), 0) < due;
  }

  /// Called once a second.
  void checkProgress() {
    boolean waiting = behind() || division.getInfo().getLeaderId() == null;
    progressMonitor.check(machine.appliedIndex(), waiting, machine.storeDir().receiving());
  }

  @Override
  public boolean stuck() {
    return progressMonitor.isStuck();
  }

  @Override
  public ShardStore store() {
    return machine.storeDir().store();
  }

  @Override
  public CompletableFuture<Void> transferLeadership(NodeId target) {
    // Priorities are all equal, so that every voter counts as having the highest.
    var request =
        new TransferLeadershipRequest(
            host.client(),
            division.getId(),
            division.getMemberId().getGroupId(),
            host.nextCall(),
            GroupNames.peer(target),
            host.clock().stretch(host.config().requestTimeout().toNanos()) / 1_000_000);
    return toCompletion(
        trySubmit(() -> host.server().transferLeadershipAsync(request))
            .whenComplete((_, _) -> PendingTransfer.clearIfEnded(division)));
  }

  @Override
  public CompletableFuture<Void> resign(NodeId successor) {
    return CompletableFuture.runAsync(() -> sendTimeoutNow(successor), Thread::startVirtualThread);
  }

  private void sendTimeoutNow(NodeId successor) {
    try {
      var last = division.getRaftLog().getLastEntryTermIndex();
      if (last == null || !division.getInfo().isLeader()) {
        throw new HalcyonException(new Failure.NotLeader(shard, leaderHint()));
      }
      var request =
          ElectionRequests.timeoutNow(division, division.getId(), GroupNames.peer(successor), last);
      var reply = host.server().getServerRpc().startLeaderElection(request);
      if (!reply.getServerReply().getSuccess()) {
        throw new HalcyonException(
            new Failure.Unavailable(successor + " does not stand for " + shard));
      }
    } catch (IOException | IllegalStateException e) {
      throw new HalcyonException(RatisReplies.failure(shard, e), e);
    }
  }

  @Override
  public CompletableFuture<Void> changeMembers(List<NodeId> members, List<NodeId> learners) {
    // Larger membership changes have lost data in Ratis: RATIS-1912, -2146, -2274, -2283.
    var problem = LogInspection.membership(division).refusal(members, learners);
    if (problem.isPresent()) {
      return CompletableFuture.failedFuture(
          new HalcyonException(new Failure.Invalid(problem.get())));
    }
    var arguments =
        SetConfigurationRequest.Arguments.newBuilder()
            .setMode(SetConfigurationRequest.Mode.SET_UNCONDITIONALLY)
            .setServersInNewConf(host.peers(members, RaftPeerRole.FOLLOWER))
            .setListenersInNewConf(host.peers(learners, RaftPeerRole.LISTENER))
            .build();
    var request =
        new SetConfigurationRequest(
            host.client(),
            division.getId(),
            division.getMemberId().getGroupId(),
            host.nextCall(),
            arguments);
    return toCompletion(trySubmit(() -> host.server().setConfigurationAsync(request)));
  }

  private interface Submission {
    CompletableFuture<RaftClientReply> get() throws IOException;
  }

  private static CompletableFuture<RaftClientReply> trySubmit(Submission submission) {
    try {
      return submission.get();
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<Void> toCompletion(CompletableFuture<RaftClientReply> reply) {
    var result = new CompletableFuture<Void>();
    var _ =
        reply.whenComplete((value, thrown) -> {
          var problem = RatisReplies.problem(value, thrown);
          if (problem == null) {
            result.complete(null);
          } else {
            result.completeExceptionally(
                new HalcyonException(RatisReplies.failure(shard, problem), problem));
          }
        });
    return result;
  }

  @Override
  public void close() {
    host.close(shard, this);
  }
}
