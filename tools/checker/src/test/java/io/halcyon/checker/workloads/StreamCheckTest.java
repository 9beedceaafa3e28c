package io.halcyon.checker.workloads;

import static io.halcyon.checker.workloads.StreamCheck.ABSENT;
import static io.halcyon.checker.workloads.StreamCheck.ended;
import static io.halcyon.checker.workloads.StreamCheck.openedChanges;
import static io.halcyon.checker.workloads.StreamCheck.openedStates;
import static io.halcyon.checker.workloads.StreamCheck.polled;
import static io.halcyon.checker.workloads.StreamCheck.written;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.Script;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Times are milliseconds.
class StreamCheckTest {
  private static final String KEYS = "keys";
  private static final String ROWS = "rows";
  private static final String LEADER = "leader";
  private static final String WITNESS = StreamCheck.name("watch", KEYS);
  private static final String FEED = StreamCheck.name("feed", ROWS);
  private static final String OBSERVER = StreamCheck.name("observer", LEADER);
  private static final Duration BOUND = Duration.ofSeconds(10);
  private static final String STALE =
      " nor an error after other streams had advanced for over 10 s";

  private final List<Transaction> history = new ArrayList<>();

  StreamCheckTest() {
    during(10, 20, openedChanges(WITNESS, Duration.ofHours(1)));
    during(10, 20, openedChanges(FEED, BOUND));
    during(10, 20, openedStates(OBSERVER, BOUND));
  }

  private void during(long from, long to, Action action) {
    history.add(Script.txn(history.size(), from, to, action));
  }

  private void at(long time, Action action) {
    during(time, time + 1, action);
  }

  private void ambiguous(long from, Action action) {
    history.add(Script.lost(history.size(), from, action));
  }

  /// Lets the witness deliver one write in each of some seconds, `delay` after it began.
  private void progress(int fromSecond, int toSecond, long delay) {
    for (long time = fromSecond * 1000L; time <= toSecond * 1000L; time += 1000) {
      at(time - delay, written(KEYS, time));
      at(time, polled(WITNESS, time));
    }
  }

  private WorkloadVerdict verdict() {
    return new StreamCheck(KEYS).check(new TransactionHistory(history));
  }

  private List<String> problems() {
    return verdict().problems().stream().map(WorkloadVerdict.Problem::summary).toList();
  }

  @Test
  void writesThatOverlapTheOpeningOrDidNotSucceedMayBeMissing() {
    at(0, written(ROWS, 1));
    during(19, 25, written(ROWS, 2));
    ambiguous(30, written(ROWS, 3));
    history.add(Script.aborted(history.size(), 40, 41, written(ROWS, 4)));
    at(50, written(ROWS, 5));
    at(60, polled(FEED, 5));
    assertThat(problems()).isEmpty();
  }

  @Test
  void concurrentAndAmbiguousWritesMayArriveInAnyOrder() {
    ambiguous(25, written(ROWS, 1));
    during(30, 50, written(ROWS, 2));
    at(40, written(ROWS, 3));
    at(60, polled(FEED, 3));
    at(70, polled(FEED, 2, 1));
    assertThat(problems()).isEmpty();
  }

  @Test
  void missingTheWriteThatFollowsTheOpeningIsFound() {
    at(21, written(ROWS, 1));
    at(30, written(ROWS, 2));
    at(40, polled(FEED, 2));
    at(50, polled(FEED));
    assertThat(problems())
        .containsExactly(
            "feed of rows missed 1, written after it was opened, and delivered the later 2");
  }

  @Test
  void aGapIsFoundWhileAnEarlierWriteIsStillInFlight() {
    during(25, 900, written(ROWS, 1));
    at(30, written(ROWS, 2));
    at(40, written(ROWS, 3));
    at(50, written(ROWS, 4));
    at(60, polled(FEED, 2, 4));
    assertThat(problems()).singleElement().asString().startsWith("feed of rows missed 3,");
  }

  @Test
  void aGapHidesNoLaterStallAndEachIsReportedOnce() {
    at(21, written(ROWS, 1));
    at(30, written(ROWS, 2));
    at(40, written(ROWS, 3));
    at(50, polled(FEED, 3));
    at(60, written(ROWS, 4));
    progress(1, 14, 100);
    at(12_500, polled(FEED));
    at(14_500, polled(FEED));
    assertThat(problems())
        .containsExactly(
            "feed of rows missed 1, written after it was opened, and delivered the later 3",
            "feed of rows had neither 4" + STALE);
  }

  @Test
  void aDuplicateIsFound() {
    at(30, written(ROWS, 1));
    at(40, polled(FEED, 1));
    at(50, polled(FEED, 1));
    assertThat(problems()).containsExactly("feed of rows delivered 1 twice");
  }

  @Test
  void aWrongOrderIsFound() {
    at(30, written(ROWS, 1));
    at(40, written(ROWS, 2));
    at(50, polled(FEED, 2, 1));
    assertThat(problems()).containsExactly("feed of rows delivered 1, which is older than 2");
  }

  @Test
  void valuesThatWereNotWrittenToTheSourceAreFound() {
    history.add(Script.aborted(history.size(), 30, 31, written(KEYS, 1)));
    at(40, polled(WITNESS, 1));
    at(40, polled(FEED, 1));
    at(40, polled(OBSERVER, 2));
    at(50, written(LEADER, 2));
    assertThat(problems())
        .containsExactly(
            "watch of keys delivered 1, whose write failed",
            "feed of rows delivered 1, which was not written",
            "observer of leader delivered 2, which was not written");
  }

  @Test
  void streamsThatStandStillWhileAnotherAdvancesAreFound() {
    at(30, written(ROWS, 1));
    at(30, written(LEADER, 2));
    at(40, polled(OBSERVER, 2));
    at(50, written(LEADER, 3));
    progress(1, 12, 100);
    at(12_500, polled(FEED));
    at(12_500, polled(OBSERVER));
    assertThat(problems())
        .containsExactly(
            "feed of rows had neither 1" + STALE, "observer of leader had neither 3" + STALE);
  }

  @Test
  void stalenessUpToTheBoundIsMeasured() {
    at(30, written(ROWS, 1));
    progress(1, 20, 100);
    at(11_500, polled(FEED));
    assertThat(problems()).isEmpty();
    assertThat(verdict().figures())
        .containsEntry("ms of staleness at most", 10_000L)
        .containsEntry("s of progress", 19L);
  }

  @Test
  void aStreamThatAdvancesTooSlowlyIsFound() {
    at(30, written(ROWS, 1));
    at(40, written(ROWS, 2));
    progress(1, 12, 100);
    at(12_500, polled(FEED, 1));
    assertThat(problems()).containsExactly("feed of rows had neither 2" + STALE);
  }

  @Test
  void anOutageOfAllStreamsDoesNotCountButTheTimeAroundItDoes() {
    at(30, written(ROWS, 1));
    progress(1, 6, 100);
    progress(300, 305, 100);
    at(305_500, polled(FEED));
    assertThat(problems()).isEmpty();

    progress(306, 306, 100);
    at(306_500, polled(FEED));
    assertThat(problems()).containsExactly("feed of rows had neither 1" + STALE);
  }

  @Test
  void timeInWhichAllStreamsLagDoesNotCount() {
    at(30, written(ROWS, 1));
    progress(10, 100, 6_000);
    at(100_500, polled(FEED));
    assertThat(problems()).isEmpty();
  }

  @Test
  void progressOfAStreamThatNeedsOnlySomeShardsDoesNotCount() {
    at(30, written(ROWS, 1));
    for (long time = 1000; time < 30_000; time += 1000) {
      at(time, written(LEADER, time));
      at(time + 10, polled(OBSERVER, time));
    }
    at(30_000, polled(FEED));
    assertThat(problems()).isEmpty();
  }

  @Test
  void aStreamThatIsPolledLateOrEndsWithAnErrorIsNotStale() {
    at(30, written(ROWS, 1));
    at(30, written(LEADER, 2));
    at(40, ended(OBSERVER));
    progress(1, 60, 100);
    at(61_000, polled(FEED, 1));
    assertThat(problems()).isEmpty();
    assertThat(verdict().figures()).containsEntry("streams that ended with an error", 1L);
  }

  @Test
  void anObserverMaySkipValuesAndFindTheSourceEmpty() {
    at(30, written(LEADER, 1));
    at(40, written(LEADER, 2));
    at(50, polled(OBSERVER, 2));
    at(60, written(LEADER, 3));
    at(70, polled(OBSERVER, ABSENT));
    progress(1, 20, 100);
    at(21_000, polled(OBSERVER));
    assertThat(problems()).isEmpty();
  }

  @Test
  void anObserverThatBeginsWithAReplacedValueIsFound() {
    at(0, written(LEADER, 1));
    at(5, written(LEADER, 2));
    at(30, polled(OBSERVER, 1));
    assertThat(problems()).containsExactly("observer of leader delivered 1, which is older than 2");
  }

  @Test
  void anObserverThatNeverDeliversTheCurrentValueIsFound() {
    at(0, written(LEADER, 1));
    progress(1, 12, 100);
    at(12_500, polled(OBSERVER));
    assertThat(problems()).containsExactly("observer of leader had neither 1" + STALE);
  }

  @Test
  void anAmbiguousValueExcusesOnlyWritesThatBeganBeforeItsDelivery() {
    ambiguous(25, written(LEADER, 1));
    at(30, written(LEADER, 2));
    at(40, polled(OBSERVER, 1));
    at(50, written(LEADER, 3));
    progress(1, 12, 100);
    at(12_500, polled(OBSERVER));
    assertThat(problems()).containsExactly("observer of leader had neither 3" + STALE);
  }

  @Test
  void aPollOfAnUnknownStreamIsRefused() {
    at(30, polled("other of keys"));
    assertThatThrownBy(this::verdict).hasMessage("T3 polls other of keys, which was not opened");
  }
}
