package io.halcyon.txn.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.fake.FakeShard;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Batched prepares and their resolution. A batch here holds the even rows of a range.
class IntentBatchTest {
  private static final TxnRef LARGE = txn(1);
  private static final TxnRef OTHER = txn(2);
  private static final Value VALUE = new Value(new byte[] {1}, 0);
  private static final TxnOutcome ABORTED = new TxnOutcome.Aborted(TxnOutcome.Cause.COORDINATOR);

  private final FakeShard shard = new FakeShard();

  private static TxnRef txn(int number) {
    return new TxnRef(new TxnId(new RequestId(number, 0, 20_000 + number), 1, 0), Key.of("anchor"));
  }

  private static Key row(int number) {
    return Key.of("table/" + (100_000 + number));
  }

  private static List<Write> evenRows(int from, int to) {
    return IntStream.range(from / 2, to / 2)
        .mapToObj(half -> new Write(row(2 * half), VALUE, Write.BLIND))
        .toList();
  }

  private static Request.Prepare batch(int from, int to) {
    return new Request.Prepare(LARGE, evenRows(from, to), 1, true);
  }

  private static Request.Lock lock(int row) {
    return new Request.Lock(OTHER, List.of(row(row)), LockMode.EXCLUSIVE, WaitPolicy.WAIT, 0);
  }

  private static Request.Read read(Span span, long at) {
    return new Request.Read(null, at, List.of(span), 10, false, List.of());
  }

  private long prepare(Request.Prepare prepare) {
    return ((Response.Prepared) Objects.requireNonNull(shard.answer(prepare))).at();
  }

  private TxnOutcome.Committed prepareThree() {
    prepare(batch(0, 2000));
    prepare(batch(2000, 4000));
    prepare(batch(4000, 6000));
    return new TxnOutcome.Committed(shard.now());
  }

  @Test
  void aPrepareIsOneChangeAndHoldsNoLocks() {
    shard.hold();
    shard.ask(batch(0, 2000));

    assertThat(shard.changesInFlight()).singleElement().isInstanceOf(Change.PutBatch.class);
    assertThat(shard.participant().lockBytes()).isZero();
    shard.land();
    assertThat(shard.participant().intents().bytes()).isLessThan(1000);
    assertThat(shard.participant().intents().holders())
        .singleElement()
        .extracting(IntentHolder::intents)
        .isEqualTo(1000L);
  }

  @Test
  void aBatchIsPreparedAboveEveryReadOfItsKeys() {
    long readAt = shard.now();
    shard.ask(read(Span.point(row(1000)), readAt));

    assertThat(prepare(batch(0, 2000))).isGreaterThan(readAt);
  }

  @Test
  void aRepeatedPrepareStoresOnlyTheMissingKeys() {
    prepare(batch(0, 2000));
    prepare(batch(0, 2000));
    prepare(batch(1000, 3000));

    assertThat(shard.state().batches()).extracting(BatchHeader::count).containsExactly(1000, 500);
    assertThat(shard.participant().lockBytes()).isZero();
  }

  @Test
  void onlyTheKeysOfABatchAreBlocked() {
    long at = prepare(batch(0, 2000));

    assertThat(shard.answer(read(Span.point(row(7)), at))).isInstanceOf(Response.Rows.class);
    assertThat(shard.answer(read(Span.point(row(8)), at))).isInstanceOf(Response.Blocked.class);
    assertThat(shard.answer(lock(7))).isInstanceOf(Response.Locked.class);
    assertThat(shard.answer(lock(8))).isNull();
  }

  @Test
  void aBatchInFlightBlocksItsKeysAndIsNotBlockedByTheirWaiters() {
    shard.hold();
    shard.ask(batch(0, 2000));
    long scan = shard.ask(read(new Span(row(7), row(9)), shard.now()));
    long member = shard.ask(lock(8));

    assertThat(shard.answer(scan)).isNull();
    assertThat(shard.answer(lock(7))).isInstanceOf(Response.Locked.class);
    shard.land();
    assertThat(shard.answer(scan)).isInstanceOf(Response.Blocked.class);
    assertThat(shard.answer(batch(0, 2000))).isInstanceOf(Response.Prepared.class);
    assertThat(shard.answer(member)).isNull();

    shard.ask(new Request.ResolveAll(LARGE, ABORTED));
    assertThat(shard.answer(member)).isInstanceOf(Response.Locked.class);
  }

  @Test
  void aBatchWaitsForTheLockOfOneOfItsKeys() {
    shard.ask(lock(8));
    long prepare = shard.ask(batch(0, 2000));
    assertThat(shard.answer(prepare)).isNull();

    shard.ask(new Request.Release(OTHER));

    assertThat(shard.answer(prepare)).isInstanceOf(Response.Prepared.class);
    assertThat(shard.participant().lockBytes()).isZero();
  }

  @Test
  void oneRequestResolvesAllBatchesAfterALeaderChange() {
    TxnOutcome.Committed committed = prepareThree();
    shard.elect();
    shard.hold();
    long resolve = shard.ask(new Request.ResolveAll(LARGE, committed));

    assertThat(shard.participant().intents().earliest()).isLessThanOrEqualTo(committed.at());
    assertThat(shard.changesInFlight())
        .hasExactlyElementsOfTypes(
            Change.RememberEnded.class,
            Change.ResolveBatch.class,
            Change.ResolveBatch.class,
            Change.ResolveBatch.class);
    assertThat(shard.answer(resolve)).isNull();
    shard.land();
    assertThat(shard.answer(resolve)).isInstanceOf(Response.Done.class);
    assertThat(shard.state().batches()).isEmpty();
    assertThat(shard.state().newest(row(5998)).timestamp()).isEqualTo(committed.at());
    assertThat(shard.participant().intents().isEmpty()).isTrue();
  }

  /// Prepares 18,000 keys, and holds the first entry of their resolution for 100 ms.
  private void beginLongResolution() {
    for (int from = 0; from < 36_000; from += 12_000) {
      prepare(batch(from, from + 12_000));
    }
    TxnOutcome committed = new TxnOutcome.Committed(shard.now());
    shard.hold();
    shard.ask(new Request.ResolveAll(LARGE, committed));
    shard.pass(100);
  }

  @Test
  void aLargePrepareIsOneEntryOfSmallBatches() {
    shard.hold();
    shard.ask(batch(0, 11_000));

    assertThat(shard.inFlight()).isOne();
    shard.land();
    assertThat(shard.state().batches())
        .hasSize(6)
        .allSatisfy(batch -> assertThat(batch.count()).isBetween(900, 1_000));
  }

  @Test
  void aResolutionHasOneBoundedEntryInFlightAndDoesNotRestWithoutReaders() {
    beginLongResolution();

    assertThat(shard.inFlight()).isOne();
    assertThat(shard.changesInFlight())
        .filteredOn(Change.ResolveBatch.class::isInstance)
        .hasSize(6);
    shard.land();
    assertThat(shard.state().intentCount()).isZero();
  }

  @Test
  void anEntryResolvesFewerBatchesOfLargeValues() {
    Value large = new Value(new byte[400_000], 0);
    for (int row = 0; row < 6; row++) {
      prepare(
          new Request.Prepare(LARGE, List.of(new Write(row(row), large, Write.BLIND)), 1, true));
    }
    shard.hold();
    shard.ask(new Request.ResolveAll(LARGE, ABORTED));

    assertThat(shard.changesInFlight())
        .filteredOn(Change.ResolveBatch.class::isInstance)
        .hasSize(2);
  }

  @Test
  void aResolutionRestsAsLongAsItWorkedWhileTheShardHasReaders() {
    beginLongResolution();
    shard.ask(read(Span.point(row(1)), 0));
    shard.land();

    shard.pass(90);
    assertThat(shard.state().intentCount()).isEqualTo(12_000);
    assertThat(shard.participant().needsTicks()).isTrue();
    shard.pass(10);
    assertThat(shard.state().intentCount()).isZero();
    assertThat(shard.participant().needsTicks()).isFalse();
  }

  @Test
  void aCallThatNeedsABatchDoesNotWaitForTheRest() {
    beginLongResolution();
    shard.ask(read(Span.point(row(1)), 0));
    shard.land();

    assertThat(shard.answer(lock(30_000))).isInstanceOf(Response.Locked.class);
    assertThat(shard.state().intentCount()).isEqualTo(11_000);
  }

  @Test
  void aResolutionReleasesTheAttemptsOtherLocksAtOnce() {
    shard.ask(new Request.Lock(LARGE, List.of(row(7)), LockMode.EXCLUSIVE, WaitPolicy.WAIT, 0));
    long waiter = shard.ask(lock(7));
    shard.hold();

    shard.ask(new Request.ResolveAll(LARGE, ABORTED));

    assertThat(shard.answer(waiter)).isInstanceOf(Response.Locked.class);
  }

  @Test
  void aLongResolutionReportsProgressAndContinues() {
    TxnOutcome committed = prepareThree();
    shard.hold();
    long resolve = shard.ask(new Request.ResolveAll(LARGE, committed));

    shard.pass(FakeShard.CONFIG.heartbeatTimeoutMillis() / 2);

    assertThat(shard.answer(resolve)).isInstanceOf(Response.Resolving.class);
    shard.land();
    assertThat(shard.state().intentCount()).isZero();
  }

  @Test
  void aPrepareInFlightIsResolvedAndALaterOneIsRefused() {
    shard.hold();
    shard.ask(batch(0, 2000));
    long resolve = shard.ask(new Request.ResolveAll(LARGE, ABORTED));
    assertThat(shard.answer(batch(2000, 4000))).isEqualTo(new Response.Ended(LARGE, ABORTED, null));
    shard.land();
    assertThat(shard.answer(resolve)).isInstanceOf(Response.Done.class);

    shard.elect();

    assertThat(shard.answer(batch(0, 2000))).isEqualTo(new Response.Ended(LARGE, ABORTED, null));
    assertThat(shard.state().intentCount()).isZero();
  }

  @Test
  void theBatchThatACallNeedsIsResolvedFirst() {
    TxnOutcome committed = prepareThree();
    shard.hold();

    long resolve = shard.ask(new Request.Resolve(LARGE, List.of(row(5000)), committed, false));

    assertThat(shard.changesInFlight())
        .last()
        .isInstanceOfSatisfying(
            Change.ResolveBatch.class,
            change -> assertThat(change.batch().first()).isEqualTo(row(4000)));
    shard.land();
    assertThat(shard.answer(resolve)).isInstanceOf(Response.Done.class);
    assertThat(shard.state().intentCount()).isZero();
    assertThat(shard.state().resolved(LARGE.id(), row(5000))).isNull();
  }

  @Test
  void theOutcomeThatASweeperReportsStartsTheResolution() {
    prepareThree();

    assertThat(shard.participant().intents().decided(LARGE.id(), ABORTED)).isTrue();
    shard.pass(1);

    assertThat(shard.state().intentCount()).isZero();
    assertThat(shard.state().ended(LARGE.id())).isEqualTo(ABORTED);
  }

  @Test
  void aBatchedPrepareSeesAWriteThatCommittedWhileItWaited() {
    long basis = shard.now();
    TxnOutcome committed = new TxnOutcome.Committed(Math.max(prepare(batch(0, 2000)), shard.now()));
    shard.hold();
    shard.ask(new Request.ResolveAll(LARGE, committed));
    List<Write> stale =
        evenRows(0, 2000).stream().map(write -> new Write(write.key(), null, basis)).toList();
    long prepare = shard.ask(new Request.Prepare(OTHER, stale, 1, true));

    shard.land();

    assertThat(shard.answer(prepare))
        .isInstanceOfSatisfying(
            Response.WriteConflict.class, conflict -> assertThat(conflict.undecided()).isFalse());
  }

  @Test
  void aShardThatAvoidsBatchesTakesThemOnlyFromAttemptsThatHaveSome() {
    prepare(batch(0, 2000));
    shard.participant().avoidBatches(true);
    prepare(batch(2000, 4000));
    long at = prepare(new Request.Prepare(OTHER, evenRows(4000, 10_000), 1, true));
    assertThat(shard.state().batches()).extracting(BatchHeader::txn).containsExactly(LARGE, LARGE);

    Response done = shard.answer(new Request.ResolveAll(OTHER, new TxnOutcome.Committed(at)));

    assertThat(done).isInstanceOf(Response.Done.class);
    assertThat(shard.state().intentCount()).isEqualTo(2000);
  }

  @Test
  void unbatchedIntentsBeyondTheIndexLimitStillBlockAndAreResolved() {
    shard.state().limit(new PageLimits(256, 30, 50, 1_000, 6_000));
    shard.elect();
    shard.participant().avoidBatches(true);
    long at = Math.max(prepare(batch(0, 2000)), prepare(batch(2000, 4000)));

    assertThat(shard.participant().intents().bytes()).isLessThan(10_000);
    assertThat(shard.participant().intents().earliest()).isLessThanOrEqualTo(at);
    assertThat(shard.answer(read(Span.point(row(3998)), at))).isInstanceOf(Response.Blocked.class);
    Response done = shard.answer(new Request.ResolveAll(LARGE, new TxnOutcome.Committed(at)));

    assertThat(done).isInstanceOf(Response.Done.class);
    assertThat(shard.state().intentCount()).isZero();
    assertThat(shard.participant().intents().isEmpty()).isTrue();
  }

  @Test
  void batchesOfTwoTablesDoNotHoldBackATableBetweenThem() {
    List<Write> writes =
        List.of(
            new Write(Key.of("a-table/1"), VALUE, Write.BLIND),
            new Write(Key.of("c-table/1"), VALUE, Write.BLIND));
    long at = prepare(new Request.Prepare(LARGE, writes, 1, true));
    IntentIndex index = shard.participant().intents();

    assertThat(index.earliest(List.of(new Span(Key.of("b"), Key.of("c")))))
        .isEqualTo(Long.MAX_VALUE);
    assertThat(index.earliest(List.of(new Span(Key.of("c"), Key.of("d"))))).isEqualTo(at);
  }
}
