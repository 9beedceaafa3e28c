package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.load.AdaptiveTimeout;
import io.halcyon.raftstorage.ratis.internal.RatisInternals;
import io.halcyon.raftstorage.transport.PeerFailure;
import io.halcyon.raftstorage.transport.ReplyHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replicates one group's log to one follower: the leader's half of AppendEntries, Ongaro and
/// Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), section 5.3.
///
/// Runs on the event loop for the follower's node, without its own thread. A notification only
/// schedules a step, so entries that arrive together are sent in one append, and the appends of all
/// groups to that node in one frame. Appends are pipelined up to a limit ({@link AppendWindow}).
/// Only one is in flight until the first success after a start or a failure. A failure resets the
/// next index to the oldest unacknowledged append, but never below the match index, and waits for
/// the next tick or connection.
///
/// While the group is busy, work that no request waits for is done once per *round*
/// (docs/internals/raft-and-ratis.md#replication). The follower learns the commit index, so that it
/// applies many entries at a time, and a spare follower ({@link FollowerLatencies}) gets its
/// entries. The commit index is piggybacked on appends, or sent in a heartbeat after a round
/// without any.
///
/// The state belongs to the event loop. Ratis calls {@link #start}, {@link #stopAsync}, {@link
/// #notifyLogAppender}, {@link #triggerHeartbeat} and {@link #getCallId} from any thread, and none
/// of them blocks.
///
/// Without its workarounds for Ratis, these tests fail:
/// - `OlderDiskIT#itCatchesUpUnderTheSameLeader`
/// - `LongFetchIT#anEmptyLearnerKeepsInitializingUnderANewLeader`
final class PipelinedLogAppender extends LogAppenderBase {
  private static final Logger log = LoggerFactory.getLogger(PipelinedLogAppender.class);

  private static final long TICKS_PER_TIMEOUT = 8;
  private static final long TICK_MILLIS_MAX = 250;
  private static final long TICK_MILLIS_MIN = 5;

  private enum State {
    NEW,
    RUNNING,
    CLOSED
  }

  private final PeerRaftRpc rpc;
  private final NodeId follower;
  private final FollowerLoop loop;
  private final SnapshotNotice snapshotNotice;
  private final ClosedSegmentReader closedSegments;
  private final FileSender files;
  private final AppendWindow window;
  private final AdaptiveTimeout timeout;
  private final FollowerLatencies latencies;
  private final AtomicReference<State> state = new AtomicReference<>(State.NEW);
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final AtomicLong callId = new AtomicLong();
  private final AppendBackoff backoff = new AppendBackoff();
  private boolean inRound;
  private boolean appendedInRound;

  /// The commit index at the start of the round.
  private long roundCommit = RaftLog.INVALID_LOG_INDEX;

  /// The follower's clock has been requested for all entries before this index.
  private long clockRequestedBefore;

  PipelinedLogAppender(
      RaftServer.Division server, LeaderState leader, FollowerInfo follower, PeerRaftRpc rpc) {
    super(server, leader, follower);
    this.rpc = rpc;
    this.follower = PeerNames.node(follower.getId());
    long tick = rpc.electionTimeoutMillis() / TICKS_PER_TIMEOUT;
    this.loop = rpc.loop(this.follower, Math.clamp(tick, TICK_MILLIS_MIN, TICK_MILLIS_MAX));
    this.window = new AppendWindow(rpc.config());
    this.timeout = new AdaptiveTimeout(rpc.requestTimeout().toNanos());
    this.latencies = rpc.latencies(leader);
    this.closedSegments =
        new ClosedSegmentReader(server.getRaftLog(), rpc.blocking(), this::schedule);
    this.files = new FileSender(server, this.follower, rpc.files(), this::schedule);
    this.snapshotNotice = new SnapshotNotice(this, rpc);
  }

  NodeId follower() {
    return follower;
  }

  @Override
  public void start() {
    if (state.compareAndSet(State.NEW, State.RUNNING)) {
      loop.add(this);
      rpc.files().add(files);
      schedule();
    }
  }

  @Override
  public boolean isRunning() {
    return state.get() == State.RUNNING
        && getServer().getInfo().isAlive()
        && getServer().getInfo().isLeader()
        && getRaftLog().isOpened();
  }

  /// Never blocks, because Ratis may call this on the appender's own event loop.
  @Override
  public CompletableFuture<LifeCycle.State> stopAsync() {
    state.set(State.CLOSED);
    loop.remove(this);
    rpc.files().remove(files);
    latencies.remove(follower);
    return CompletableFuture.completedFuture(LifeCycle.State.CLOSED);
  }

  /// There is no thread to run: see {@link #step}.
  @Override
  public void run() {
    throw new UnsupportedOperationException("driven by its event loop");
  }

  /// A new commit index alone does not wake the event loop: see {@link #joinRound}.
  @Override
  public void notifyLogAppender() {
    if (shouldSendAppendEntries()) {
      schedule();
    }
  }

  /// Returns the time until a heartbeat is due: half an election timeout after the last response,
  /// and a quarter after the last heartbeat. Ratis would use this node's stretched timeout, which a
  /// healthy follower does not share.
  @Override
  public long getHeartbeatWaitTimeMs() {
    if (super.getHeartbeatWaitTimeMs() == 0) {
      return 0; // Ratis has triggered one
    }
    long timeoutMillis = rpc.electionTimeoutMillis() * loop.slowdown();
    return Math.max(
        timeoutMillis / 2 - getFollower().getLastRpcResponseTime().elapsedTimeMs(),
        timeoutMillis / 4 - getFollower().getLastHeartbeatSendTime().elapsedTimeMs());
  }

  @Override
  public boolean hasPendingDataRequests() {
    return !window.isEmpty();
  }

  @Override
  public long getCallId() {
    return callId.get();
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return Comparator.naturalOrder();
  }

  void schedule() {
    if (state.get() == State.RUNNING && scheduled.compareAndSet(false, true)) {
      loop.execute(this::step);
    }
  }

  private void step() {
    scheduled.set(false);
    advance(0);
  }

  /// @param slackMillis heartbeats due within this time are sent now, together with those of other
  ///   groups
  void onTick(long slackMillis) {
    if (!isRunning()) {
      return;
    }
    getLeaderState().checkHealth(getFollower());
    LearnerAdmission.check(this);
    backoff.tick();
    advance(slackMillis);
  }

  void onConnected() {
    backoff.connected();
    schedule();
  }

  /// Sends the entries or the commit index that were deferred to the end of the round.
  void onRoundEnd() {
    boolean quiet = !appendedInRound && window.isEmpty();
    inRound = false;
    appendedInRound = false;
    latencies.recordOutstanding(follower, window.oldestNanos());
    if (!isRunning() || !loop.isConnected() || backoff.isActive()) {
      return;
    }
    try {
      if (quiet && !hasAppendEntries() && isBehindCommit()) {
        rpc.counters().commitNotices.increment();
        sendHeartbeat();
        return;
      }
    } catch (RaftLogIOException | RuntimeException e) {
      failedStep(e);
    }
    advance(0);
  }

  private boolean isBehindCommit() {
    return getFollower().getCommitIndex() < getRaftLog().getLastCommittedIndex();
  }

  /// Joins a round if there may be something to send at its end.
  private void joinRound() {
    if (!inRound && (!window.isEmpty() || isBehindCommit())) {
      inRound = true;
      appendedInRound = false;
      roundCommit = getRaftLog().getLastCommittedIndex();
      loop.joinRound(this);
    }
  }

  /// Sends any due heartbeat, snapshot notice and entries.
  ///
  /// @param slackMillis heartbeats due within this time are sent now
  private void advance(long slackMillis) {
    if (!isRunning() || !loop.isConnected()) {
      latencies.remove(follower);
      return;
    }
    try {
      if (getHeartbeatWaitTimeMs() <= slackMillis) {
        sendHeartbeat();
      }
      if (!backoff.isActive() && snapshotNotice.sendIfNeeded()) {
        return;
      }
      if (hasAppendEntries()) {
        replicate();
      }
      joinRound();
    } catch (RaftLogIOException | RuntimeException e) {
      failedStep(e);
    }
  }

  /// Sends new entries, unless they can be deferred. Their writers wait for the follower's clock in
  /// any case (C2). Only a needed follower's acknowledgement delivers it in time, so the clock of
  /// other followers is requested explicitly.
  private void replicate() throws RaftLogIOException {
    int voters = getServer().getRaftConf().getCurrentPeers().size();
    FollowerLatencies.QuorumRole role = latencies.assignRole(follower, voters);
    long next = getRaftLog().getNextIndex();
    if (role != FollowerLatencies.QuorumRole.NEEDED && next > clockRequestedBefore) {
      clockRequestedBefore = next;
      rpc.requestClock(follower);
    }
    // Do not defer a lagging follower: at one batch per round it would never catch up.
    boolean more =
        role != FollowerLatencies.QuorumRole.SPARE
            || !inRound
            || closedSegments.includes(getFollower().getNextIndex());
    while (more && !backoff.isActive() && window.isOpen() && hasAppendEntries()) {
      more = sendEntries();
    }
  }

  private void failedStep(Exception e) {
    latencies.remove(follower);
    backoff.backOffLongest();
    if (isRunning()) {
      log.atWarn().addKeyValue("replica", this).setCause(e).log("log appender failed; it retries");
      if ((e instanceof RaftLogIOException || e.getCause() instanceof RaftLogIOException)
          && getServer().getStateMachine() instanceof LogReadListener listener) {
        listener.logReadFailed();
      }
    }
  }

  private void sendHeartbeat() throws RaftLogIOException {
    send(newAppendEntriesRequest(callId.getAndIncrement(), true));
    rpc.counters().heartbeats.increment();
  }

  private boolean sendEntries() throws RaftLogIOException {
    AppendEntriesRequestProto request =
        files.checkAwaitedFile(backoff) ? null : upToMissingFile(nextAppend());
    if (request == null) {
      return false;
    }
    int count = request.getEntriesCount();
    if (count > 0) {
      getFollower().increaseNextIndex(request.getEntries(count - 1).getIndex() + 1);
      rpc.counters().appends.increment();
      rpc.counters().appendedEntries.add(count);
    }
    appendedInRound = true;
    send(inRound ? request.toBuilder().setLeaderCommit(roundCommit).build() : request);
    return count > 0;
  }

  /// Cuts an append before the first entry whose file the follower lacks. Returns null if no entry
  /// remains.
  private @Nullable AppendEntriesRequestProto upToMissingFile(
      @Nullable AppendEntriesRequestProto request) {
    if (request == null) {
      return null;
    }
    int count = files.sendable(request.getEntriesList());
    if (count == request.getEntriesCount()) {
      return request;
    }
    latencies.remove(follower);
    return count == 0
        ? null
        : getLeaderState()
            .newAppendEntriesRequestProto(
                getFollower(),
                request.getEntriesList().subList(0, count),
                request.hasPreviousLog() ? TermIndex.valueOf(request.getPreviousLog()) : null,
                callId.getAndIncrement());
  }

  /// Returns null if there is nothing to send at the moment.
  private @Nullable AppendEntriesRequestProto nextAppend() throws RaftLogIOException {
    long next = getFollower().getNextIndex();
    TermIndex previous = closedSegments.includes(next) ? getRaftLog().getTermIndex(next - 1) : null;
    if (previous == null) {
      // This also covers the very beginning of the log, where Ratis knows the preceding position.
      return newAppendEntriesRequest(callId.getAndIncrement(), false);
    }
    List<LogEntryProto> entries = closedSegments.take(next);
    // If the term has ended, the log may have changed since the entries were read.
    return entries.isEmpty() || !isRunning()
        ? null
        : getLeaderState()
            .newAppendEntriesRequestProto(
                getFollower(), entries, previous, callId.getAndIncrement());
  }

  /// Marks appends to a learner as initializing. A new replica neither votes nor stands for
  /// election while its appends carry that flag. A new Ratis leader does not set it for a learner,
  /// even one without any entry. That learner would stand for election, find that it is not a
  /// member, and close.
  private AppendEntriesRequestProto withRole(AppendEntriesRequestProto request) {
    boolean learner = !isVoter();
    return request.getInitializing() == learner
        ? request
        : request.toBuilder().setInitializing(learner).build();
  }

  private boolean isVoter() {
    return getServer().getRaftConf().getPeer(getFollowerId(), RaftPeerRole.FOLLOWER) != null;
  }

  private void send(AppendEntriesRequestProto built) {
    AppendEntriesRequestProto request = withRole(built);
    boolean heartbeat = request.getEntriesCount() == 0;
    resetHeartbeatTrigger();
    getFollower().updateLastRpcSendTime(heartbeat);
    SentAppend sent = new SentAppend(request, getFollower().getMatchIndex());
    if (!heartbeat) {
      window.add(sent);
    }
    long timeoutNanos = timeout.nanos(rpc.clock().monotonicNanos());
    rpc.send(
        follower,
        RaftCall.APPEND,
        request,
        Duration.ofNanos(timeoutNanos),
        new Reply(sent, timeoutNanos));
  }

  private final class Reply implements ReplyHandler {
    private final SentAppend sent;
    private final long timeoutNanos;

    Reply(SentAppend sent, long timeoutNanos) {
      this.sent = sent;
      this.timeoutNanos = timeoutNanos;
    }

    @Override
    public void received(byte[] body) {
      boolean current = window.remove(sent);
      if (current) {
        timeout.observe(sent.elapsedNanos(), rpc.clock().monotonicNanos());
      }
      if (!isRunning()) {
        return;
      }
      try {
        onReply(sent, current, ProtoMessage.parse(AppendEntriesReplyProto.parser(), body));
      } catch (IOException | RuntimeException e) {
        failedStep(e);
      }
      schedule();
    }

    @Override
    public void failed(PeerFailure failure) {
      if (isRunning()) {
        if (window.contains(sent) && loop.isConnected() && sent.elapsedNanos() >= timeoutNanos) {
          // The follower is slow, and would time out on the same entries again.
          timeout.backOff(timeoutNanos, rpc.clock().monotonicNanos());
        }
        appendFailed(sent, failure);
      }
    }
  }

  private void onReply(SentAppend sent, boolean current, AppendEntriesReplyProto reply) {
    FollowerInfo info = getFollower();
    info.updateLastRespondedAppendEntriesSendTime(sent.sentAt());
    info.updateLastRpcResponseTime();
    LearnerAdmission.admit(this, rpc.blocking());
    if (reply.getResult() != AppendEntriesReplyProto.AppendResult.SUCCESS) {
      latencies.remove(follower);
    } else if (!sent.isHeartbeat() && isVoter()) {
      latencies.recordAck(follower, sent.elapsedNanos());
    }
    switch (reply.getResult()) {
      case SUCCESS -> {
        backoff.succeeded();
        info.getErrorState().updateErrorCount(false);
        window.succeeded();
        getLeaderState().onFollowerCommitIndex(info, reply.getFollowerCommit());
        if (info.updateMatchIndex(reply.getMatchIndex())) {
          info.updateNextIndex(reply.getMatchIndex() + 1);
          getLeaderState().onFollowerSuccessAppendEntries(info);
        }
      }
      case NOT_LEADER -> notLeader(sent, current, reply.getTerm());
      case INCONSISTENCY -> inconsistent(sent, current, reply.getNextIndex());
      case UNRECOGNIZED ->
          throw new IllegalStateException("unknown result of an append: " + reply.getResult());
    }
    getLeaderState().onAppendEntriesReply(this, reply);
  }

  private void notLeader(SentAppend sent, boolean current, long term) {
    waitForTick();
    if (current) {
      getFollower().computeNextIndex(old -> Math.min(old, sent.firstIndex()));
      window.reset();
    }
    followerTerm(term);
  }

  /// Stepping down takes the group's lock, which may be held during a write to disk.
  void followerTerm(long term) {
    rpc.blocking().execute(() -> onFollowerTerm(term));
  }

  private void inconsistent(SentAppend sent, boolean current, long replyNextIndex) {
    if (!current && !sent.isHeartbeat()) {
      // An earlier reply has reset the pipeline that this append belonged to.
      return;
    }
    long end = getRaftLog().getNextIndex();
    if (sent.beginsAt(replyNextIndex) || replyNextIndex > end) {
      // The follower has all preceding entries, or requests an index beyond the log. Only a
      // snapshot fetch explains this rejection.
      snapshotNotice.beingFetched();
    }
    if (sent.follows(replyNextIndex)
        && sent.wasSentAfterAcknowledgementOf(replyNextIndex)
        && replyNextIndex <= getFollower().getMatchIndex()) {
      forgetAcknowledgements(replyNextIndex);
    }
    rpc.counters().inconsistencies.increment();
    getFollower().getErrorState().updateErrorCount(true);
    backoff.rejected();
    window.reset();
    getFollower()
        .setNextIndex(
            getNextIndexForInconsistency(sent.firstIndex(), Math.min(replyNextIndex, end)));
  }

  /// The follower lacks entries that it has acknowledged, as after a restart on an older copy of
  /// its disk. They must no longer count towards a commit, and Ratis would not go back to resend
  /// them.
  private void forgetAcknowledgements(long firstLacking) {
    log.atWarn()
        .addKeyValue("replica", this)
        .addKeyValue("from", firstLacking)
        .addKeyValue("to", getFollower().getMatchIndex())
        .log("the follower lacks entries that it has acknowledged; sending them again");
    RatisInternals.forgetMatchIndex(getFollower());
  }

  private void appendFailed(SentAppend sent, PeerFailure failure) {
    latencies.remove(follower);
    getFollower().getErrorState().updateErrorCount(true);
    backoff.failed();
    snapshotNotice.forgetReportedSnapshot();
    log.atDebug().addKeyValue("replica", this).addKeyValue("failure", failure).log("append failed");
    if (window.contains(sent)) {
      long next = Math.max(getFollower().getMatchIndex() + 1, window.oldestIndex());
      rpc.counters().resets.increment();
      getFollower().computeNextIndex(old -> Math.min(old, next));
      window.reset();
    }
  }

  /// Records that the follower has installed a snapshot up to the reply's index.
  void snapshotInstalled(InstallSnapshotReplyProto reply) {
    long index = reply.getSnapshotIndex();
    window.reset();
    getFollower().setSnapshotIndex(index);
    getFollower().setAttemptedToInstallSnapshot();
    getLeaderState().onFollowerCommitIndex(getFollower(), index);
    getFollower().updateNextIndex(index + 1);
  }

  /// Backs off for one tick before the next attempt.
  void waitForTick() {
    backoff.backOffBriefly();
  }
}
