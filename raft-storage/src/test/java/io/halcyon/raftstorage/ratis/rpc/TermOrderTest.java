package io.halcyon.raftstorage.ratis.rpc;

import static io.halcyon.raftstorage.ratis.rpc.ScriptedGroup.LEADER;
import static io.halcyon.raftstorage.ratis.rpc.ScriptedGroup.RIVAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests that a replica's changes of its log, term and vote do not interleave
/// (docs/internals/raft-and-ratis.md#order-of-appends-and-votes).
class TermOrderTest {
  /// How long an event gets to overtake one that is held. A correct replica passes with any time.
  private static final long OVERTAKE_MILLIS = 10;

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /// What can happen to a follower.
  enum Event {
    APPEND(LEADER),
    APPEND_OF_NEXT_LEADER(RIVAL),
    NOTICE_OF_NEXT_LEADER(RIVAL),
    VOTE(RIVAL),
    VOTE_IN_LATER_TERM(RIVAL),
    TIMEOUT_NOW(LEADER),
    OWN_FAILOVER(LEADER),
    OWN_TIMER(LEADER);

    @SuppressWarnings("ImmutableEnumChecker") // a record of a number
    final NodeId peer;

    Event(NodeId peer) {
      this.peer = peer;
    }
  }

  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final Map<Long, NodeId> votes = new ConcurrentHashMap<>();
  private final Set<Event> succeeded = ConcurrentHashMap.newKeySet();
  private final AtomicLong persistedTerm = new AtomicLong();
  private final List<Hold> holds = new ArrayList<>();
  private ScriptedGroup group;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    group = new ScriptedGroup(directory);
    group.beforeLogCall = this::check;
    group.votes =
        request -> {
          if (!request.getPreVote()) {
            voted(request.getCandidateTerm(), ScriptedGroup.REPLICA);
          }
          return CompletableFuture.completedFuture(request.getPreVote());
        };
  }

  @AfterEach
  void stop() throws IOException {
    holds.forEach(Hold::release);
    group.close();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void eachPairIsOrderedWhereverTheFirstIsHeld(Event first) throws IOException {
    int steps = 0;
    while (holdsAtStep(first, steps)) {
      steps++;
    }
    assertThat(steps).as("steps at which it was held").isGreaterThan(1);
  }

  /// Holds `first` at one of its calls of the log, against each other event.
  ///
  /// @return false if it makes fewer calls
  private boolean holdsAtStep(Event first, int step) throws IOException {
    for (Event second : Event.values()) {
      TermIndex last = begin();
      var calls = new AtomicInteger();
      Hold hold = hold(name -> !name.equals("toString") && calls.getAndIncrement() == step);
      CompletableFuture<?> held = happen(first, last);
      CompletableFuture.anyOf(hold.reached, held).join();
      if (!hold.reached.isDone()) {
        hold.release();
        return false;
      }
      CompletableFuture<?> other = happen(second, last);
      other.copy().completeOnTimeout(null, OVERTAKE_MILLIS, TimeUnit.MILLISECONDS).join();
      hold.release();
      CompletableFuture.allOf(held, other).join();
      verify(first + " held at call " + step + ", " + hold.reached.join() + ", then " + second);
    }
    return true;
  }

  @ParameterizedTest
  @EnumSource(names = {"VOTE", "TIMEOUT_NOW", "OWN_FAILOVER", "OWN_TIMER"})
  void theDiskWriteOfAVoteDoesNotBlockTheEventLoop(Event vote) throws IOException {
    TermIndex last = begin();
    Hold hold = hold("persistMetadata"::equals);
    CompletableFuture<?> held = happen(vote, last);
    hold.reached.join();
    CompletableFuture<?> append = happen(Event.APPEND, last);

    assertThat(group.ping(LEADER)).succeedsWithin(PATIENCE);

    hold.release();
    CompletableFuture.allOf(held, append).join();
    assertThat(succeeded).doesNotContain(Event.APPEND);
    verify(vote.toString());
  }

  @Tag("slow")
  @Test
  void anAppendAndAVoteThatArriveTogetherNeverBothSucceed() throws IOException {
    long headStartNanos = 0;
    for (int round = 0; round < 500; round++) {
      TermIndex last = begin();
      CompletableFuture<?> vote = happen(Event.VOTE, last);
      for (long end = System.nanoTime() + headStartNanos; System.nanoTime() - end < 0; ) {
        Thread.onSpinWait();
      }
      CompletableFuture.allOf(vote, happen(Event.APPEND, last)).join();
      verify("round " + round);
      // Follows the winner, so that the two keep arriving together.
      headStartNanos =
          Math.clamp(
              headStartNanos + (succeeded.contains(Event.VOTE) ? -10_000 : 10_000), 0, 1_000_000);
    }
  }

  @Test
  void anAppendIsNotAcknowledgedAfterItsTermHasEnded() {
    TermIndex last = begin();
    group.disk = new CompletableFuture<>();
    var append = group.append(LEADER, last.getTerm(), last);
    Eventually.holds("it is in the log", () -> !group.last().equals(last));
    group.vote(RIVAL, last.getTerm() + 1, last).join();

    group.disk.complete(null);

    assertThat(append.join().getResult())
        .isEqualTo(AppendEntriesReplyProto.AppendResult.NOT_LEADER);
    assertThat(append.join().getTerm()).isEqualTo(last.getTerm() + 1);
  }

  @Test
  void theVotesOfOneTermDoNotMakeALeaderOfAnother() {
    TermIndex last = begin();
    long won = last.getTerm() + 1;
    var granted = new CompletableFuture<Boolean>();
    var refused = new CompletableFuture<Boolean>();
    group.votes = request -> request.getCandidateTerm() == won ? granted : refused;
    group.timeoutNow(LEADER, last).join();
    Thread election = electionThread();
    Hold hold = hold("getLastEntryTermIndex"::equals);
    var next = group.append(RIVAL, won + 1, last);
    hold.reached.join();
    var standAgain = group.timeoutNow(RIVAL, TermIndex.valueOf(won + 1, last.getIndex() + 1));
    group.ping(RIVAL).join();
    granted.complete(true);
    Eventually.holds(
        "it has counted the votes",
        () ->
            election.getState() != Thread.State.TIMED_WAITING
                && election.getState() != Thread.State.RUNNABLE);

    hold.release();

    next.join();
    assertThat(standAgain.join().getServerReply().getSuccess()).isTrue();
    Eventually.holds("the first election has ended", () -> !election.isAlive());
    assertThat(group.replica.getInfo().isCandidate()).isTrue();
    refused.complete(false);
  }

  /// Until the old entries are cut off on disk, the flush index would count the new ones as synced.
  @Test
  void aCandidateDoesNotLeadWhileItsLogIsBeingCut() {
    TermIndex kept = begin();
    group.append(LEADER, kept.getTerm(), kept).join();
    group.disk = new CompletableFuture<>();
    var _ = group.append(LEADER, kept.getTerm(), group.last());
    Eventually.holds("the writer is held", () -> group.last().getIndex() == kept.getIndex() + 2);
    var _ = group.append(RIVAL, kept.getTerm() + 1, kept);
    Eventually.holds("it is replaced", () -> group.last().getTerm() == kept.getTerm() + 1);
    var granted = new CompletableFuture<Boolean>();
    group.votes = _ -> granted;
    group.timeoutNow(RIVAL, group.last()).join();
    Thread election = electionThread();
    granted.complete(true);
    var ended =
        CompletableFuture.runAsync(
            () -> Eventually.holds("it leads", () -> !election.isAlive()),
            Thread::startVirtualThread);
    ended.copy().completeOnTimeout(null, 20 * OVERTAKE_MILLIS, TimeUnit.MILLISECONDS).join();
    assertThat(group.replica.getInfo().isLeader()).isFalse();

    group.disk.complete(null);

    ended.join();
    assertThat(group.replica.getInfo().isLeader()).isTrue();
  }

  /// Ratis would drop the queued writes, and wait for them for ever.
  @Test
  void aCheckpointIsNotInstalledWhileEntriesWaitForTheDisk() {
    TermIndex last = begin();
    group.disk = new CompletableFuture<>();
    var append = group.append(LEADER, last.getTerm(), last);
    group.checkpoint = TermIndex.valueOf(last.getTerm(), 100);
    TermIndex first = TermIndex.valueOf(last.getTerm(), 101);

    assertThat(group.notice(LEADER, last.getTerm(), first))
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withMessageContaining("still being written");

    group.checkpoint = null;
    group.disk.complete(null);
    assertThat(append.join().getServerReply().getSuccess()).isTrue();
    assertThat(group.notice(LEADER, last.getTerm(), first).join().getResult())
        .isEqualTo(InstallSnapshotResult.SNAPSHOT_UNAVAILABLE);
  }

  /// Returns the thread of the replica's election once it waits for votes.
  private Thread electionThread() {
    String name = group.replica.getMemberId() + "-LeaderElection";
    var found = new ArrayList<Thread>();
    Eventually.holds(
        "an election waits for votes",
        () ->
            found.addAll(
                Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().matches(name + "\\d+"))
                    .filter(thread -> thread.getState() == Thread.State.TIMED_WAITING)
                    .toList()));
    return found.getFirst();
  }

  private TermIndex begin() {
    group.beforeLogCall = this::check;
    succeeded.clear();
    return group.follow();
  }

  /// Completes when the replica is a follower again. The rival's log ends at `last`.
  private CompletableFuture<?> happen(Event event, TermIndex last) {
    long term = last.getTerm();
    CompletableFuture<Boolean> success =
        switch (event) {
          case APPEND -> acknowledged(group.append(event.peer, term, last));
          case APPEND_OF_NEXT_LEADER -> acknowledged(group.append(event.peer, term + 1, last));
          case NOTICE_OF_NEXT_LEADER ->
              group.notice(event.peer, term + 1, last).handle((reply, _) -> reply != null);
          case VOTE -> granted(term + 1, last);
          case VOTE_IN_LATER_TERM -> granted(term + 2, last);
          case TIMEOUT_NOW -> group.timeoutNow(event.peer, last).thenCompose(_ -> stand(() -> {}));
          case OWN_FAILOVER -> stand(() -> group.failOver(last));
          case OWN_TIMER -> stand(group::fireTimer);
        };
    return success.thenAccept(yes -> {
      if (yes) {
        succeeded.add(event);
      }
    });
  }

  /// A repeated entry that is not on disk yet fails.
  private static CompletableFuture<Boolean> acknowledged(
      CompletableFuture<AppendEntriesReplyProto> append) {
    return append.handle((reply, _) -> reply != null && reply.getServerReply().getSuccess());
  }

  private CompletableFuture<Boolean> granted(long term, TermIndex last) {
    return group
        .vote(RIVAL, term, last)
        .thenApply(reply -> {
          if (reply.getServerReply().getSuccess()) {
            voted(term, RIVAL);
          }
          return reply.getServerReply().getSuccess();
        });
  }

  private CompletableFuture<Boolean> stand(Runnable start) {
    return CompletableFuture.supplyAsync(
        () -> {
          start.run();
          Eventually.holds("the election is lost", () -> group.replica.getInfo().isFollower());
          return false;
        },
        Thread::startVirtualThread);
  }

  private void voted(long term, NodeId candidate) {
    NodeId earlier = votes.putIfAbsent(term, candidate);
    if (earlier != null && !earlier.equals(candidate)) {
      violations.add("votes for both " + earlier + " and " + candidate + " in term " + term);
    }
  }

  /// Runs just before a call reaches the log.
  private void check(String call, @Nullable Object argument) {
    if (call.equals("append") && argument instanceof List<?> entries) {
      long term = ((LogEntryProto) entries.getFirst()).getTerm();
      if (term != group.term()) {
        violations.add("an entry of term " + term + " is appended in term " + group.term());
      }
    } else if (argument instanceof RaftStorageMetadata next
        && next.getTerm() < persistedTerm.getAndSet(next.getTerm())) {
      violations.add("the term on disk falls to " + next.getTerm());
    }
  }

  private void verify(String what) throws IOException {
    assertThat(violations).as(what).isEmpty();
    if (succeeded.contains(Event.APPEND)) {
      assertThat(succeeded).as(what).doesNotContain(Event.VOTE, Event.VOTE_IN_LATER_TERM);
    }
    synchronized (group.replica) {
      assertThat(group.log.loadMetadata().getTerm()).as(what).isEqualTo(group.term());
    }
  }

  /// Holds the first call of the log whose name matches.
  private Hold hold(Predicate<String> at) {
    var hold = new Hold();
    holds.add(hold);
    group.beforeLogCall =
        (call, argument) -> {
          if (at.test(call) && hold.reached.complete(call)) {
            hold.released.join();
          }
          check(call, argument);
        };
    return hold;
  }

  private static final class Hold {
    final CompletableFuture<String> reached = new CompletableFuture<>();
    final CompletableFuture<Void> released = new CompletableFuture<>();

    void release() {
      released.complete(null);
    }
  }
}
