package io.halcyon.node.replica.txn;

import static io.halcyon.node.testing.Requests.get;
import static io.halcyon.node.testing.Requests.getStale;
import static io.halcyon.node.testing.Requests.increment;
import static io.halcyon.node.testing.Requests.multiGet;
import static io.halcyon.node.testing.Requests.put;
import static io.halcyon.node.testing.Requests.scan;
import static io.halcyon.node.testing.Transactions.commit;
import static io.halcyon.node.testing.Transactions.commitOnePhase;
import static io.halcyon.node.testing.Transactions.key;
import static io.halcyon.node.testing.Transactions.lock;
import static io.halcyon.node.testing.Transactions.prepare;
import static io.halcyon.node.testing.Transactions.read;
import static io.halcyon.node.testing.Transactions.resolve;
import static io.halcyon.node.testing.Transactions.set;
import static io.halcyon.node.testing.Transactions.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.replica.host.ReplicaInternals;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestShard;
import io.halcyon.node.testing.Transactions;
import io.halcyon.node.testing.TxnAnswer;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.ShardScanRequest;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Write;
import io.halcyon.txnwire.TxnCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Transactions and single operations at one shard's leader.
class ParticipantHostTest {

  @TempDir Path directory;

  @Test
  void aTransactionOfOneShardCommitsAndItsWritesAreSeen() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.write(1, put("a", "0"));
      Response.Ended ended =
          shard
              .transact(1, commitOnePhase(txn("a"), set("a", "1"), set("b", "2")))
              .as(Response.Ended.class);
      assertThat(ended.outcome()).isInstanceOf(TxnOutcome.Committed.class);
      assertThat(shard.read(1, get("a")).value()).isEqualTo("1");
      assertThat(shard.read(1, get("b")).value()).isEqualTo("2");
    }
  }

  @Test
  void theRangeReadsOfAFrameShareOneIterator() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.transact(1, commitOnePhase(txn("a"), set("a1", "1"), set("b1", "2")));
      long before = shard.node(1).store().measurements().iteratorsOpened();

      List<TxnAnswer> answers = new ArrayList<>();
      for (String prefix : List.of("a", "b", "a", "b")) {
        Span span = new Span(Transactions.key(prefix), Transactions.key(prefix + "9"));
        answers.add(shard.ask(1, new Request.Read(null, 0, List.of(span), 10, false, List.of())));
      }
      shard.settle();

      assertThat(answers).allMatch(answer -> answer.as(Response.Rows.class).rows().size() == 1);
      assertThat(shard.node(1).store().measurements().iteratorsOpened() - before).isEqualTo(1);
    }
  }

  @Test
  void aSecondTryOfACommitIsAnsweredAsTheFirst() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      Request commit = commitOnePhase(txn("a"), set("a", "1"));
      Response.Ended first = shard.transact(1, commit).as(Response.Ended.class);
      shard.transact(1, commitOnePhase(txn("a"), set("a", "2"))).as(Response.Ended.class);
      shard.lead(2);
      assertThat(shard.transact(2, commit).as(Response.Ended.class).outcome())
          .isEqualTo(first.outcome());
      assertThat(shard.read(2, get("a")).value()).isEqualTo("2");
    }
  }

  @Test
  void aReadThatMeetsAnIntentIsToldWhoseItIs() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.write(1, put("a", "0"));
      TxnRef txn = txn("elsewhere");
      shard.transact(1, prepare(txn, set("a", "1"))).as(Response.Prepared.class);
      Failure failure = shard.read(1, get("a")).failure();
      assertThat(failure).isInstanceOf(Failure.Blocked.class);
      Response by = TxnCodec.decodeResponse(((Failure.Blocked) failure).by());
      assertThat(((Response.Blocked) by).by().getFirst().txn()).isEqualTo(txn);
      assertThat(shard.read(1, multiGet(0, "a", "b")).failure())
          .isInstanceOf(Failure.Blocked.class);
      assertThat(shard.read(1, scan(0)).failure()).isInstanceOf(Failure.Blocked.class);
      assertThat(shard.read(1, get("b")).value()).isNull();
    }
  }

  @Test
  void aCommitInTwoPhasesIsSeenOnceItIsResolved() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      TxnRef txn = txn("a");
      long at =
          shard
              .transact(1, prepare(txn, set("a", "1"), set("b", "1")))
              .as(Response.Prepared.class)
              .at();
      shard.transact(1, commit(txn, at)).as(Response.Ended.class);
      // The transaction record is on this shard, so the reader needs no push.
      assertThat(shard.read(1, get("a")).value()).isEqualTo("1");
      shard.transact(1, resolve(txn, new TxnOutcome.Committed(at), "a", "b"));
      assertThat(shard.read(1, get("b")).value()).isEqualTo("1");
      assertThat(shard.read(1, scan(0)).result().getShardScan().getItemsCount()).isEqualTo(2);
    }
  }

  @Test
  void theRecordOfAResolvedTransactionGoesByTheWay() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      TxnRef txn = txn("a");
      long at = shard.transact(1, prepare(txn, set("a", "1"))).as(Response.Prepared.class).at();
      shard.transact(1, commit(txn, at));
      shard.transact(1, resolve(txn, new TxnOutcome.Committed(at), "a"));
      TxnAnswer forgotten = shard.transact(1, new Request.Forget(txn));
      assertThat(forgotten.answered()).isFalse();
      shard.write(1, put("b", "1"));
      forgotten.as(Response.Done.class);

      TxnRef last = txn("a");
      long later = shard.transact(1, prepare(last, set("a", "2"))).as(Response.Prepared.class).at();
      shard.transact(1, commit(last, later));
      shard.transact(1, resolve(last, new TxnOutcome.Committed(later), "a"));
      TxnAnswer alone = shard.transact(1, new Request.Forget(last));
      shard.elapse(500);
      alone.as(Response.Done.class);
    }
  }

  @Test
  void aSingleWriteWaitsForALockAndSaysForWhom() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      TxnRef txn = txn("a");
      shard.transact(1, lock(txn, "a")).as(Response.Locked.class);
      OpRequest write = put("a", "1");
      Answer waiting = shard.write(1, write);
      assertThat(waiting.answered()).isFalse();
      shard.elapse(100);
      Failure.Blocked blocked = (Failure.Blocked) waiting.failure();
      Response.Waiting by = (Response.Waiting) TxnCodec.decodeResponse(blocked.by());
      assertThat(by.blockers().getFirst().txn()).isEqualTo(txn);
      Answer again = shard.write(1, write);
      shard.transact(1, new Request.Release(txn));
      assertThat(again.timestamp()).isPositive();
      assertThat(shard.read(1, get("a")).value()).isEqualTo("1");
    }
  }

  @Test
  void aWriteComesAboveWhatATransactionHasRead() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      TxnRef txn = txn("a");
      long ahead = shard.node(1).clock().peek() + (100L << 16);
      Response.Rows rows = shard.transact(1, read(txn, ahead, "a")).as(Response.Rows.class);
      assertThat(rows.readAt()).isEqualTo(ahead);
      assertThat(shard.write(1, put("a", "1")).timestamp()).isGreaterThan(ahead);
    }
  }

  @Test
  void aTransactionComesAboveWhatSingleOperationsHaveReadBefore() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      long readAt = shard.read(1, get("a")).readAt();
      Response.Prepared prepared =
          shard
              .transact(1, new Request.Prepare(txn("z"), List.of(set("a", "1")), 1))
              .as(Response.Prepared.class);
      assertThat(prepared.at()).isGreaterThan(readAt);
    }
  }

  @Test
  void aRepeatedSingleWriteIsAnsweredAlikeByBothWaysOfEvaluation() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      OpRequest plain = increment("n", 5);
      Answer first = shard.write(1, plain);
      shard.transact(1, lock(txn("z"), "z"));
      assertThat(shard.write(1, plain).body()).isEqualTo(first.body());

      OpRequest hosted = increment("n", 5);
      Answer second = shard.write(1, hosted);
      assertThat(second.result().getIncrement().getValue()).isEqualTo(10);
      shard.lead(2);
      assertThat(shard.write(2, hosted).body()).isEqualTo(second.body());
      assertThat(shard.write(2, plain).body()).isEqualTo(first.body());
      assertThat(shard.read(2, get("n")).value()).isEqualTo("10");
    }
  }

  @Test
  void aRefusalOfASingleWriteIsRememberedToo() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.transact(1, commitOnePhase(txn("n"), set("n", "text")));
      OpRequest request = increment("n", 1);
      Failure refusal = shard.write(1, request).failure();
      assertThat(refusal).isInstanceOf(Failure.WrongValue.class);
      shard.write(1, put("n", "1"));
      assertThat(shard.write(1, request).failure()).isEqualTo(refusal);
    }
  }

  @Test
  void theNextLeaderRespectsIntentsFromItsFirstOperationOn() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      TxnRef txn = txn("elsewhere");
      long at = shard.transact(1, prepare(txn, set("a", "1"))).as(Response.Prepared.class).at();
      shard.lead(2);
      Answer write = shard.write(2, put("a", "2"));
      assertThat(write.answered()).isFalse();
      assertThat(shard.read(2, get("a")).failure()).isInstanceOf(Failure.Blocked.class);
      shard.transact(2, resolve(txn, new TxnOutcome.Committed(at), "a"));
      assertThat(write.timestamp()).isGreaterThan(at);
      assertThat(shard.read(2, get("a")).value()).isEqualTo("2");
    }
  }

  @Test
  void theNextLeaderReadsPastNoIntentBeforeItsParticipantHasBegun() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.write(1, put("a", "0"));
      shard.transact(1, prepare(txn("elsewhere"), set("a", "1"))).as(Response.Prepared.class);
      shard.log().elect(shard.node(2).id());
      while (!shard.replica(2).isLeading()) {
        shard.evaluate();
        shard.log().step();
      }
      assertThat(ReplicaInternals.participant(shard.replica(2)).host()).isNull();
      List<Answer> reads =
          List.of(
              shard.begin(2, get("a")), shard.begin(2, multiGet(0, "a")), shard.begin(2, scan(0)));
      shard.log().settle();
      shard.elapse(100);
      assertThat(reads)
          .allSatisfy(read -> assertThat(read.failure()).isInstanceOf(Failure.Blocked.class));
    }
  }

  @Test
  void aFollowerRefersReadersOfIntentsToTheLeader() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.write(1, put("b", "0"));
      shard.transact(1, prepare(txn("elsewhere"), set("a", "1")));
      // Advance past the first term's low-water mark and the closed timestamp lag.
      shard.elapse(1_500);
      shard.read(1, getStale("b", 3_500));
      shard.write(1, put("b", "1"));
      shard.write(1, put("b", "2"));
      assertThat(shard.read(2, getStale("b", 3_500)).value()).isNotNull();
      assertThat(shard.read(2, getStale("a", 3_000)).failure())
          .isInstanceOf(Failure.NotLeader.class);
    }
  }

  @Test
  void nothingAtOrAboveAnIntentIsCalledComplete() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      TxnRef txn = txn("elsewhere");
      long at = shard.transact(1, prepare(txn, set("a", "1"))).as(Response.Prepared.class).at();
      var _ = shard.replica(1).resolvedTimestamp();
      shard.elapse(1_000);
      shard.write(1, put("b", "1"));
      shard.elapse(1_000);
      assertThat(shard.replica(1).resolvedTimestamp()).isPositive().isLessThan(at);
      shard.transact(1, resolve(txn, new TxnOutcome.Committed(at), "a"));
      shard.elapse(1_000);
      assertThat(shard.replica(1).resolvedTimestamp()).isGreaterThan(at);
    }
  }

  @Test
  void writesOfOneKeyThatWaitForAnEntryShareTheNext() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.elapse(2_000); // The first tick commits an entry of its own.
      long before = shard.replica(1).store().appliedIndex();
      List<Answer> answers = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        answers.add(shard.submit(1, Requests.increment("n", 1)));
        shard.evaluate();
      }
      shard.elapse(100);

      assertThat(answers.stream().map(answer -> answer.result().getIncrement().getValue()))
          .containsExactlyElementsOf(LongStream.rangeClosed(1, 100).boxed().toList());
      assertThat(shard.replica(1).store().appliedIndex() - before).isEqualTo(2);
    }
  }

  @Test
  void writesThatQueuedForALockShareAnEntryAfterIt() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      TxnRef holder = txn("n");
      shard.transact(1, lock(holder, "n"));
      List<OpRequest> requests =
          Stream.generate(() -> Requests.increment("n", 1)).limit(100).toList();
      // The queue of a lock is ordered by age, not by arrival.
      List<Answer> answers =
          requests.reversed().stream().map(each -> shard.write(1, each)).toList();
      long before = shard.replica(1).store().appliedIndex();

      shard.ask(1, commitOnePhase(holder, set("n", "1000")));
      shard.elapse(100);

      assertThat(answers.stream().map(answer -> answer.result().getIncrement().getValue()))
          .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1001, 1100).boxed().toList());
      assertThat(shard.replica(1).store().appliedIndex() - before).isEqualTo(2);
    }
  }

  @Test
  void operationsWithLargeResultsAreEvaluatedAFewAtATime() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      shard.write(1, put("a", "v".repeat(1 << 20)));
      List<Answer> answers = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        var gets = List.of(Requests.reading("a"));
        answers.add(
            shard.submit(1, Requests.conditional(Requests.id(), List.of(), gets, List.of())));
      }
      shard.evaluate();
      long evaluated = shard.node(1).clock().peek();
      shard.pass(10);
      shard.elapse(100);

      assertThat(answers.stream().map(answer -> answer.result().getConditional().getTimestamp()))
          .filteredOn(at -> at <= evaluated)
          .hasSize(16);
    }
  }

  @Test
  void batchesThatNameTheirKeysInOppositeOrdersDoNotDeadlock() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      TxnRef holder = txn("b");
      shard.transact(1, lock(holder, "b"));
      Answer one =
          shard.write(1, Requests.batch(Requests.write("b", "1"), Requests.write("a", "1")));
      Answer other =
          shard.write(1, Requests.batch(Requests.write("a", "2"), Requests.write("b", "2")));

      shard.transact(1, new Request.Release(holder));

      assertThat(List.of(one, other)).allMatch(Answer::succeeded);
    }
  }

  @Test
  void aScanThatEndsBeforeItsStartIsEmpty() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      shard.write(1, put("b", "1"));
      var inverted =
          ShardScanRequest.newBuilder().setStart(Requests.stored("c")).setEnd(Requests.stored("a"));
      OpRequest scan = Requests.readCall(Call.newBuilder().setShardScan(inverted).build());
      assertThat(shard.read(1, scan).result().getShardScan().getItemsList()).isEmpty();
      shard.pass(5_000); // Past the bound, so that the read waits in the participant.
      assertThat(shard.read(1, scan).result().getShardScan().getItemsList()).isEmpty();
    }
  }

  @Test
  void aGetBesideALockNeedsNoRunAndLaterWritesGoAboveIt() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.write(1, put("a", "0"));
      shard.elapse(2_000);
      shard.write(1, put("b", "0"));
      TxnRef txn = txn("a");
      long snapshot = shard.transact(1, lock(txn, "a")).as(Response.Locked.class).at();
      shard.pass(10);

      Answer read = shard.begin(1, get("a"));

      assertThat(read.value()).isEqualTo("0");
      Request prepare = new Request.Prepare(txn, List.of(set("a", "1")), snapshot);
      assertThat(shard.transact(1, prepare).as(Response.Prepared.class).at())
          .isGreaterThan(read.readAt());
    }
  }

  @Test
  void callsOfATermThatEndsAreAnswered() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.transact(1, lock(txn("a"), "a"));
      TxnAnswer waiting = shard.ask(1, lock(txn("a"), "a"));
      Answer write = shard.submit(1, put("a", "1"));
      shard.evaluate();
      shard.lead(2);
      assertThat(waiting.failure()).isInstanceOf(Failure.NotLeader.class);
      assertThat(write.failure()).isInstanceOf(Failure.Ambiguous.class);
    }
  }

  @Test
  void anAnswerWaitsForTheFloor() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.node(3).silent(true);
      TxnAnswer held = shard.transact(1, commitOnePhase(txn("a"), set("a", "1")));
      assertThat(held.answered()).isFalse();
      shard.node(3).silent(false);
      shard.elapse(30);
      assertThat(held.as(Response.Ended.class).outcome()).isInstanceOf(TxnOutcome.Committed.class);
    }
  }

  @Test
  void badRequestsAreRefused() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      Answer garbage = new Answer();
      OpRequest request =
          Requests.request(io.halcyon.core.wire.OpKind.TXN_CALL, new byte[] {1, 2, 3});
      shard.replica(1).transact(request, garbage);
      assertThat(garbage.failure()).isInstanceOf(Failure.Invalid.class);
      long far = shard.node(1).clock().peek() + (1L << 40);
      assertThat(shard.transact(1, read(txn("a"), far, "a")).failure())
          .isInstanceOf(Failure.ClockSkew.class);
      RequestId old = new RequestId(1, 1, 1);
      assertThat(shard.transact(1, commitOnePhase(txn("a", old), set("a", "1"))).answered())
          .isTrue();
    }
  }

  private static Request prepareMany(TxnRef txn, String prefix) {
    return prepare(
        txn, IntStream.range(0, 1_000).mapToObj(i -> set(prefix + i, "1")).toArray(Write[]::new));
  }

  /// The test nodes have memory for 2,000 locks.
  @Test
  void whoWantsMoreKeysThanThereIsRoomForIsRefusedAndOthersGoOn() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      TxnRef large = txn("elsewhere");
      shard.transact(1, prepareMany(large, "a")).as(Response.Prepared.class);
      List<String> prefixes = List.of("b", "c", "d", "e");
      prefixes.forEach(prefix ->
          shard.transact(1, prepareMany(txn(prefix), prefix)).as(Response.Prepared.class));
      assertThat(shard.transact(1, prepareMany(large, "f")).failure())
          .isInstanceOf(Failure.TxnTooLarge.class);
      shard.transact(1, prepare(txn("z"), set("z", "1"))).as(Response.Prepared.class);

      // An intent blocks other transactions even without its in-memory lock.
      Request nowait =
          new Request.Lock(
              txn("a7"), List.of(key("a7")), LockMode.SHARED, Request.WaitPolicy.NOWAIT, 0);
      shard.transact(1, nowait).as(Response.LockRefused.class);

      String[] keys = IntStream.range(0, 1_000).mapToObj(i -> "a" + i).toArray(String[]::new);
      shard
          .transact(1, resolve(large, new TxnOutcome.Aborted(TxnOutcome.Cause.COORDINATOR), keys))
          .as(Response.Done.class);
      shard.transact(1, prepareMany(txn("other"), "a")).as(Response.Prepared.class);
    }
  }
}
