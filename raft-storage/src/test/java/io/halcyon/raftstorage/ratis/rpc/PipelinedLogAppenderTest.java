package io.halcyon.raftstorage.ratis.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The replica leads, and the test plays a follower that gets the first entry of the term.
@Timeout(120)
class PipelinedLogAppenderTest {
  private static final NodeId FOLLOWER = ScriptedGroup.RIVAL;
  private static final long FIRST_INDEX = 1;

  private record Request(
      AppendEntriesRequestProto append, CompletableFuture<AppendEntriesReplyProto> reply) {
    void answer(AppendResult result, long matchIndex) {
      reply.complete(
          AppendEntriesReplyProto.newBuilder()
              .setTerm(append.getLeaderTerm())
              .setResult(result)
              .setMatchIndex(matchIndex)
              .setNextIndex(matchIndex + 1)
              .setFollowerCommit(matchIndex)
              .build());
    }
  }

  private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
  private ScriptedGroup group;
  private LogAppender appender;
  private Request firstHeartbeat;
  private Request firstEntry;

  @BeforeEach
  @Timeout(120)
  void lead(@TempDir Path directory) throws Exception {
    group = new ScriptedGroup(directory);
    group.onAppend(
        FOLLOWER,
        append -> {
          var request = new Request(append, new CompletableFuture<>());
          requests.add(request);
          return request.reply();
        });
    group.lead();
    firstHeartbeat = requests.take();
    do {
      firstEntry = requests.take();
    } while (firstEntry.append().getEntriesCount() == 0);
    appender = appender();
  }

  @AfterEach
  void stop() throws IOException {
    group.close();
  }

  @Test
  void aRejectionThatAnAcknowledgementHasOvertakenDoesNotUndoIt() {
    assertThat(firstHeartbeat.append().hasPreviousLog()).isTrue();
    acknowledge();
    reject(firstHeartbeat);
    assertThat(appender.getFollower().getMatchIndex()).isEqualTo(FIRST_INDEX);
  }

  @Test
  void aFollowerThatHasLostAnAcknowledgedEntryGetsItAgain() throws Exception {
    acknowledge();
    reject(heartbeat());
    assertThat(appender.getFollower().getMatchIndex()).isEqualTo(RaftLog.INVALID_LOG_INDEX);
    Eventually.holds(
        "the entry is sent again",
        () -> requests.stream().anyMatch(request -> request.append().getEntriesCount() > 0));
  }

  private void acknowledge() {
    firstEntry.answer(AppendResult.SUCCESS, FIRST_INDEX);
    Eventually.holds(
        "the acknowledgement", () -> appender.getFollower().getMatchIndex() == FIRST_INDEX);
  }

  /// Answers as a follower with an empty log, and waits until the leader has handled that.
  private void reject(Request request) {
    request.answer(AppendResult.INCONSISTENCY, RaftLog.INVALID_LOG_INDEX);
    Eventually.holds("the rejection", () -> group.counters.inconsistencies.sum() > 0);
  }

  /// Returns a heartbeat that is sent from now on, and that follows the first entry.
  private Request heartbeat() throws InterruptedException {
    long firstCall = appender.getCallId();
    appender.triggerHeartbeat();
    while (true) {
      Request request = requests.take();
      if (request.append().getServerRequest().getCallId() >= firstCall) {
        assertThat(request.append().hasPreviousLog()).isTrue();
        return request;
      }
    }
  }

  private LogAppender appender() throws ReflectiveOperationException {
    Object role = ScriptedGroup.field(group.replica, "role").get(group.replica);
    var leaderState = role.getClass().getDeclaredMethod("getLeaderState");
    leaderState.setAccessible(true);
    Object leader = ((Optional<?>) leaderState.invoke(role)).orElseThrow();
    for (Object sender : (Iterable<?>) ScriptedGroup.field(leader, "senders").get(leader)) {
      if (sender instanceof PipelinedLogAppender found && found.follower().equals(FOLLOWER)) {
        return found;
      }
    }
    throw new AssertionError("no appender for " + FOLLOWER);
  }
}
