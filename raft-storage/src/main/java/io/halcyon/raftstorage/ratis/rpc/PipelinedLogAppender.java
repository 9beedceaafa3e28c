package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.transport.PeerFailure;
import io.halcyon.raftstorage.transport.ReplyHandler;
import java.io.IOException;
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
/// Runs on the event loop of the follower's node, without a thread of its own: news only schedules
/// a step, so all entries that came together go in one append, and the appends of all groups to
/// that node in one frame. Appends are pipelined up to a bound ({@link AppendWindow}). Until the
/// first success after a start or a failure there is one at a time. A failure sets the next index
/// back to the oldest append without a reply (never below the match index) and waits for the next
/// tick or connection.
///
/// What nobody waits for is done once a *round* while the group is busy
/// (docs/internals/raft-and-ratis.md#replication): the follower learns what is committed, so that
/// it applies many entries at a time, and a spare one ({@link FollowerPaces}) gets its entries. The
/// commit index rides on appends; after a round without any it takes a heartbeat.
///
/// State belongs to the event loop; Ratis calls {@link #start}, {@link #stopAsync}, {@link
/// #notifyLogAppender}, {@link #triggerHeartbeat} and {@link #getCallId} from any thread, none of
/// which wait.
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
  private final OldEntries oldEntries;
  private final FileSender files;
  private final AppendWindow window;
  private final FollowerPaces paces;
  private final AtomicReference<State> state = new AtomicReference<>(State.NEW);
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final AtomicLong callId = new AtomicLong();
  private final AppendPause pause = new AppendPause();
  private boolean inRound;
  private boolean appendedInRound;

  /// What was committed when the round began.
  private long roundCommit = RaftLog.INVALID_LOG_INDEX;

  /// For the entries before this one the follower has been asked for its clock.
  private long askedBefore;

  PipelinedLogAppender(
      RaftServer.Division server, LeaderState leader, FollowerInfo follower, PeerRaftRpc rpc) {
    super(server, leader, follower);
    this.rpc = rpc;
    this.follower = PeerNames.node(follower.getId());
    long tick = server.properties().minRpcTimeoutMs() / TICKS_PER_TIMEOUT;
    this.loop = rpc.loop(this.follower, Math.clamp(tick, TICK_MILLIS_MIN, TICK_MILLIS_MAX));
    this.window = new AppendWindow(rpc.config());
    this.paces = rpc.paces(leader);
    this.oldEntries = new OldEntries(server.getRaftLog(), rpc.blocking(), this::schedule);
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

  /// Never waits: Ratis may call this on the very event loop that this appender runs on.
  @Override
  public CompletableFuture<LifeCycle.State> stopAsync() {
    state.set(State.CLOSED);
    loop.remove(this);
    rpc.files().remove(files);
    paces.lost(follower);
    return CompletableFuture.completedFuture(LifeCycle.State.CLOSED);
  }

  /// There is no thread to run: see {@link #step}.
  @Override
  public void run() {
    throw new UnsupportedOperationException("driven by its event loop");
  }

  /// News of a commit alone does not wake the event loop: see {@link #joinRound}.
  @Override
  public void notifyLogAppender() {
    if (shouldSendAppendEntries()) {
      schedule();
    }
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

  /// @param slackMillis heartbeats that fall due so soon go now, together with the others'
  void onTick(long slackMillis) {
    if (!isRunning()) {
      return;
    }
    getLeaderState().checkHealth(getFollower());
    Joiners.check(this);
    pause.tick();
    advance(slackMillis);
  }

  void onConnected() {
    pause.connected();
    schedule();
  }

  /// Sends what has waited for the round's end.
  void onRoundEnd() {
    boolean quiet = !appendedInRound && window.isEmpty();
    inRound = false;
    appendedInRound = false;
    paces.silent(follower, window.oldestNanos());
    if (!isRunning() || !loop.isConnected() || pause.lasts()) {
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

  /// Takes part in a round while there may be something to send at its end.
  private void joinRound() {
    if (!inRound && (!window.isEmpty() || isBehindCommit())) {
      inRound = true;
      appendedInRound = false;
      roundCommit = getRaftLog().getLastCommittedIndex();
      loop.joinRound(this);
    }
  }

  /// Does whatever can be done now.
  ///
  /// @param slackMillis heartbeats that fall due so soon are sent already
  private void advance(long slackMillis) {
    if (!isRunning() || !loop.isConnected()) {
      paces.lost(follower);
      return;
    }
    try {
      if (getHeartbeatWaitTimeMs() <= slackMillis) {
        sendHeartbeat();
      }
      if (!pause.lasts() && snapshotNotice.sendIfNeeded()) {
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

  /// Sends new entries, unless they can wait. Their writers wait for the follower's clock in any
  /// case (C2), which comes in time by itself only with an acknowledgement that is needed.
  private void replicate() throws RaftLogIOException {
    int voters = getServer().getRaftConf().getCurrentPeers().size();
    FollowerPaces.Part part = paces.part(follower, voters);
    long next = getRaftLog().getNextIndex();
    if (part != FollowerPaces.Part.NEEDED && next > askedBefore) {
      askedBefore = next;
      rpc.askClock(follower);
    }
    // One portion a round would never catch up.
    boolean more =
        part != FollowerPaces.Part.SPARE
            || !inRound
            || oldEntries.includes(getFollower().getNextIndex());
    while (more && !pause.lasts() && window.isOpen() && hasAppendEntries()) {
      more = sendEntries();
    }
  }

  private void failedStep(Exception e) {
    paces.lost(follower);
    pause.longest();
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
        files.holdsBack(pause) ? null : upToMissingFile(nextAppend());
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

  /// Ends an append before the first entry whose file the follower lacks; null if none is left.
  private @Nullable AppendEntriesRequestProto upToMissingFile(
      @Nullable AppendEntriesRequestProto request) {
    if (request == null) {
      return null;
    }
    int count = files.sendable(request.getEntriesList());
    if (count == request.getEntriesCount()) {
      return request;
    }
    paces.lost(follower);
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
    TermIndex previous = oldEntries.includes(next) ? getRaftLog().getTermIndex(next - 1) : null;
    if (previous == null) {
      // Also at the very beginning of the log, where Ratis knows what has come before.
      return newAppendEntriesRequest(callId.getAndIncrement(), false);
    }
    List<LogEntryProto> entries = oldEntries.take(next);
    // Only while the term lasts is the log the one that they were read from.
    return entries.isEmpty() || !isRunning()
        ? null
        : getLeaderState()
            .newAppendEntriesRequestProto(
                getFollower(), entries, previous, callId.getAndIncrement());
  }

  /// A new replica neither votes nor stands for election while it is told that it is initializing.
  /// A new leader of Ratis's does not say so to a learner, not even to one that has yet to get its
  /// first entry: that would stand, find itself no member, and close.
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
    SentAppend sent = new SentAppend(request);
    if (!heartbeat) {
      window.add(sent);
    }
    rpc.send(follower, RaftCall.APPEND, request, new Reply(sent));
  }

  private final class Reply implements ReplyHandler {
    private final SentAppend sent;

    Reply(SentAppend sent) {
      this.sent = sent;
    }

    @Override
    public void received(byte[] body) {
      boolean current = window.remove(sent);
      if (!isRunning()) {
        return;
      }
      try {
        replied(sent, current, ProtoMessage.parse(AppendEntriesReplyProto.parser(), body));
      } catch (IOException | RuntimeException e) {
        failedStep(e);
      }
      schedule();
    }

    @Override
    public void failed(PeerFailure failure) {
      if (isRunning()) {
        appendFailed(sent, failure);
      }
    }
  }

  private void replied(SentAppend sent, boolean current, AppendEntriesReplyProto reply) {
    FollowerInfo info = getFollower();
    info.updateLastRespondedAppendEntriesSendTime(sent.sentAt());
    info.updateLastRpcResponseTime();
    Joiners.admit(this, rpc.blocking());
    if (reply.getResult() != AppendEntriesReplyProto.AppendResult.SUCCESS) {
      paces.lost(follower);
    } else if (!sent.isHeartbeat() && isVoter()) {
      paces.answered(follower, sent.elapsedNanos());
    }
    switch (reply.getResult()) {
      case SUCCESS -> {
        pause.succeeded();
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
      // It has all that comes before, or asks for what is not there: there is no other reason.
      snapshotNotice.beingFetched();
    }
    rpc.counters().inconsistencies.increment();
    getFollower().getErrorState().updateErrorCount(true);
    pause.rejected();
    window.reset();
    getFollower()
        .setNextIndex(
            getNextIndexForInconsistency(sent.firstIndex(), Math.min(replyNextIndex, end)));
  }

  private void appendFailed(SentAppend sent, PeerFailure failure) {
    paces.lost(follower);
    getFollower().getErrorState().updateErrorCount(true);
    pause.failed();
    snapshotNotice.doubt();
    log.atDebug().addKeyValue("replica", this).addKeyValue("failure", failure).log("append failed");
    if (window.contains(sent)) {
      long next = Math.max(getFollower().getMatchIndex() + 1, window.oldestIndex());
      rpc.counters().resets.increment();
      getFollower().computeNextIndex(old -> Math.min(old, next));
      window.reset();
    }
  }

  /// The follower has installed a snapshot up to `index`.
  void snapshotInstalled(InstallSnapshotReplyProto reply) {
    long index = reply.getSnapshotIndex();
    window.reset();
    getFollower().setSnapshotIndex(index);
    getFollower().setAttemptedToInstallSnapshot();
    getLeaderState().onFollowerCommitIndex(getFollower(), index);
    getFollower().updateNextIndex(index + 1);
  }

  /// Gives the follower time before the next try.
  void waitForTick() {
    pause.brief();
  }
}
