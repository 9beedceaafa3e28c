package io.halcyon.raftstorage.ratis;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.format.AppliedPosition;
import io.halcyon.raftstorage.engine.ingest.StagedFiles;
import io.halcyon.raftstorage.engine.maintenance.ScrubThrottle;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.MalformedEntryException;
import io.halcyon.raftstorage.log.ApplyFailures;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.raftstorage.ratis.files.LogScrub;
import io.halcyon.raftstorage.ratis.files.MembersFile;
import io.halcyon.raftstorage.ratis.files.ReplayStart;
import io.halcyon.raftstorage.ratis.files.SegmentDirectorySync;
import io.halcyon.raftstorage.ratis.files.SyncMark;
import io.halcyon.raftstorage.ratis.files.TermFile;
import io.halcyon.raftstorage.ratis.internal.ApplyThread;
import io.halcyon.raftstorage.ratis.internal.LargeBufferPool;
import io.halcyon.raftstorage.ratis.internal.PendingLimit;
import io.halcyon.raftstorage.ratis.internal.RatisInternals;
import io.halcyon.raftstorage.ratis.internal.SegmentCache;
import io.halcyon.raftstorage.ratis.internal.WriteBuffer;
import io.halcyon.raftstorage.ratis.rpc.ElectionEligibility;
import io.halcyon.raftstorage.ratis.rpc.HalcyonRpcType;
import io.halcyon.raftstorage.ratis.rpc.LogReadListener;
import io.halcyon.raftstorage.ratis.rpc.StagedFileOwner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One replica's Ratis state machine. It applies entries to the store, and translates Ratis's
/// callbacks into listener events.
///
/// S2 is enforced twice. An entry whose evaluated term is over is rejected before it is appended,
/// and an entry that is in the log with a different term is skipped on every replica.
///
/// Failures: any exception from the store or the listener stops only this replica. The failure is
/// `Unavailable` if a disk write failed, so that the same files can be reopened. No exception is
/// thrown to Ratis while entries are applied: if the division were closing at that moment, its
/// apply thread would spin and the close would never finish. {@link #close} also detects that Ratis
/// has closed a division on its own, for example after a long pause of the process.
///
/// Threads: apply and reinitialize run on the division's apply thread, and the other callbacks on
/// any thread.
///
/// Without its workaround for Ratis, this test fails:
/// - `RatisFailureIT#aReplicaThatFailsWhileItIsBeingClosedOpensAgain`
final class ShardStateMachine extends BaseStateMachine
    implements LogReadListener, ElectionEligibility, StagedFileOwner {
  private static final Logger log = LoggerFactory.getLogger(ShardStateMachine.class);

  private final ShardId shard;
  private final StoreDirectory storeDir;
  private final LogEvents events;
  private final ReplicaTasks tasks;
  private final ApplyWatchdog watchdog;
  private final LargeBufferPool buffers;
  private final AtomicBoolean failed = new AtomicBoolean();
  private final AtomicBoolean checkingLog = new AtomicBoolean();
  private volatile boolean closing;

  /// The failure that made the store miss an entry or a checkpoint. No further entries are applied.
  private volatile @Nullable Failure applyFailure;

  private volatile boolean member = true;
  private volatile RaftServer.@Nullable Division division;
  private volatile @Nullable RaftStorage storage;
  private volatile @Nullable SegmentSyncs syncs;
  private volatile @Nullable MembersFile membersFile;
  private volatile @Nullable SyncMark syncMark;
  private volatile @Nullable SegmentCache cache;

  /// The position that counts as applied and durable while the store is empty.
  private volatile AppliedPosition replayStart = ReplayStart.BEFORE_ENTRY_ZERO;

  /// Term of the last configuration entry applied; used on the apply thread only.
  private long configurationTerm;

  ShardStateMachine(
      ShardId shard,
      StoreDirectory storeDir,
      LogEvents events,
      ReplicaTasks tasks,
      ApplyWatchdog watchdog,
      LargeBufferPool buffers) {
    this.shard = shard;
    this.storeDir = storeDir;
    this.events = events;
    this.tasks = tasks;
    this.watchdog = watchdog;
    this.buffers = buffers;
    watchdog.reset();
    adopt(storeDir.store());
  }

  private void adopt(ShardStore store) {
    setApplied(store.applied());
    events.restored(store);
  }

  private void setApplied(AppliedPosition applied) {
    setLastAppliedTermIndex(
        applied.term() == 0
            ? TermIndex.INITIAL_VALUE
            : TermIndex.valueOf(applied.term(), applied.index()));
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage)
      throws IOException {
    super.initialize(server, groupId, storage);
    this.storage = storage;
    Path current = storage.getStorageDir().getCurrentDir().toPath();
    if (storeDir.durable().term() == 0) {
      replayStart = ReplayStart.ofEmptyStore(current);
      setApplied(replayStart);
    }
    var directorySync = new SegmentDirectorySync(current);
    membersFile = new MembersFile(current);
    syncMark = new SyncMark(current);
    TermFile.install(
        storage,
        this::lastEntryTerm,
        e -> failAndClose(new Failure.Unavailable("term and vote cannot be written: " + e)));
    getLifeCycle().transition(LifeCycle.State.STARTING);
    getLifeCycle().transition(LifeCycle.State.RUNNING);
    HalcyonRpcType.orderElections(server.getDivision(groupId));
    RaftLog raftLog = RatisInternals.openLog(server.getDivision(groupId));
    cache = new SegmentCache(raftLog);
    WriteBuffer.install(raftLog, buffers);
    syncs = new SegmentSyncs(raftLog, directorySync);
  }

  /// Returns this replica's Ratis division, or null before it runs.
  RaftServer.@Nullable Division division() {
    RaftServer.Division known = division;
    if (known == null && getServer().isDone()) {
      try {
        known = getServer().join().getDivision(getGroupId());
      } catch (IOException _) {
        return null; // not added yet, or removed
      }
      division = known;
    }
    return known;
  }

  @Nullable RaftStorage storage() {
    return storage;
  }

  LogErasure erasure() {
    return tasks.erasure();
  }

  StoreDirectory storeDir() {
    return storeDir;
  }

  @Override
  public StagedFiles staged() {
    return storeDir.staged();
  }

  @Override
  public void stagedFileDamaged(Failure.Corrupted damage) {
    failAndClose(damage);
  }

  private boolean leads(long term) {
    RaftServer.Division own = division();
    return own != null
        && own.getInfo().getLifeCycleState().isRunning()
        && own.getInfo().isLeader()
        && own.getInfo().getCurrentTerm() == term;
  }

  private long lastEntryTerm() {
    RaftServer.Division own = division();
    TermIndex last = own == null ? null : own.getRaftLog().getLastEntryTermIndex();
    return Math.max(storeDir.durable().term(), last == null ? 0 : last.getTerm());
  }

  private long currentTerm() {
    RaftServer.Division own = division();
    return own == null ? 0 : own.getInfo().getCurrentTerm();
  }

  // ---- proposing

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) {
    return TransactionContext.newBuilder()
        .setStateMachine(this)
        .setClientRequest(request)
        .setStateMachineContext(request.getMessage())
        .build();
  }

  /// Called under the lock that also guards the term and the role.
  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction)
      throws StateMachineException {
    if (!(transaction.getStateMachineContext() instanceof Proposal proposal)) {
      throw new StateMachineException("entries are proposed in the leader's process only", false);
    }
    if (proposal.evaluatedTerm() != currentTerm()) {
      throw new StateMachineException(
          "evaluated in term " + proposal.evaluatedTerm() + ", now " + currentTerm(), false);
    }
    proposal.markAppended();
    return transaction;
  }

  /// Called before each sync of the log. The sync fails if this does.
  @Override
  public CompletableFuture<Void> flush(long index) {
    return Objects.requireNonNull(syncs).prepare();
  }

  /// Begins to record how far the log is synced; called once the division runs.
  void trackSyncs(RaftServer.Division running) {
    Objects.requireNonNull(syncMark).follow(running);
  }

  /// Called before Raft removes the entries from `index` on.
  @Override
  public CompletableFuture<Void> truncate(long index) {
    Objects.requireNonNull(syncMark).truncating(index);
    return CompletableFuture.completedFuture(null);
  }

  // ---- applying

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    var proposal = transaction.getStateMachineContext() instanceof Proposal p ? p : null;
    try {
      if (applyFailure == null) {
        Outcome outcome = apply(entry);
        if (proposal != null) {
          proposal.complete(outcome);
        }
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
      }
    } catch (RuntimeException | Error e) {
      failAndClose(recordApplyFailure(e, "applying entry " + entry.getIndex()));
    }
    Failure failure = applyFailure;
    if (failure != null && proposal != null) {
      proposal.complete(new Outcome.Unknown(failure.message()));
    }
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  private Outcome apply(LogEntryProto entry) {
    long term = entry.getTerm();
    long index = entry.getIndex();
    EntryReader reader = EntryBytes.reader(entry.getStateMachineLogEntry().getLogData());
    tasks.memory().applied(entry.getSerializedSize());
    if (reader.evaluatedTerm() != term) {
      storeDir.store().skip(term, index);
      return new Outcome.Rejected(new Failure.NotLeader(shard, null));
    }
    if (storeDir.store().apply(term, index, reader)) {
      reader.rewind();
      events.applied(term, index, reader);
    }
    return new Outcome.Applied(term, index);
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    try {
      if (applyFailure == null) {
        storeDir.store().skip(term, index);
        updateLastAppliedTermIndex(term, index);
      }
    } catch (RuntimeException | Error e) {
      failAndClose(recordApplyFailure(e, "applying entry " + index));
    }
  }

  private Failure recordApplyFailure(Throwable cause, String during) {
    Failure failure =
        switch (cause) {
          case HalcyonException e when e.failure() instanceof Failure.Corrupted c -> c;
          case HalcyonException e when e.failure() instanceof Failure.Unavailable u ->
              new Failure.Unavailable(during + " failed: " + u.detail());
          case IOException e -> new Failure.Unavailable(during + " failed: " + e);
          case MalformedEntryException e ->
              new Failure.Corrupted(shard, during + ": " + e.getMessage());
          default -> ApplyFailures.threw(during + " failed: " + cause);
        };
    log.atWarn().addKeyValue("shard", shard).setCause(cause).log("{} failed", during);
    applyFailure = failure;
    return failure;
  }

  private Failure closeReason() {
    Failure known = applyFailure;
    return known == null ? tasks.closedByItself(shard, storage, member) : known;
  }

  /// Permanently stops this replica. Only the first failure is reported.
  void fail(Failure failure) {
    if (!closing && failed.compareAndSet(false, true)) {
      events.failed(failure);
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
    failAndClose(new Failure.Unavailable("the log cannot be written: " + cause));
  }

  /// Fails this replica and closes it asynchronously.
  private void failAndClose(Failure failure) {
    fail(failure);
    RaftServer.Division own = division();
    if (own != null && !closing) {
      tasks.disk().execute(own::close);
    }
  }

  /// Polls for failures that no callback reports: a division that stopped without closing its state
  /// machine, or damage that a read or flush found while no entry is being applied.
  void watch() {
    RaftServer.Division own = division();
    if (own == null || closing || failed.get()) {
      return;
    }
    if (own.getInfo().getLifeCycleState().isClosingOrClosed()) {
      fail(closeReason());
      return;
    }
    Failure damage = storeDir.failure();
    if (damage != null) {
      failAndClose(damage);
    }
  }

  /// Stops this replica if it has applied nothing for too long; called once a second.
  ///
  /// @return whether this call has stopped it
  boolean stopIfStalled() {
    RaftServer.Division own = division();
    if (own == null || closing || failed.get() || storeDir.receiving()) {
      watchdog.reset();
      return false;
    }
    Optional<Failure> stall =
        watchdog.check(appliedIndex(), own.getRaftLog().getLastCommittedIndex());
    if (stall.isPresent()) {
      fail(stall.get());
      ApplyThread.stop(own);
      // Closing waits for the current entry, which must not delay other replicas' flushes.
      tasks.background().execute(own::close);
    }
    return stall.isPresent();
  }

  /// Reads all SST files and log files, and stops this replica on damage or a read error.
  ///
  /// @return whether everything was read and is intact
  boolean scrub(ScrubThrottle throttle) throws InterruptedException {
    if (closing || failed.get()) {
      return false;
    }
    try {
      return storeDir.store().scrub(throttle) && scrubLog(throttle);
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.Corrupted) {
        failAndClose(e.failure());
      } else {
        scrubIncomplete(e);
      }
      return false;
    }
  }

  private boolean scrubLog(ScrubThrottle throttle) throws InterruptedException {
    Path current = Objects.requireNonNull(storage).getStorageDir().getCurrentDir().toPath();
    try {
      return LogScrub.run(shard, current, throttle);
    } catch (HalcyonException e) {
      failAndClose(e.failure());
    } catch (IOException | UncheckedIOException e) {
      scrubIncomplete(e);
    }
    return false;
  }

  /// Logs that the store was closed or swapped during the scrub, or that a file could not be
  /// opened.
  private void scrubIncomplete(Exception e) {
    if (!closing) {
      log.atWarn()
          .addKeyValue("shard", shard)
          .addKeyValue("failure", e.toString())
          .log("the scrub could not read the replica");
    }
  }

  /// Checks the log's files immediately, since the follower would otherwise wait for the next
  /// scrub.
  @Override
  public void logReadFailed() {
    if (checkingLog.compareAndSet(false, true)) {
      tasks.background().execute(this::checkLog);
    }
  }

  private void checkLog() {
    try {
      var _ = scrubLog(_ -> !closing);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      checkingLog.set(false);
    }
  }

  // ---- leadership

  @Override
  public boolean mayStand() {
    return (storeDir.durable().term() != 0 || !events.inheritsData()) && !watchdog.suspectsStall();
  }

  @Override
  public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
    try {
      Objects.requireNonNull(membersFile).save(index, members);
    } catch (IOException e) {
      failAndClose(new Failure.Unavailable("the members cannot be written: " + e));
    }
    configurationTerm = term;
    var own = getId();
    member =
        members.getPeersList().stream().anyMatch(p -> RaftPeerId.valueOf(p.getId()).equals(own))
            || members.getListenersList().stream()
                .anyMatch(p -> RaftPeerId.valueOf(p.getId()).equals(own));
  }

  /// Follows {@link #notifyConfigurationChanged} of the leader's first entry, on the same thread.
  @Override
  public void notifyLeaderReady() {
    RaftServer.Division own = division();
    if (own != null) {
      PendingLimit.install(own);
    }
    events.leaderReady(configurationTerm, this::leads);
  }

  @Override
  public void notifyNotLeader(java.util.Collection<TransactionContext> pending) {
    events.leadershipLost(this::leads);
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
    events.leaderChanged(GroupNames.node(leader), currentTerm());
  }

  @Override
  public void notifyExtendedNoLeader(RoleInfoProto role) {
    events.leaderChanged(null, currentTerm());
  }

  // ---- durable position, checkpoints

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    AppliedPosition flushed = storeDir.durable();
    AppliedPosition durable = flushed.term() == 0 ? replayStart : flushed;
    return durable.term() == 0 ? null : DurablePoint.of(durable);
  }

  /// Enforces the log's retention and syncs its sync mark, both in the background.
  void trim(Runnable appendNoOp) {
    RaftServer.Division own = division();
    if (own != null && !closing && !failed.get()) {
      tasks.trim(own, storeDir, Objects.requireNonNull(membersFile), appendNoOp);
      tasks.sync(Objects.requireNonNull(syncMark));
    }
  }

  /// Ratis interprets null as "nothing to install".
  @Override
  @SuppressWarnings("NullAway")
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstInLog) {
    RaftServer.Division own = Objects.requireNonNull(division());
    if (own.getRaftLog().contains(firstInLog)) {
      // The leader's log is sufficient. The leader has missed the acknowledgements of some entries.
      return CompletableFuture.completedFuture(null);
    }
    // The role names the leader only if the replica knows its members.
    RaftPeerId leader = Objects.requireNonNull(own.getInfo().getLeaderId());
    long applied = getLastAppliedTermIndex().getIndex();
    long minIndex = Math.max(firstInLog.getIndex() - 1, applied);
    return tasks.fetch(own, storeDir, GroupNames.node(leader), Math.max(minIndex, 0));
  }

  @Override
  public void pause() {
    getLifeCycle().compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING);
    getLifeCycle().compareAndTransition(LifeCycle.State.PAUSING, LifeCycle.State.PAUSED);
  }

  /// Installs the fetched checkpoint. No entry is applied meanwhile.
  @Override
  public void reinitialize() {
    try {
      getLifeCycle().compareAndTransition(LifeCycle.State.PAUSED, LifeCycle.State.STARTING);
      if (storeDir.install()) {
        log.atInfo()
            .addKeyValue("shard", shard)
            .addKeyValue("index", storeDir.durable().index())
            .log("checkpoint installed");
      }
      adopt(storeDir.store());
      getLifeCycle().compareAndTransition(LifeCycle.State.STARTING, LifeCycle.State.RUNNING);
    } catch (IOException | RuntimeException | Error e) {
      // Ratis closes the division. The failure is reported then, so that no other thread starts to
      // close it.
      throw new HalcyonException(recordApplyFailure(e, "installing a checkpoint"), e);
    }
  }

  // ---- closing

  /// Marks the replica as being closed on purpose. No failure is reported from now on.
  void closing() {
    closing = true;
    events.close();
    RaftServer.Division own = division;
    if (own != null && watchdog.suspectsStall()) {
      ApplyThread.stop(own);
    } else if (own != null) {
      ApplyThread.stopSoon(own);
    }
  }

  @Override
  public void close() {
    if (!closing && !failed.get()) {
      fail(closeReason());
    }
    SyncMark mark = syncMark;
    if (mark != null) {
      mark.close();
    }
    // Ratis closes the log next.
    Optional.ofNullable(cache).ifPresent(SegmentCache::stopEvicting);
    storeDir.close();
  }

  /// Returns the last applied index for status reports.
  long appliedIndex() {
    TermIndex applied = getLastAppliedTermIndex();
    return applied == null ? RaftLog.INVALID_LOG_INDEX : applied.getIndex();
  }
}
