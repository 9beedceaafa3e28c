package io.halcyon.txn.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.cache.TimestampCache;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimestampReservationsTest {
  private static final Key KEY = Key.of("k");
  private static final List<Write> WRITES = List.of(new Write(KEY, Value.EMPTY, Write.BLIND));
  private static final TxnId TXN = new TxnId(new RequestId(1, 1, 1), 1, 0);
  private static final TxnId OTHER = new TxnId(new RequestId(1, 2, 1), 2, 0);

  // With one slot, all point reads collide.
  private final TimestampReservations reservations =
      new TimestampReservations(new TimestampCache(1, 1, 0), 1_000);

  private long latestRead() {
    return reservations.latest(KEY, TXN.owner(), 0);
  }

  private boolean admits(long readAt) {
    return reservations.admit(Span.point(KEY), readAt, OTHER.owner()).isSettled();
  }

  @Test
  void onlyOtherTransactionsWaitAndOnlyAboveTheTimestamp() {
    reservations.reserve(TXN, WRITES, 90, 100, 0);

    assertThat(admits(100)).isTrue();
    assertThat(admits(101)).isFalse();
    assertThat(reservations.admit(Span.point(KEY), 101, TXN.owner()).isSettled()).isTrue();
  }

  @Test
  void everyReadOfAReservedKeyCountsAndNoOtherDoes() {
    reservations.reserve(TXN, WRITES, 90, 100, 0);

    reservations.recordRead(Key.of("other"), 500, null);
    reservations.recordRead(KEY, 400, TXN.owner());
    assertThat(latestRead()).isEqualTo(89);

    reservations.recordRead(KEY, 100, OTHER.owner());
    assertThat(latestRead()).isEqualTo(100);
    reservations.recordRead(new Span(Key.of("a"), Key.of("z")), 200, null);
    assertThat(latestRead()).isEqualTo(200);
    reservations.recordRead(new Span(KEY, null), 300, null);
    assertThat(latestRead()).isEqualTo(300);
  }

  @Test
  void readsFromBeforeAndDuringAReservationCountAfterIt() {
    reservations.recordRead(KEY, 150, null);
    reservations.reserve(TXN, WRITES, 90, 100, 0);
    assertThat(latestRead()).isEqualTo(150);

    reservations.recordRead(KEY, 200, null);
    reservations.release(TXN);

    assertThat(latestRead()).isEqualTo(200);
  }

  @Test
  void aRepeatedRequestKeepsTheTimestampAndDoesNotExtendIt() {
    reservations.reserve(TXN, WRITES, 90, 100, 0);

    assertThat(reservations.reserve(TXN, WRITES, 95, 300, 900)).isEqualTo(100);

    reservations.expire(1_000, _ -> false);
    assertThat(admits(101)).isTrue();
  }

  @Test
  void theNextReservationLastsTwiceAsLongUnlessTheCoordinatorIsSilent() {
    reservations.reserve(TXN, WRITES, 90, 100, 0);
    reservations.expire(1_000, _ -> false);
    reservations.reserve(TXN, WRITES, 190, 200, 1_000);

    reservations.expire(2_999, _ -> false);
    assertThat(admits(201)).isFalse();
    reservations.expire(2_999, _ -> true);
    assertThat(admits(201)).isTrue();
  }

  @Test
  void onlyAWriterHoldsBackTheClosedTimestampAndOnlyForItself() {
    reservations.reserve(OTHER, List.of(), 50, 50, 0);
    reservations.reserve(TXN, WRITES, 90, 100, 0);

    assertThat(reservations.limitClosing(200)).isEqualTo(99);
    assertThat(reservations.closedFor(TXN.owner())).isZero();
    assertThat(reservations.closedFor(OTHER.owner())).isEqualTo(200);

    reservations.release(TXN);
    assertThat(reservations.limitClosing(200)).isEqualTo(200);
  }

  @Test
  void aReleaseLeavesAKeyThatAnotherTransactionHasReservedSince() {
    reservations.reserve(OTHER, WRITES, 50, 50, 0);
    reservations.reserve(TXN, WRITES, 90, 100, 0);

    reservations.release(OTHER);

    assertThat(admits(101)).isFalse();
  }
}
