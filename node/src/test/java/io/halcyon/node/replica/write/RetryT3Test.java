package io.halcyon.node.replica.write;

import static io.halcyon.node.testing.Requests.delete;
import static io.halcyon.node.testing.Requests.get;
import static io.halcyon.node.testing.Requests.increment;
import static io.halcyon.node.testing.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.core.wire.OpBodyCodec;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.replica.host.ReplicaInternals;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestShard;
import io.halcyon.node.testing.Transactions;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.rpc.Failures;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Value;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Invariant T3: at most one effect per request id, and one answer.
class RetryT3Test {
  private static final long WINDOW = ReplicaConfig.DEFAULT.retryWindow().toMillis();

  @TempDir Path directory;

  @Test
  void aRetryWhileTheFirstTryIsInFlightSharesItsAnswer() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      OpRequest request = increment("n", 5);
      Answer first = shard.submit(1, request);
      shard.evaluate();
      Answer retry = shard.submit(1, request);
      shard.evaluate();
      assertThat(retry.answered()).isFalse();
      shard.settle();
      assertThat(first.result().getIncrement().getValue()).isEqualTo(5);
      assertThat(retry.body()).isEqualTo(first.body());
      assertThat(shard.read(1, get("n")).value()).isEqualTo("5");
    }
  }

  private static OpRequest bound(String role, OpRequest write) {
    RequestFingerprint fingerprint =
        RequestFingerprint.of(
            RequestFingerprint.role(role), RequestFingerprint.Kind.CALL, write.body());
    return Requests.request(
        OpKind.BOUND_WRITE,
        OpBodyCodec.bound(fingerprint, write.kind(), write.body(), 0, write.bodyLength()));
  }

  @Test
  void onlyARetryIsAnsweredInFlightAndAtTheNextLeader() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      RequestId id = Requests.id();
      OpRequest request = bound("ann", increment("n", 5, id));
      OpRequest otherRole = bound("bob", increment("n", 5, id));
      OpRequest otherRequest = bound("ann", increment("n", 6, id));
      Answer first = shard.submit(1, request);
      shard.evaluate();
      for (int leader = 1; leader <= 2; leader++) {
        Answer ofRole = shard.submit(leader, otherRole);
        Answer ofRequest = shard.submit(leader, otherRequest);
        Answer retry = shard.write(leader, request);
        assertThat(ofRole.failure().message()).contains("by another role");
        assertThat(ofRequest.failure().message()).contains("for another request");
        assertThat(retry.body()).isEqualTo(first.body());
        shard.lead(leader + 1);
      }
      assertThat(shard.read(3, get("n")).value()).isEqualTo("5");
    }
  }

  @Test
  void aRetryIsAnsweredAcrossTheUpgradeThatBindsIds() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      OpRequest before = increment("n", 5);
      assertThat(shard.write(1, before).body())
          .isEqualTo(shard.write(1, bound("ann", before)).body());
      OpRequest after = increment("n", 1);
      assertThat(shard.write(1, bound("ann", after)).body())
          .isEqualTo(shard.write(1, after).body());
      assertThat(shard.read(1, get("n")).value()).isEqualTo("6");
    }
  }

  @Test
  void anOutcomeWithoutABindingDoesNotAnswerAnotherKindOfWrite() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      RequestId id = Requests.id();
      shard.submit(1, increment("n", 5, id));
      Answer inFlight = shard.write(1, put("n", "7", 0, id));
      assertThat(
              List.of(
                  inFlight, shard.write(1, put("n", "7", 0, id)), shard.write(1, delete("n", id))))
          .extracting(Answer::failure)
          .containsOnly(RequestFingerprint.usedForAnotherRequest());
      assertThat(shard.read(1, get("n")).value()).isEqualTo("5");
    }
  }

  @Test
  void aRetryInTheSameFrameSharesItsAnswer() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      OpRequest request = increment("n", 5);
      Answer first = shard.submit(1, request);
      Answer retry = shard.submit(1, request);
      shard.settle();
      assertThat(retry.body()).isEqualTo(first.body());
      assertThat(shard.read(1, get("n")).value()).isEqualTo("5");
    }
  }

  @Test
  void aRetryAfterTheAnswerGetsTheSameOne() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      RequestId id = Requests.id();
      Answer first = shard.write(1, put("a", "1", 0, id));
      shard.write(1, put("a", "2"));
      assertThat(shard.write(1, put("a", "1", 0, id)).body()).isEqualTo(first.body());
      assertThat(shard.read(1, get("a")).value()).isEqualTo("2");

      RequestId other = Requests.id();
      Answer deleted = shard.write(1, delete("a", other));
      assertThat(deleted.existed()).isTrue();
      assertThat(shard.write(1, delete("a", other)).body()).isEqualTo(deleted.body());
    }
  }

  @Test
  void aRetryAtTheNextLeaderGetsTheFirstAnswer() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      OpRequest request = increment("n", 5);
      Answer first = shard.write(1, request);
      shard.lead(2);
      assertThat(shard.write(2, request).body()).isEqualTo(first.body());
      assertThat(shard.read(2, get("n")).value()).isEqualTo("5");
    }
  }

  @Test
  void aRetryThatRacesWithItsFirstTryHasOneEffect() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      OpRequest request = increment("n", 5);
      Answer first = shard.submit(1, request);
      shard.evaluate();
      // The entry reaches a follower, and its leader is deposed.
      while (shard.node(2).log().status().progress().lastIndex()
          < shard.node(1).log().status().progress().lastIndex()) {
        assertThat(shard.log().step()).isTrue();
      }
      shard.partition(1);
      shard.lead(2);
      Answer retry = shard.write(2, request);
      assertThat(retry.result().getIncrement().getValue()).isEqualTo(5);
      assertThat(shard.read(2, get("n")).value()).isEqualTo("5");
      shard.heal();
      assertThat(first.body()).isEqualTo(retry.body());
    }
  }

  @Test
  void aRefusalIsRememberedToo() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.write(1, put("n", "text"));
      OpRequest request = increment("n", 1);
      Failure refusal = shard.write(1, request).failure();
      assertThat(refusal).isInstanceOf(Failure.WrongValue.class);
      shard.write(1, put("n", "1"));
      shard.lead(3);
      assertThat(shard.write(3, request).failure()).isEqualTo(refusal);
      assertThat(shard.read(3, get("n")).value()).isEqualTo("1");
    }
  }

  @Test
  void idsOutsideTheRetryWindowAreRefused() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      RequestId old = new RequestId(1, 1, FakeClock.START_MILLIS - WINDOW - 1);
      RequestId ancient = new RequestId(1, 1, -5);
      RequestId ahead = new RequestId(1, 1, FakeClock.START_MILLIS + WINDOW + 1_000);
      assertThat(shard.write(1, put("a", "1", 0, old)).failure())
          .isInstanceOf(Failure.RetryWindowPassed.class);
      assertThat(shard.write(1, put("a", "1", 0, ancient)).failure())
          .isInstanceOf(Failure.RetryWindowPassed.class);
      assertThat(shard.write(1, put("a", "1", 0, ahead)).failure())
          .isInstanceOf(Failure.Invalid.class);
      assertThat(shard.read(1, get("a")).value()).isNull();
    }
  }

  @Test
  void aRetryAfterTheWindowIsRefusedAndNotEvaluatedAnew() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      OpRequest request = increment("n", 5);
      shard.write(1, request);
      shard.pass(WINDOW + 1);
      assertThat(shard.write(1, request).failure()).isInstanceOf(Failure.RetryWindowPassed.class);
      assertThat(shard.read(1, get("n")).value()).isEqualTo("5");
    }
  }

  @Test
  void anOutcomeOutlivesTheCollectionOfGarbage() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      OpRequest request = increment("n", 5);
      Answer first = shard.write(1, request);
      shard.pass(WINDOW - 1_000);
      long now = shard.node(1).time().millis();
      shard.node(1).store().gc().collectGarbage(0, now - 2 * WINDOW);
      assertThat(shard.write(1, request).body()).isEqualTo(first.body());
    }
  }

  @Test
  void aRetryWhoseFirstTryIsUncertainIsNotEvaluatedInTheSameTerm() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      OpRequest request = increment("n", 5);
      LeaderState term = ReplicaInternals.role(shard.replica(1)).leader();
      shard.node(1).loseOutcomes(true);
      Answer first = shard.submit(1, request);
      shard.evaluate();
      assertThat(first.failure()).isInstanceOf(Failure.Ambiguous.class);
      assertThat(ReplicaInternals.role(shard.replica(1)).leader()).isNull();
      assertThat(shard.replica(1).hasAbandonedTerm()).isTrue();
      // A turn that began before the failure still has the old term.
      ReplicaInternals.role(shard.replica(1)).setLeaderState(term);
      Answer retry = shard.submit(1, request);
      shard.evaluate();
      assertThat(retry.answered()).isFalse();

      ReplicaInternals.role(shard.replica(1)).setLeaderState(null);
      shard.replica(1).startEvaluation();
      shard.node(1).loseOutcomes(false);
      shard.settle();
      assertThat(retry.failure()).isInstanceOf(Failure.NotLeader.class);
      shard.lead(1);
      assertThat(shard.write(1, request).result().getIncrement().getValue()).isEqualTo(5);
      assertThat(shard.read(1, get("n")).value()).isEqualTo("5");
    }
  }

  @Test
  void aReadDoesNotPassAWriteWhoseOutcomeIsUncertain() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.node(1).loseOutcomes(true);
      shard.submit(1, put("a", "1"));
      Answer read = shard.begin(1, get("a"));
      shard.evaluate();
      shard.node(1).loseOutcomes(false);
      shard.settle();
      assertThat(read.value()).isNull();
      assertThat(shard.read(1, get("a")).failure()).isInstanceOf(Failure.NotLeader.class);
      shard.lead(1);
      assertThat(shard.read(1, get("a")).value()).isEqualTo("1");
    }
  }

  /// Its keys lay on several shards then, and have moved together since.
  @Test
  void aConditionalThatARouterHasRunIsAnsweredAsItWas() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      var id = Requests.id();
      var told = OneShotResponse.newBuilder().setSucceeded(true);
      told.addResultsBuilder().setHeld(true);
      told.addResultsBuilder().getOperationBuilder();
      commit(shard, id, 0, told.build().toByteString());
      var retry =
          Requests.conditional(
              id,
              List.of(Requests.exists("a", false)),
              List.of(Requests.operation(Requests.write("a", "1"))),
              List.of());

      var amongTransactions = shard.write(1, retry).result().getConditional();
      shard.lead(2);
      var plainly = shard.write(2, retry).result().getConditional();

      assertThat(plainly).isEqualTo(amongTransactions);
      assertThat(plainly.getSucceeded()).isTrue();
      assertThat(plainly.getResultsCount()).isEqualTo(1);
      assertThat(plainly.getTimestamp()).isPositive();
    }
  }

  @Test
  void theIdOfATransactionIsRefusedAndStopsNoReplica() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      var id = Requests.id();
      shard.transact(
          1, Transactions.commitOnePhase(Transactions.txn("a", id), Transactions.set("a", "1")));
      shard.lead(2);

      Answer reused = shard.write(2, Requests.put("a", "2", 0, id));

      assertThat(shard.node(2).failures()).isEmpty();
      assertThat(reused.failure()).isInstanceOf(Failure.Invalid.class);
    }
  }

  @Test
  void theAnswerOfATransactionDoesNotPassForAFailureOfTheNode() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      var id = Requests.id();
      commit(
          shard, id, 1, Failures.detail(new Failure.Blocked("forged", new byte[0])).toByteString());

      assertThat(shard.write(1, put("a", "2", 0, id)).failure())
          .isInstanceOf(Failure.Invalid.class);
    }
  }

  /// Commits a transaction whose answer has the layout of a single operation's.
  private static void commit(TestShard shard, RequestId id, int kind, ByteString body) {
    var answer =
        new Value(ByteString.copyFrom(new byte[] {(byte) kind}).concat(body).toByteArray(), 0);
    var writes = List.of(Transactions.set("a", "1"));
    shard.transact(
        1,
        new Request.CommitOnePhase(
            Transactions.txn("a", id), writes, List.of(), 0, true, answer, List.of()));
  }
}
